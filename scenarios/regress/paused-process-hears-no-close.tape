# A process that stands still for two hours is not waited for.
# The job once waited for CLOSED of a paused process, and the recovery window passed: record lost.
sinkproof-tape 1
scenario regress/exactly-once-unexcused
profile documented
identity 0x0000000000000518
verdict holds
oracle at-least-once
subject record 11
digest 0xec8e87297c85a53c
link.pause/committer1#3 = past_window (3/4)
engine.crash/coordinator0#30 = lost_contact_short (13/16)
end 2
