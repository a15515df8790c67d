/**
 * Workarounds for particular libraries, one class for each. The rest of the host names no library
 * but Flink. sim/process/child/quirks.h lists them.
 */
package io.sinkproof.jvm.quirks;
