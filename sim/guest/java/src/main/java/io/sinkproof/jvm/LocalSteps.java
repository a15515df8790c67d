package io.sinkproof.jvm;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * Lets sinkproof fail the opening of a file, a key or a serializer. Only calls of the sink's own
 * code on a task's thread can fail, and each of them declares the exception that it then throws.
 * The closing of a library's resource can fail too, after it has taken effect.
 */
public final class LocalSteps {
  private static final Pattern STEP =
      Pattern.compile(
          "java/io/(File(InputStream|OutputStream|Reader|Writer)|RandomAccessFile)"
              + "\\.<init>\\(Ljava/(lang/String|io/File);.*"
              + "|java/nio/file/Files\\.(readAll|readString|write|new|createTemp).*"
              + "|java/io/File\\.createTempFile.*|java/nio/channels/FileChannel\\.open.*"
              + "|.*/oauth2/\\w+Credentials\\.fromStream.*"
              + "|.*Schema\\.open\\([^;]*SerializationSchema\\$InitializationContext;.*");
  private static final Pattern OWNER = Pattern.compile("^java/n?io/|Credentials$|Schema$");
  private static final ThreadLocal<Long> OPERATOR = new ThreadLocal<>();
  private static final ThreadLocal<Boolean> ASKS_AT_CLOSE = ThreadLocal.withInitial(() -> false);
  private static final Queue<CompletableFuture<Boolean>> WAITING = new ConcurrentLinkedQueue<>();
  private static volatile Consumer<Map<String, Object>> replies;

  /** A question would make the shim wait for a child, which may itself wait for the sink. */
  private static volatile boolean startsProcesses;

  private LocalSteps() {}

  /** Returns whether a class that has been loaded keeps all steps from failing. */
  public static boolean areSuspended() {
    return startsProcesses;
  }

  static void connect(Consumer<Map<String, Object>> newReplies) {
    replies = newReplies;
  }

  /** From now on, asks before each local step of this thread, if its operator was told to. */
  public static void enter() {
    Command open = ProcessCommands.currentOpen();
    if (open.flag("local_steps")) {
      OPERATOR.set(open.number("operator"));
      ASKS_AT_CLOSE.set(open.flag("local_closes"));
    }
  }

  static void answer(boolean fails) {
    WAITING.remove().complete(fails);
  }

  private static boolean fails(String step, boolean closes) {
    Long operator = OPERATOR.get();
    if (operator == null || startsProcesses || Preemption.isSuspended()) {
      return false;
    }
    CompletableFuture<Boolean> fails = new CompletableFuture<>();
    WAITING.add(fails);
    replies.accept(
        Map.of("op", "local_step", "operator", operator, "step", step, "closes", closes));
    return fails.join();
  }

  /** Called by patched code. */
  static void seeClosed(Object resource) {
    Class<?> type = resource.getClass();
    Exception failure = ASKS_AT_CLOSE.get() ? failureOfClose(type) : null;
    if (failure != null && fails(type.getSimpleName() + ".close", true)) {
      raise(failure);
    }
  }

  /** Returns null unless the class is a library's, and its {@code close} is known to throw. */
  private static Exception failureOfClose(Class<?> type) {
    try {
      Method close = type.getMethod("close");
      boolean isInMemory = type.getName().matches("java\\.io\\.(ByteArray|CharArray|String).*");
      if (type.isHidden() || isInMemory || StaticFieldPatcher.isOwn(close.getDeclaringClass())) {
        return null;
      }
      if (Stream.of(close.getExceptionTypes())
          .anyMatch(declared -> declared.isAssignableFrom(IOException.class))) {
        return new IOException("Input/output error");
      }
      // The generated stubs of Google's clients wrap the exceptions of their channels in this one.
      return Stream.of(type.getInterfaces())
              .anyMatch(it -> it.getName().endsWith("gax.core.BackgroundResource"))
          ? new IllegalStateException("Failed to close resource")
          : null;
    } catch (NoSuchMethodException | LinkageError e) {
      return null;
    }
  }

  /** Called by patched code. */
  static void take(String step) {
    if (fails(step, false)) {
      raise(
          step.startsWith("new ")
              ? new FileNotFoundException("Too many open files")
              : new IOException("Input/output error"));
    }
  }

  @SuppressWarnings("unchecked") // The bridge cannot declare the exception.
  private static <E extends Exception> void raise(Exception failure) throws E {
    throw (E) failure;
  }

  /** A failure of {@code record} would be one of the test, and not of the sink. */
  static MethodVisitor addSteps(String method, MethodVisitor code) {
    return method.equals("record") ? code : new Steps(code);
  }

  private static final class Steps extends MethodVisitor {
    Steps(MethodVisitor code) {
      super(Opcodes.ASM9, code);
    }

    @Override
    public void visitMethodInsn(
        int opcode, String owner, String name, String type, boolean isInterface) {
      if (type.endsWith(")Ljava/lang/Process;")) {
        startsProcesses = true;
      }
      if (OWNER.matcher(owner).find() && STEP.matcher(owner + "." + name + type).matches()) {
        String shown = owner.substring(owner.lastIndexOf('/') + 1);
        Bridge.LOCAL_STEP.call(mv, name.equals("<init>") ? "new " + shown : shown + "." + name);
      }
      boolean isVirtual = opcode == Opcodes.INVOKEVIRTUAL || opcode == Opcodes.INVOKEINTERFACE;
      boolean closes = isVirtual && name.equals("close") && type.equals("()V");
      if (closes) {
        mv.visitInsn(Opcodes.DUP);
      }
      super.visitMethodInsn(opcode, owner, name, type, isInterface);
      if (closes) {
        Bridge.CLOSED.callOnTop(mv);
      }
    }
  }
}
