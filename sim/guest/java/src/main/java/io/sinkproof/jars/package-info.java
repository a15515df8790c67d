/** Finds the jars that a job needs, and has Maven fetch them. It runs without those jars. */
package io.sinkproof.jars;
