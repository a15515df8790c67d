# Real clients of BigQuery's REST API and of Cloud Storage.

.PHONY: loads
loads: build/sinkproof ## insertAll and load jobs from Python, pandas-gbq, Node and Go, with and without faults
	tools/interop/loads/run 12
