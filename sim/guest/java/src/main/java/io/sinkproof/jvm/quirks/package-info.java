/**
 * Workarounds for particular libraries, one class for each. The rest of the host names no library
 * but Flink. docs/advanced/process.md lists them for users.
 */
package io.sinkproof.jvm.quirks;
