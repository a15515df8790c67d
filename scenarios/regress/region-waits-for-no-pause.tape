# A region does not wait for the pause of a process that has died.
# The next process once was held up by it, on the same node, until a checkpoint timed out after the heal.
sinkproof-tape 1
scenario cloudtasks/at-least-once-regions
profile documented
identity 0x0000000000001480
verdict holds
oracle liveness
subject checkpoint 1
digest 0x72515cebb7a5639a
cloudtasks.admin/service0#0 = missing_until_heal (5/15)
cloudtasks.create.fate/writer2#0 = refused_unavailable (4/24)
cloudtasks.create.fate/writer2#1 = refused_unavailable (4/24)
link.latency/writer2#3 = until_deadline (3/4)
link.pause/writer0#2 = past_window (3/4)
engine.crash/coordinator0#18 = subtask_short (1/16)
end 6
