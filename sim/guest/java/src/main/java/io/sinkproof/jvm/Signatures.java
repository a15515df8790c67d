package io.sinkproof.jvm;

import java.lang.instrument.ClassFileTransformer;
import java.math.BigInteger;
import java.security.ProtectionDomain;
import java.security.interfaces.RSAPrivateCrtKey;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * Remembers RSA signatures. Each new client of Google's libraries signs a token, and the same
 * tokens recur because all runs begin at the same time. A signature is computed without blinding,
 * so that the random draws of a run do not depend on what is remembered.
 */
final class Signatures implements ClassFileTransformer {
  private static final String CORE = "sun/security/rsa/RSACore";
  private static final String SIGN = "rsa([BLjava/security/interfaces/RSAPrivateKey;Z)[B";
  private static final int KEPT_MAX = 20_000;
  private static final Map<List<BigInteger>, byte[]> KEPT = new ConcurrentHashMap<>();

  /** Returns null for anything unusual, which the JDK then handles. */
  static byte[] sign(byte[] padded, Object anyKey) {
    BigInteger message = new BigInteger(1, padded);
    if (!(anyKey instanceof RSAPrivateCrtKey key) || message.compareTo(key.getModulus()) >= 0) {
      return null;
    }
    if (KEPT.size() >= KEPT_MAX) {
      KEPT.clear();
    }
    List<BigInteger> input = List.of(message, key.getModulus(), key.getPrivateExponent());
    return KEPT.computeIfAbsent(input, any -> compute(message, key)).clone();
  }

  /** Uses the Chinese remainder theorem. */
  private static byte[] compute(BigInteger message, RSAPrivateCrtKey key) {
    BigInteger byP = message.modPow(key.getPrimeExponentP(), key.getPrimeP());
    BigInteger byQ = message.modPow(key.getPrimeExponentQ(), key.getPrimeQ());
    BigInteger factor = byP.subtract(byQ).multiply(key.getCrtCoefficient()).mod(key.getPrimeP());
    byte[] digits = factor.multiply(key.getPrimeQ()).add(byQ).toByteArray();
    byte[] signature = new byte[(key.getModulus().bitLength() + 7) / 8];
    int size = Math.min(digits.length, signature.length);
    System.arraycopy(digits, digits.length - size, signature, signature.length - size, size);
    return signature;
  }

  @Override
  public byte[] transform(
      ClassLoader loader, String name, Class<?> owner, ProtectionDomain domain, byte[] bytes) {
    if (!CORE.equals(name)) {
      return null;
    }
    return new MethodPatch() {
      @Override
      protected MethodVisitor patch(MethodVisitor code, int access, String method, String type) {
        return method.concat(type).equals(SIGN) ? new Shortcut(code) : code;
      }
    }.apply(bytes);
  }

  /** Inserts {@code if (sign(padded, key) instanceof byte[] result) return result}. */
  private static final class Shortcut extends MethodVisitor {
    Shortcut(MethodVisitor code) {
      super(Opcodes.ASM9, code);
    }

    @Override
    public void visitCode() {
      super.visitCode();
      Label usual = new Label();
      Bridge.SIGN.callWithLocals(mv);
      mv.visitTypeInsn(Opcodes.CHECKCAST, "[B");
      mv.visitInsn(Opcodes.DUP);
      mv.visitJumpInsn(Opcodes.IFNULL, usual);
      mv.visitInsn(Opcodes.ARETURN);
      mv.visitLabel(usual);
      mv.visitFrame(Opcodes.F_SAME1, 0, null, 1, new Object[] {"[B"});
      mv.visitInsn(Opcodes.POP);
    }
  }
}
