sinkproof-tape 1
scenario worker
profile documented
identity 0x0000000000000005
worker.http/run0#0 = status_503 (1/3)
failure.rest.lasting/writer0#10 = http_503 (1/20)
end 2
