# Two long downtimes end before the window of what is pending.
# Each downtime alone stays inside the recovery window; together they once left it.
sinkproof-tape 1
scenario regress/exactly-once-unexcused
profile documented
identity 0x0000000000001b63
verdict holds
oracle at-least-once
subject record 5
digest 0x7ea636b45d3a530d
cloudtasks.create.fate/committer0#3 = request_lost (1/24)
engine.notice/task0#1 = with_the_next (3/4)
engine.crash/coordinator0#47 = all_before_window (8/16)
engine.crash/coordinator0#49 = subtask_before_window (3/16)
end 4
