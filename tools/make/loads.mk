# Real clients of BigQuery's REST API and of Cloud Storage.

.PHONY: loads
loads: build/sinkproof ## insertAll and load jobs from Python, pandas-gbq and Node, with and without faults
	tools/interop/loads/run 12
