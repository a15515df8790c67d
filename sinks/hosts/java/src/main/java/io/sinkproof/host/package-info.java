/**
 * The host that docs/architecture.md#host-protocol describes. Nothing in this package is a public
 * interface.
 */
package io.sinkproof.host;
