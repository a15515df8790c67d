execution.checkpointing.interval: 5min
restart-strategy.type: fixed-delay
restart-strategy.fixed-delay.delay: 2min
