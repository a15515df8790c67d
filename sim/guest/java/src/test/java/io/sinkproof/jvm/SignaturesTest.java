package io.sinkproof.jvm;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class SignaturesTest {
  /** One signature in 256 begins with a zero byte. Each message is signed twice with each key. */
  @Test
  void theJdkVerifiesNewAndRememberedSignatures() throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
    generator.initialize(512);
    Signature rsa = Signature.getInstance("SHA256withRSA");
    for (KeyPair keys : List.of(generator.generateKeyPair(), generator.generateKeyPair())) {
      for (int i = 0; i < 1200; i++) {
        byte[] message = new byte[i / 2];
        rsa.initSign(keys.getPrivate());
        rsa.update(message);
        byte[] signature = rsa.sign();
        rsa.initVerify(keys.getPublic());
        rsa.update(message);
        assertTrue(rsa.verify(signature), "message " + i);
        Arrays.fill(signature, (byte) 0);
      }
    }
  }
}
