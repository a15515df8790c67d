package io.sinkproof.flink.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.sinkproof.jvm.MainLoader;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ProgramTest {
  private static final String HOOK = "sinkproof.test.hook";
  private static final ClassLoader TASKS = ProgramTest.class.getClassLoader();

  /** The system properties are all that both copies of it share. */
  static final class Job {
    static String region;

    private Job() {}

    public static void main(String[] args) {
      ((Runnable) System.getProperties().get(HOOK)).run();
      region = "north";
    }
  }

  private final Program program = new Program(Job.class.getName(), TASKS);

  private void run(Runnable hook) throws ReflectiveOperationException {
    System.getProperties().put(HOOK, hook);
    program.run(new String[0]);
  }

  @AfterEach
  void forget() {
    System.getProperties().remove(HOOK);
    Thread.currentThread().setContextClassLoader(TASKS);
    Job.region = null;
  }

  @Test
  void tasksDoNotSeeWhatMainHasSet() throws Exception {
    run(() -> {});
    assertNull(Job.region);
    assertEquals(
        Set.of("ProgramTest$Job.region"), ((MainLoader) program.loader()).fieldsSetByMain());
  }

  @Test
  void theClassesThatMainNamesAreKnownBeforeItRuns() throws Exception {
    MainLoader loader = (MainLoader) program.loader();
    assertTrue(loader.refersTo("java/lang/Runnable"));
    assertTrue(loader.refersTo("org/junit/.*/Assertions"), "through the enclosing class");
    assertFalse(loader.refersTo("java/sql/Savepoint"));
  }

  @Test
  void theTasksOfALocalEnvironmentDo() throws Exception {
    run(program::makesLocalEnvironment);
    assertEquals("north", Job.region);
  }

  @Test
  void mainIsCalledAgainIfALibraryMixesTheCopies() throws Exception {
    run(
        () -> {
          if (program.loader() != TASKS) {
            throw new IllegalStateException(new ClassCastException());
          }
        });
    assertSame(TASKS, program.loader());
    assertEquals("north", Job.region);
  }
}
