/** Checks the sink table of a file of Flink SQL. Nothing here is a public API. */
package io.sinkproof.flink.sql;
