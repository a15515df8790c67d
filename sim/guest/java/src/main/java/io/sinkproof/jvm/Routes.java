package io.sinkproof.jvm;

import java.net.InetSocketAddress;
import java.net.MalformedURLException;
import java.net.URL;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Under {@code --tls}, gives Google's addresses the port of the operator that uses them. A thread
 * belongs to the operator that started it, directly or through other threads.
 */
public final class Routes {
  private static final int HTTPS_PORT = 443;
  private static final String DOMAIN = ".googleapis.com";
  private static final String TOKEN_HOST = "oauth2" + DOMAIN;
  private static final Pattern TARGET =
      Pattern.compile("((?:dns:///)?([\\w.-]+\\.googleapis\\.com))(?::443)?");
  private static final InheritableThreadLocal<Integer> PORT = new InheritableThreadLocal<>();

  /** Tokens are no operator's, and any thread may ask for one. This port is served in every run. */
  private static volatile Integer firstPort;

  private Routes() {}

  /** Threads that the caller creates from now on belong to the operator with this endpoint. */
  public static void enter(String endpoint) {
    PORT.set(Integer.valueOf(endpoint.substring(endpoint.lastIndexOf(':') + 1)));
    if (firstPort == null) {
      firstPort = PORT.get();
    }
  }

  /** The next operators have the endpoints of another process of sinkproof. */
  public static void forget() {
    firstPort = null;
  }

  /** Returns the endpoint of the caller's operator, or one that nobody serves. */
  public static String endpoint() {
    return "127.0.0.1:" + (PORT.get() == null ? 1 : PORT.get());
  }

  /** Takes a gRPC target, a URL or a socket address, and returns one of the same type. */
  static Object route(Object address) {
    if (address instanceof String target) {
      Matcher match = TARGET.matcher(target);
      return match.matches() ? match.group(1) + ":" + port(match.group(2)) : target;
    }
    if (address instanceof URL url && isGoogle(url.getHost(), url.getPort())) {
      try {
        return new URL(url.getProtocol(), url.getHost(), port(url.getHost()), url.getFile());
      } catch (MalformedURLException e) {
        throw new IllegalStateException(e);
      }
    }
    if (address instanceof InetSocketAddress socket
        && !socket.isUnresolved()
        && isGoogle(socket.getHostString(), socket.getPort())) {
      return new InetSocketAddress(socket.getAddress(), port(socket.getHostString()));
    }
    return address;
  }

  private static boolean isGoogle(String host, int port) {
    return host.endsWith(DOMAIN) && (port == -1 || port == HTTPS_PORT);
  }

  /** The shim refuses HTTPS_PORT, so a thread that belongs to nobody cannot connect. */
  private static int port(String host) {
    boolean isShared =
        Thread.currentThread() instanceof ForkJoinWorkerThread worker
            && worker.getPool() == ForkJoinPool.commonPool();
    Integer own = isShared ? null : PORT.get();
    Integer port = host.equals(TOKEN_HOST) ? firstPort : own;
    return port == null ? HTTPS_PORT : port;
  }
}
