package io.sinkproof.spanner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.api.Test;

/** Runs under the agent, which patches the stand-in as it does a relocated client. */
class SpannerQuirksTest {
  @Test
  void theRegionIsNotLookedUp() {
    assertFalse(BuiltInMetricsProvider.quickCheckIsRunningOnGcp());
    assertEquals("global", BuiltInMetricsProvider.detectClientLocation());
    assertEquals("kept", BuiltInMetricsProvider.other());
  }
}
