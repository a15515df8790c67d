package io.sinkproof.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import org.apache.flink.core.fs.Path;
import org.apache.flink.util.IOUtils;

/**
 * One operator's connection to the file system model. The JDK's HTTP clients are not used, because
 * they repeat failed requests and keep threads and connections beyond a run.
 */
final class Mount {
  private static final byte[] NO_LINES = {};
  private static final String LENGTH = "Content-Length: ";

  private final InetSocketAddress endpoint;
  private final boolean syncsDirectories;
  private Socket socket;
  private InputStream responses;

  Mount(InetSocketAddress endpoint, boolean syncsDirectories) {
    this.endpoint = endpoint;
    this.syncsDirectories = syncsDirectories;
  }

  /** Returns the model's name for a path: {@code orders/a} for {@code sinkproof:/orders/a}. */
  static String nameOf(Path path) throws IOException {
    String name = path.toUri().getPath();
    if (name.indexOf('\n') >= 0) {
      throw new IOException("sinkproof's file system allows no newline in a path: " + name);
    }
    return name.startsWith("/") ? name.substring(1) : name;
  }

  void create(String name) throws IOException {
    call("Create", name, "", NO_LINES);
  }

  /** Writes whole lines, from the line with this index on. */
  void write(String name, long line, byte[] lines) throws IOException {
    call("Write", name, Long.toString(line), lines);
  }

  void sync(String name) throws IOException {
    call("Sync", name, "", NO_LINES);
  }

  /** Does nothing on a mount that leaves directories unsynced. */
  void syncDirectoryOf(String name) throws IOException {
    if (syncsDirectories) {
      call("SyncDirectory", name.substring(0, Math.max(0, name.lastIndexOf('/'))), "", NO_LINES);
    }
  }

  /** Fails if the file has fewer lines. */
  void truncate(String name, long lines) throws IOException {
    call("Truncate", name, Long.toString(lines), NO_LINES);
  }

  void rename(String from, String to) throws IOException {
    call("Rename", from, to, NO_LINES);
  }

  /** Returns whether the file existed. */
  boolean delete(String name) throws IOException {
    try {
      call("Delete", name, "", NO_LINES);
      return true;
    } catch (FileNotFoundException e) {
      return false;
    }
  }

  /** Returns -1 if there is no such file. */
  long countLines(String name) throws IOException {
    try {
      return Long.parseLong(call("Stat", name, "", NO_LINES));
    } catch (FileNotFoundException e) {
      return -1;
    }
  }

  /** Returns the files below a directory, at any depth. */
  String[] list(String directory) throws IOException {
    String names = call("List", directory.isEmpty() ? "" : directory + "/", "", NO_LINES);
    return names.isEmpty() ? new String[0] : names.split("\n");
  }

  synchronized void disconnect() {
    IOUtils.closeQuietly(socket);
    socket = null;
  }

  private synchronized String call(String method, String name, String argument, byte[] lines)
      throws IOException {
    if (Thread.currentThread().isInterrupted()) {
      throw new InterruptedIOException(method + " " + name + ": interrupted");
    }
    String status;
    String body;
    try {
      send(method, (name + "\n" + argument + "\n").getBytes(UTF_8), lines);
      status = readLine().split(" ")[1];
      body = readBody();
    } catch (IOException e) {
      disconnect();
      throw e;
    }
    if (status.equals("200")) {
      return body;
    }
    String message = method + " " + name + ": " + body;
    throw status.equals("404") ? new FileNotFoundException(message) : new IOException(message);
  }

  private void send(String method, byte[] arguments, byte[] lines) throws IOException {
    if (socket == null) {
      socket = new Socket(Proxy.NO_PROXY);
      socket.setTcpNoDelay(true);
      socket.connect(endpoint);
      responses = new BufferedInputStream(socket.getInputStream());
    }
    int length = arguments.length + lines.length;
    String head = "POST /files/v1/" + method + " HTTP/1.1\r\nHost: localhost\r\n" + LENGTH + length;
    ByteArrayOutputStream request = new ByteArrayOutputStream();
    request.writeBytes((head + "\r\n\r\n").getBytes(UTF_8));
    request.writeBytes(arguments);
    request.writeBytes(lines);
    request.writeTo(socket.getOutputStream());
  }

  private String readBody() throws IOException {
    int length = 0;
    for (String header = readLine(); !header.isEmpty(); header = readLine()) {
      if (header.startsWith(LENGTH)) {
        length = Integer.parseInt(header.substring(LENGTH.length()));
      }
    }
    byte[] body = responses.readNBytes(length);
    if (body.length < length) {
      throw closed();
    }
    return new String(body, UTF_8);
  }

  private String readLine() throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = responses.read(); next != '\n'; next = responses.read()) {
      if (next < 0) {
        throw closed();
      }
      line.append((char) next);
    }
    return line.toString().strip();
  }

  private static IOException closed() {
    return new EOFException("the file system closed the connection");
  }
}
