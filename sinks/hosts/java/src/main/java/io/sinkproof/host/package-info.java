/** The host that docs/host-protocol.md describes. Nothing in this package is a public interface. */
package io.sinkproof.host;
