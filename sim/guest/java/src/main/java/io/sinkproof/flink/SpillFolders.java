package io.sinkproof.flink;

import io.sinkproof.jvm.Seeds;
import java.io.File;
import org.apache.flink.runtime.io.disk.iomanager.IOManager;
import org.apache.flink.runtime.io.disk.iomanager.IOManagerAsync;

/**
 * The TaskManager's IOManager, which Paimon asks for the folders to spill to. It is closed at once,
 * as its threads would be taken for the sink's, so Flink's own file channels are refused.
 */
@SuppressWarnings("try") // Flink declares that close may be interrupted.
final class SpillFolders extends IOManagerAsync {
  private static final String FOLDER = System.getProperty("java.io.tmpdir");
  private static IOManager manager;

  private SpillFolders() {
    super(FOLDER);
  }

  static synchronized IOManager manager() {
    try {
      if (manager == null) {
        manager = Seeds.withFixedDraws(SpillFolders::new);
        manager.close();
      }
      return manager;
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public File[] getSpillingDirectories() {
    return new File[] {new File(FOLDER)};
  }

  @Override
  public String[] getSpillingDirectoriesPaths() {
    return new String[] {FOLDER};
  }
}
