# R14: an append that failed is sent again behind what followed it.
sinkproof-tape 1
scenario bigquery/at-least-once-bq-cdc-2
profile documented
identity 0x0000000000000020
verdict fails
oracle latest-per-key
subject record 8
digest 0x7ba2e455e01cb618
bigquery.append_rows.fate/writer1#0 = refused_internal (6/9)
end 1
