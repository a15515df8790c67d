/**
 * Runs a whole Flink job, unmodified, on a MiniCluster. sinkproof starts {@link
 * io.sinkproof.flink.job.Launcher} as a worker; see sim/worker/flink_job/command.h. One jar
 * serves Flink 1.17 to 2, so members that differ between them are reached by reflection.
 */
package io.sinkproof.flink.job;
