import example.ExactlyOnce;
import io.sinkproof.Row;
import io.sinkproof.Setup;
import io.sinkproof.SinkUnderTest;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.OptionalLong;
import javax.sql.XAConnection;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.flink.api.common.JobID;
import org.apache.flink.api.common.JobInfoImpl;
import org.apache.flink.api.common.TaskInfoImpl;
import org.apache.flink.api.connector.sink2.Committer;
import org.apache.flink.api.connector.sink2.CommittingSinkWriter;
import org.apache.flink.api.connector.sink2.SinkWriter;
import org.apache.flink.api.connector.sink2.StatefulSinkWriter;
import org.apache.flink.api.connector.sink2.WriterInitContext;
import org.apache.flink.connector.jdbc.core.datastream.sink.JdbcSink;
import org.apache.flink.connector.jdbc.core.datastream.sink.committer.JdbcCommitable;
import org.apache.flink.connector.jdbc.core.datastream.sink.writer.JdbcWriterState;
import org.apache.flink.connector.jdbc.datasource.transactions.xa.domain.TransactionId;
import org.apache.flink.util.ExceptionUtils;
import org.postgresql.xa.PGXADataSource;

/** Shows five bugs of JdbcSink's exactly-once mode on a real server. Usage: JdbcSinkBugs HOST:PORT. */
public final class JdbcSinkBugs {
  private JdbcSinkBugs() {}

  private static WriterInitContext context(JobID job) {
    return (WriterInitContext)
        Proxy.newProxyInstance(
            JdbcSinkBugs.class.getClassLoader(),
            new Class<?>[] {WriterInitContext.class},
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "getRestoredCheckpointId" -> OptionalLong.empty();
                  case "getJobInfo" -> new JobInfoImpl(job, "orders");
                  case "getTaskInfo" -> new TaskInfoImpl("writer", 1, 0, 1, 0);
                  case "isObjectReuseEnabled" -> false;
                  default -> null;
                });
  }

  private static <T> void writeUntilBarrier(SinkUnderTest<T> test, Setup setup, JobID job)
      throws Exception {
    try (SinkWriter<T> writer = test.sink(setup).createWriter(context(job))) {
      writer.write(test.record(new Row("{\"id\": \"a\", \"item\": \"tea\", \"quantity\": 1}")), null);
      writer.flush(false);
      ((CommittingSinkWriter<?, ?>) writer).prepareCommit();
      ((StatefulSinkWriter<?, ?>) writer).snapshotState(1);
    }
  }

  /** No checkpoint completes and no committer runs, so no row should be visible. */
  private static boolean commitsEarly(Setup setup, Connection reader) throws Exception {
    JobID job = new JobID();
    writeUntilBarrier(new ExactlyOnce(), setup, job);
    writeUntilBarrier(new ExactlyOnce(), setup, job);
    ResultSet count = reader.createStatement().executeQuery("SELECT count(*) FROM orders");
    count.next();
    System.out.println("copies of the row after two failed checkpoints: " + count.getInt(1));
    return count.getInt(1) == 2;
  }

  /** An attempt crashed after its prepare. The next one should roll that transaction back. */
  private static boolean keepsLeftover(Setup setup, String url) throws Exception {
    JobID job = new JobID();
    Xid xid = TransactionId.create(job.getBytes(), 0, 1).withBranch(0);
    PGXADataSource source = new PGXADataSource();
    source.setUrl(url);
    XAConnection crashed = source.getXAConnection();
    crashed.getXAResource().start(xid, XAResource.TMNOFLAGS);
    crashed.getConnection().createStatement().execute("INSERT INTO orders VALUES ('b')");
    crashed.getXAResource().end(xid, XAResource.TMSUCCESS);
    crashed.getXAResource().prepare(xid);
    crashed.close();
    try {
      writeUntilBarrier(new ExactlyOnce(), setup, job);
      return false;
    } catch (Exception e) {
      SQLException cause = ExceptionUtils.findThrowable(e, SQLException.class).orElseThrow(() -> e);
      System.out.println("the attempt after a crash: " + cause.getMessage());
      return cause.getSQLState().equals("42710");
    }
  }

  /** In batch mode no snapshot is taken, and a committer that is not chained gets a copy. */
  @SuppressWarnings("unchecked") // The proxy is a request for that copy.
  private static <T> boolean ignoresCommittable(
      SinkUnderTest<T> test, Setup setup, Connection reader) throws Exception {
    JdbcSink<T> sink = (JdbcSink<T>) test.sink(setup);
    var serializer = sink.getCommittableSerializer();
    byte[] bytes;
    try (var writer = sink.createWriter(context(new JobID()))) {
      writer.write(test.record(new Row("{\"id\": \"c\", \"item\": \"tea\", \"quantity\": 1}")), null);
      writer.flush(true);
      bytes = serializer.serialize(writer.prepareCommit().iterator().next());
    }
    JdbcCommitable copy = serializer.deserialize(serializer.getVersion(), bytes);
    Object request =
        Proxy.newProxyInstance(
            JdbcSinkBugs.class.getClassLoader(),
            new Class<?>[] {Committer.CommitRequest.class},
            (proxy, method, arguments) -> copy);
    try (var committer = ((JdbcSink<T>) test.sink(setup)).createCommitter(null)) {
      committer.commit(List.of((Committer.CommitRequest<JdbcCommitable>) request));
    }
    boolean isStored =
        reader.createStatement().executeQuery("SELECT id FROM orders WHERE id = 'c'").next();
    System.out.println("the row is there after the commit of a copy: " + isStored);
    return !isStored;
  }

  /** After a scale-down, one writer gets the states of several. */
  private static boolean refusesScaleDown(Setup setup) throws Exception {
    JdbcSink<?> sink = (JdbcSink<?>) new ExactlyOnce().sink(setup);
    var states = List.of(JdbcWriterState.empty(), JdbcWriterState.empty());
    try {
      sink.restoreWriter(context(new JobID()), states).close();
      return false;
    } catch (IllegalStateException e) {
      System.out.println("a writer with two states: " + e.getMessage());
      return true;
    }
  }

  /** After the end of input, Flink takes snapshots without calling prepareCommit again. */
  private static boolean refusesSecondSnapshot(Setup setup) throws Exception {
    JdbcSink<?> sink = (JdbcSink<?>) new ExactlyOnce().sink(setup);
    try (var writer = sink.createWriter(context(new JobID()))) {
      writer.flush(true);
      writer.prepareCommit();
      writer.snapshotState(1);
      writer.snapshotState(2);
      return false;
    } catch (IllegalStateException e) {
      System.out.println("the second snapshot after the end of input: " + e.getMessage());
      return true;
    }
  }

  public static void main(String[] arguments) throws Exception {
    Setup setup = new Setup(arguments[0], new ExactlyOnce().contract().defaults());
    String server = "jdbc:postgresql://" + arguments[0];
    try (Connection admin = DriverManager.getConnection(server + "/postgres?user=test")) {
      admin.createStatement().execute("CREATE USER shop SUPERUSER");
      admin.createStatement().execute("CREATE DATABASE shop");
    }
    String url = server + "/shop?user=shop";
    try (Connection reader = DriverManager.getConnection(url)) {
      reader.createStatement().execute("CREATE TABLE orders (id text, item text, quantity bigint)");
      boolean areShown =
          commitsEarly(setup, reader)
              && keepsLeftover(setup, url)
              && ignoresCommittable(new ExactlyOnce(), setup, reader)
              && refusesScaleDown(setup)
              && refusesSecondSnapshot(setup);
      System.exit(areShown ? 0 : 1);
    }
  }
}
