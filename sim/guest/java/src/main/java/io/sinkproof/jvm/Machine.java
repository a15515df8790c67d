package io.sinkproof.jvm;

import java.lang.management.RuntimeMXBean;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * Shows the sink's own code the host name, process id and clock of another machine. Libraries keep
 * the real name and id, because they stay loaded.
 */
public final class Machine {
  /** No real process has such an id. */
  private static final long PID_MIN = 1 << 22;

  private static volatile long identity;

  private Machine() {}

  /** The shim implements it: the calling thread's wall clock is ahead by this much. */
  private static native void skew(long nanoseconds);

  /** Makes a committer's call with the clock that its operator was given for that. */
  public static <V> V asCommitter(Callable<V> call) throws Exception {
    long nanoseconds = ProcessCommands.currentOpen().optionalNumber("committer_skew").orElse(0);
    if (nanoseconds == 0) {
      return call.call();
    }
    skew(nanoseconds);
    try {
      return call.call();
    } finally {
      skew(0);
    }
  }

  /** Takes the command {@code run} or {@code reload}. */
  static void move(Command command) {
    Object seed = command.keys().get("seed");
    identity = new SplittableRandom(seed == null ? identity : seed.hashCode()).nextLong() >>> 1;
  }

  private static String name() {
    return "worker-" + Integer.toHexString((int) identity);
  }

  private static long pid() {
    return PID_MIN + identity % PID_MIN;
  }

  /** Called by patched code with the local address, the runtime's bean or a variable's name. */
  static Object describe(Object subject) {
    if (subject instanceof InetAddress local) {
      try {
        return InetAddress.getByAddress(name(), local.getAddress());
      } catch (UnknownHostException e) {
        throw new IllegalStateException(e);
      }
    }
    if (subject instanceof RuntimeMXBean) {
      return pid() + "@" + name();
    }
    return subject.equals("HOSTNAME") ? name() : System.getenv((String) subject);
  }

  /** Called by patched code in place of ProcessHandle.pid and RuntimeMXBean.getPid. */
  static long pidOf(Object process) {
    return process instanceof ProcessHandle other && !other.equals(ProcessHandle.current())
        ? other.pid()
        : pid();
  }

  /** Called by patched code with a name that it is about to look up. */
  static Object resolvable(Object host) {
    return name().equals(host) ? "localhost" : host;
  }

  static MethodVisitor redirect(MethodVisitor code) {
    return new Redirector(code);
  }

  private static final class Redirector extends MethodVisitor {
    Redirector(MethodVisitor code) {
      super(Opcodes.ASM9, code);
    }

    private void convert(Bridge bridge, String result) {
      bridge.callOnTop(mv);
      mv.visitTypeInsn(Opcodes.CHECKCAST, result);
    }

    @Override
    public void visitMethodInsn(
        int opcode, String owner, String name, String type, boolean isInterface) {
      switch (owner + "." + name + (type.startsWith("()") ? "()" : "")) {
        case "java/net/InetAddress.getLocalHost()" -> {
          super.visitMethodInsn(opcode, owner, name, type, isInterface);
          convert(Bridge.DESCRIBE_MACHINE, owner);
        }
        case "java/net/InetAddress.getByName", "java/net/InetAddress.getAllByName" -> {
          convert(Bridge.RESOLVE_MACHINE, "java/lang/String");
          super.visitMethodInsn(opcode, owner, name, type, isInterface);
        }
        case "java/lang/System.getenv", "java/lang/management/RuntimeMXBean.getName()" ->
            convert(Bridge.DESCRIBE_MACHINE, "java/lang/String");
        case "java/lang/ProcessHandle.pid()", "java/lang/management/RuntimeMXBean.getPid()" ->
            Bridge.PROCESS_ID.callOnTop(mv);
        default -> super.visitMethodInsn(opcode, owner, name, type, isInterface);
      }
    }
  }
}
