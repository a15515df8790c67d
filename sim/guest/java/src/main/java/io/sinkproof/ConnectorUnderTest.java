package io.sinkproof;

import java.util.Map;

/**
 * Describes a Kafka Connect sink connector that sinkproof has no rule for. Run it as {@code
 * sinkproof check CLASS --plugin-path DIR --classpath CP}.
 */
public interface ConnectorUnderTest {
  /** Says where the connector writes. Its fields are those of the rows before any transform. */
  Contract contract();

  /** Returns the connector's settings, as in the REST call, with the endpoint of the setup. */
  Map<String, String> config(Setup setup);
}
