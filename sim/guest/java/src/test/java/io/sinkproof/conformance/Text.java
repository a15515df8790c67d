package io.sinkproof.conformance;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.apache.flink.core.io.SimpleVersionedSerializer;

/** Serializes text, and insists on getting its version back. */
public final class Text implements SimpleVersionedSerializer<String> {
  @Override
  public int getVersion() {
    return 7;
  }

  @Override
  public byte[] serialize(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public String deserialize(int version, byte[] bytes) throws IOException {
    if (version != getVersion()) {
      throw new IOException("unknown version " + version);
    }
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
