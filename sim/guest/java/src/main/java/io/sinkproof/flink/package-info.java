/** Runs a job's operators on Flink's own tasks. Nothing in this package is a public interface. */
package io.sinkproof.flink;
