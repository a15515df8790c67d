/** Measures which lines of the sink's own code have run, with JaCoCo. It is not public API. */
package io.sinkproof.jvm.coverage;
