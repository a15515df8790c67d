package org.acme.sink;

import org.apache.flink.api.connector.sink2.Sink;

/** Makes its jar that of a connector. */
public interface AcmeSink extends Sink<String> {}
