module write

go 1.26

require cloud.google.com/go/bigquery v1.86.3
