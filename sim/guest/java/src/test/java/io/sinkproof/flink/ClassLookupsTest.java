package io.sinkproof.flink;

import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;

class ClassLookupsTest {
  @Test
  void repeatedLookupsAgreeWithTheirLoader() throws Exception {
    String name = Gate.class.getName();
    for (int i = 0; i < 2; i++) {
      assertSame(Gate.class, ClassLookups.forName(name));
      assertSame(Gate.class, ClassLookups.forName(name, false, Gate.class.getClassLoader()));
      assertThrows(ClassNotFoundException.class, () -> ClassLookups.forName(name, false, null));
      assertThrows(ClassNotFoundException.class, () -> ClassLookups.forName("no.Such"));
    }
  }
}
