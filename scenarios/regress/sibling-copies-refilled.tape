# After a failed copy, the copies beside it run again too; else each level costs a restart.
sinkproof-tape 1
scenario regress/file-loads-deep-copies
profile documented
identity 0x0000000000006671
verdict holds
oracle liveness
subject the job
digest 0x414dac4b11ab855e
link.latency/writer0#6 = until_deadline (3/4)
link.outage/writer0#12 = unavailable (1/6)
link.latency/writer0#26 = until_deadline (3/4)
bigquery.owner/service0#3 = adds_column (1/4)
link.outage/committer0#12 = unavailable (1/6)
link.latency/committer0#12 = until_deadline (3/4)
engine.timer/committer0#0 = middle (1/3)
engine.timer/committer0#2 = latest (2/3)
bigquery.job_length/service0#5 = six_hours (2/3)
bigquery.job_end/service0#7 = backend_error (1/4)
bigquery.job_end/service0#11 = backend_error (1/4)
engine.timer/committer0#11 = middle (1/3)
bigquery.job_length/service0#15 = six_hours (2/3)
bigquery.job_end/service0#16 = backend_error (1/4)
end 14
