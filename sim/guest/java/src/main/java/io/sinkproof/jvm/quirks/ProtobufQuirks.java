package io.sinkproof.jvm.quirks;

/**
 * Recognizes the classes that protoc generates, which keep their static fields. Libraries compare
 * descriptors and default instances by identity. Names are in the JVM's internal form.
 */
public final class ProtobufQuirks {
  private ProtobufQuirks() {}

  /** Returns whether the subclasses of this class are messages. */
  public static boolean isGeneratedSubclassOf(String parent) {
    return parent.contains("/protobuf/GeneratedMessage");
  }

  /** Returns whether this is the field in which a file's outer class holds its descriptor. */
  public static boolean isGeneratedField(String name, String type) {
    return name.equals("descriptor") && type.endsWith("/protobuf/Descriptors$FileDescriptor;");
  }
}
