/** Compares two builds for {@code check --base}. It loads none of their classes. */
package io.sinkproof.changes;
