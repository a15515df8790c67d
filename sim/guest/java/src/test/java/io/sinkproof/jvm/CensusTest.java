package io.sinkproof.jvm;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.ManagementFactory;
import java.nio.channels.ServerSocketChannel;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CensusTest {
  private static long fullCollections() {
    return ManagementFactory.getGarbageCollectorMXBeans().stream()
        .filter(collector -> collector.getName().equals("MarkSweepCompact"))
        .findAny()
        .orElseThrow()
        .getCollectionCount();
  }

  private static boolean censusCollects() {
    long before = fullCollections();
    Census.take();
    return fullCollections() > before;
  }

  /** The first census may load classes from a jar that was not open yet. */
  @BeforeEach
  void settle() {
    censusCollects();
    censusCollects();
  }

  @Test
  void collectsOnceInEachRunWhileNothingIsNew() {
    Census.beginRun();
    assertTrue(censusCollects());
    assertFalse(censusCollects());
  }

  @Test
  void collectsAfterNewThread() {
    var pool = Executors.newSingleThreadExecutor();
    pool.execute(() -> {});
    assertTrue(censusCollects());
    pool.shutdown();
  }

  @Test
  void collectsAfterNewSocketWithTheNumberOfAnOldOne() throws Exception {
    for (int i = 0; i < 2; i++) {
      try (ServerSocketChannel socket = ServerSocketChannel.open()) {
        assertTrue(socket.isOpen() && censusCollects());
      }
    }
  }
}
