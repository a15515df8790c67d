package example;

import io.sinkproof.Contract;
import io.sinkproof.Guarantee;
import io.sinkproof.Row;
import io.sinkproof.Service;
import io.sinkproof.Setup;
import io.sinkproof.SinkUnderTest;
import org.apache.flink.api.connector.sink2.Sink;

/**
 * Every combination of guarantee, writer state and committer. Run one as {@code sinkproof check
 * 'example.Combination$AtLeastOnceCommitted' --classpath CP}. Exactly-once needs a committer, since
 * only that learns when a checkpoint is complete.
 */
public abstract class Combination implements SinkUnderTest<String> {
  private interface Builder {
    Sink<String> build(Endpoint endpoint, boolean namesTasks, boolean keepsState);
  }

  private final Guarantee guarantee;
  private final Builder builder;

  private Combination(Guarantee guarantee, Builder builder) {
    this.guarantee = guarantee;
    this.builder = builder;
  }

  @Override
  public Contract contract() {
    return new Contract(Service.CLOUDTASKS, guarantee, CloudTasksTarget.QUEUE, "id")
        .fields("id")
        .flag("keeps_state", false);
  }

  @Override
  public Sink<String> sink(Setup setup) {
    boolean namesTasks = guarantee != Guarantee.AT_LEAST_ONCE;
    return builder.build(Endpoint.parse(setup.endpoint()), namesTasks, setup.flag("keeps_state"));
  }

  @Override
  public String record(Row row) {
    return row.text("id");
  }

  public static final class AtLeastOnce extends Combination {
    public AtLeastOnce() {
      super(Guarantee.AT_LEAST_ONCE, DelayingSink::new);
    }
  }

  public static final class AtLeastOnceCommitted extends Combination {
    public AtLeastOnceCommitted() {
      super(Guarantee.AT_LEAST_ONCE, DelayingSink.Committed::new);
    }
  }

  public static final class AtLeastOnceGlobal extends Combination {
    public AtLeastOnceGlobal() {
      super(Guarantee.AT_LEAST_ONCE, DelayingSink.Global::new);
    }
  }

  public static final class EffectivelyOnce extends Combination {
    public EffectivelyOnce() {
      super(Guarantee.EFFECTIVELY_ONCE, DelayingSink::new);
    }
  }

  public static final class EffectivelyOnceCommitted extends Combination {
    public EffectivelyOnceCommitted() {
      super(Guarantee.EFFECTIVELY_ONCE, DelayingSink.Committed::new);
    }
  }

  public static final class EffectivelyOnceGlobal extends Combination {
    public EffectivelyOnceGlobal() {
      super(Guarantee.EFFECTIVELY_ONCE, DelayingSink.Global::new);
    }
  }

  public static final class ExactlyOnceCommitted extends Combination {
    public ExactlyOnceCommitted() {
      super(Guarantee.EXACTLY_ONCE, DelayingSink.Committed::new);
    }
  }

  public static final class ExactlyOnceGlobal extends Combination {
    public ExactlyOnceGlobal() {
      super(Guarantee.EXACTLY_ONCE, DelayingSink.Global::new);
    }
  }
}
