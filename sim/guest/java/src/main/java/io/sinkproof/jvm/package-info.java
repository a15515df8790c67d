/**
 * What every host in a JVM needs: the agent, seeds, routes, coverage and the protocol. It imports
 * no engine, and nothing in it is a public interface.
 */
package io.sinkproof.jvm;
