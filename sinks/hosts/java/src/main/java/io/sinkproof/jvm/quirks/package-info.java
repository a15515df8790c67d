/**
 * Workarounds for particular libraries, one class for each. The rest of the host names no library
 * but Flink. docs/check.md lists them for users.
 */
package io.sinkproof.jvm.quirks;
