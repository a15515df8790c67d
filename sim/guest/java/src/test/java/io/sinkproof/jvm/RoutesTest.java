package io.sinkproof.jvm;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class RoutesTest {
  private static final String HOST = "pubsub.googleapis.com";

  @Test
  void onlyGooglesAddressesGetTheOperatorsPort() throws Exception {
    Routes.enter("127.0.0.1:7");
    assertEquals(HOST + ":7", Routes.route(HOST + ":443"));
    assertEquals("dns:///" + HOST + ":7", Routes.route("dns:///" + HOST));
    assertEquals(HOST + ":8", Routes.route(HOST + ":8"));
    assertEquals("localhost:443", Routes.route("localhost:443"));
    Object url = Routes.route(URI.create("https://" + HOST + "/a%2Fb?c=d").toURL());
    assertEquals("https://" + HOST + ":7/a%2Fb?c=d", url.toString());
    InetAddress address = InetAddress.getByAddress(HOST, new byte[] {127, 0, 0, 1});
    assertEquals(
        new InetSocketAddress(address, 7), Routes.route(new InetSocketAddress(address, 443)));
  }

  @Test
  void aThreadKeepsTheOperatorThatCreatedItUnlessAllShareIt() throws Exception {
    Routes.enter("127.0.0.1:7");
    FutureTask<Object> own = new FutureTask<>(() -> Routes.route(HOST));
    Thread thread = new Thread(own);
    Routes.enter("127.0.0.1:8");
    thread.start();
    assertEquals(HOST + ":7", own.get());

    CompletableFuture<Object> shared = new CompletableFuture<>();
    ForkJoinPool.commonPool().execute(() -> shared.complete(Routes.route(HOST)));
    assertEquals(HOST + ":443", shared.get());
  }
}
