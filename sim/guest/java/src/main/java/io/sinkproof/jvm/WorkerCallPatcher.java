package io.sinkproof.jvm;

import static java.util.Map.entry;
import static org.objectweb.asm.Opcodes.ACC_PUBLIC;
import static org.objectweb.asm.Opcodes.ACC_STATIC;
import static org.objectweb.asm.Opcodes.ALOAD;
import static org.objectweb.asm.Opcodes.ASM9;
import static org.objectweb.asm.Opcodes.INVOKESTATIC;

import java.lang.instrument.ClassFileTransformer;
import java.security.ProtectionDomain;
import java.util.Map;
import org.objectweb.asm.MethodVisitor;

/** Makes the methods of client libraries report to {@link WorkerCalls}. */
final class WorkerCallPatcher implements ClassFileTransformer {
  private static final String SITES = "io/sinkproof/jvm/WorkerCalls";
  private static final String JDK_CLIENT = "jdk/internal/net/http/HttpClientFacade";
  private static final String CLOUD = "com/google/cloud/";
  private static final Map<String, String> ACK = Map.of("ack", "release");
  private static final Map<String, String> APPEND = Map.of("append", "write");
  private static final Map<String, String> JDBC =
      Map.of(
          "execute", "execute",
          "executeUpdate", "execute",
          "executeLargeUpdate", "execute",
          "executeBatch", "execute",
          "executeQuery", "query");

  /** The role of each method, by class. "grpc", "http" and "jdk" stand for the request's path. */
  private static final Map<String, Map<String, String>> ROLES =
      Map.ofEntries(
          entry("io/grpc/internal/ManagedChannelImpl", Map.of("newCall", "grpc")),
          entry("com/google/api/client/http/HttpRequest", Map.of("execute", "http")),
          entry(JDK_CLIENT, Map.of("send", "jdk", "sendAsync", "jdk")),
          entry("com/google/api/gax/batching/BatcherImpl", Map.of("add", "write")),
          entry(CLOUD + "pubsub/v1/Subscriber", Map.of("startAsync", "read")),
          entry(CLOUD + "pubsub/v1/Publisher", Map.of("publish", "write")),
          entry(CLOUD + "pubsub/v1/AckReplyConsumerImpl", ACK),
          entry(CLOUD + "pubsub/v1/AckReplyConsumerWithResponseImpl", ACK),
          entry(CLOUD + "bigquery/storage/v1/StreamWriter", APPEND),
          entry(CLOUD + "bigquery/storage/v1/JsonStreamWriter", APPEND),
          entry("org/postgresql/jdbc/PgStatement", JDBC),
          entry("org/postgresql/jdbc/PgPreparedStatement", JDBC),
          entry("org/mariadb/jdbc/Statement", JDBC),
          entry("org/mariadb/jdbc/ClientPreparedStatement", JDBC),
          entry("org/mariadb/jdbc/ServerPreparedStatement", JDBC),
          entry("com/mysql/cj/jdbc/StatementImpl", JDBC),
          entry("com/mysql/cj/jdbc/ClientPreparedStatement", JDBC),
          entry(
              "org/apache/kafka/clients/consumer/KafkaConsumer",
              Map.of("<init>", "read", "commitSync", "release", "commitAsync", "release")),
          entry(
              "org/apache/kafka/clients/producer/KafkaProducer",
              Map.of("send", "write", "sendOffsetsToTransaction", "release")));

  @Override
  public byte[] transform(
      ClassLoader loader, String name, Class<?> owner, ProtectionDomain domain, byte[] bytes) {
    Map<String, String> roles = name == null ? null : ROLES.get(name);
    if (roles == null || !(name.equals(JDK_CLIENT) || canSeeAgent(loader))) {
      return null;
    }
    return new MethodPatch() {
      @Override
      protected MethodVisitor patch(MethodVisitor code, int access, String method, String type) {
        boolean isPublic = (access & (ACC_PUBLIC | ACC_STATIC)) == ACC_PUBLIC;
        return isPublic && roles.containsKey(method) ? new Note(roles.get(method), code) : code;
      }
    }.apply(bytes);
  }

  private static boolean canSeeAgent(ClassLoader loader) {
    try {
      return Class.forName(WorkerCalls.class.getName(), false, loader) == WorkerCalls.class;
    } catch (ClassNotFoundException e) {
      return false;
    }
  }

  private static final class Note extends MethodVisitor {
    private final String role;

    Note(String role, MethodVisitor code) {
      super(ASM9, code);
      this.role = role;
    }

    @Override
    public void visitCode() {
      super.visitCode();
      if (role.equals("jdk")) {
        Agent.reportRequest(mv);
      } else if (role.equals("grpc") || role.equals("http")) {
        super.visitVarInsn(ALOAD, role.equals("grpc") ? 1 : 0);
        super.visitMethodInsn(INVOKESTATIC, SITES, role, "(Ljava/lang/Object;)V", false);
      } else {
        super.visitLdcInsn(role);
        super.visitMethodInsn(INVOKESTATIC, SITES, "note", "(Ljava/lang/String;)V", false);
      }
    }
  }
}
