# Real clients of insertAll, load jobs, Spanner DML and TLS.

.PHONY: loads writers
loads: build/sinkproof ## insertAll and load jobs from Python, pandas-gbq, Node and Go, with and without faults
	tools/interop/loads/run 12

writers: release ## sqlalchemy-spanner, Celery and Google's Pub/Sub Kafka connector, with and without faults
	tools/interop/connectors/writers 10
