package io.sinkproof.flink;

import io.sinkproof.Contract;
import io.sinkproof.Row;
import io.sinkproof.Setup;
import io.sinkproof.SinkUnderTest;
import io.sinkproof.StreamUnderTest;
import io.sinkproof.jvm.Refusal;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.api.connector.sink2.Sink;
import org.apache.flink.api.java.typeutils.GenericTypeInfo;
import org.apache.flink.api.java.typeutils.TypeExtractor;
import org.apache.flink.streaming.api.datastream.DataStream;

/** A {@link SinkUnderTest} at the end of the stream. */
record AttachedSink<T>(SinkUnderTest<T> user, TypeInformation<T> type)
    implements StreamUnderTest<T> {
  AttachedSink(SinkUnderTest<T> user) {
    this(user, typeOf(user));
  }

  @Override
  public Contract contract() {
    return user.contract();
  }

  @Override
  public void attach(DataStream<T> records, Setup setup) throws Exception {
    Sink<T> sink = user.sink(setup);
    if (sink == null) {
      throw new Refusal(user.getClass().getName() + ".sink returned null");
    }
    records.sinkTo(sink).uid("sink");
  }

  /** Adds the sink's second instance, which it must have. */
  void attachSecond(DataStream<T> records, Setup setup) throws Exception {
    records.sinkTo(SecondInstance.of(user, setup)).uid("second-sink").name("second instance");
  }

  @Override
  public T record(Row row) throws Exception {
    return user.record(row);
  }

  /** Only a pre-write topology needs to know more of the type than that Kryo can write it. */
  @SuppressWarnings("unchecked") // Every record is an Object.
  private static <T> TypeInformation<T> typeOf(SinkUnderTest<T> user) {
    try {
      return TypeExtractor.<Object, Object, T>createTypeInfo(
          SinkUnderTest.class, user.getClass(), 0, null, null);
    } catch (RuntimeException | LinkageError e) {
      return new GenericTypeInfo<>((Class<T>) Object.class);
    }
  }
}
