/** Runs a sink connector in Kafka Connect's own worker. Nothing here needs Flink. */
package io.sinkproof.connect;
