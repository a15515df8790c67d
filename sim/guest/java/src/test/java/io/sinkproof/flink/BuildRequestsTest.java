package io.sinkproof.flink;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.sinkproof.Committers;
import io.sinkproof.Contract;
import io.sinkproof.Row;
import io.sinkproof.Setup;
import io.sinkproof.SinkUnderTest;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.flink.api.connector.sink2.Sink;
import org.junit.jupiter.api.Test;

class BuildRequestsTest {
  private record User(Committers committers, Supplier<Sink<String>> builder)
      implements SinkUnderTest<String> {
    @Override
    public Contract contract() {
      return new Driver.User(null).contract().buildSendsRequests(committers);
    }

    @Override
    public Sink<String> sink(Setup setup) {
      return builder.get();
    }

    @Override
    public String record(Row row) {
      return row.json();
    }
  }

  @Test
  void aBuildThatFailsIsNotTriedAtTheStartAndOnlyFailsItsOperator() throws Exception {
    Supplier<Sink<String>> failing =
        () -> {
          throw new IllegalStateException("UNAVAILABLE");
        };
    Job<String> job = Driver.job(new User(Committers.GLOBAL, failing));
    assertEquals("global", job.hello().get("committer"));
    Driver driver = new Driver(job);
    assertEquals("build", driver.open().get("call"));
    driver.close();
  }

  @Test
  void wronglyDeclaredCommittersEndTheCheck() throws Exception {
    Driver driver = new Driver(Driver.job(new User(Committers.NONE, ScriptedSink::new)));
    Map<String, Object> reply = driver.open();
    assertEquals("host", reply.get("origin"));
    assertTrue(reply.get("exception").toString().contains("the sink has a committer"));
    driver.close();
  }
}
