package io.sinkproof.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sinkproof.Setup;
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
import java.net.URI;
import java.net.URLEncoder;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.flink.core.fs.Path;
import org.apache.flink.util.IOUtils;

/**
 * One operator's connection to the file system model. The JDK's HTTP clients are not used, because
 * they repeat failed requests and keep threads and connections beyond a run.
 */
final class Mount {
  private static final byte[] NO_LINES = {};
  private static final String LENGTH = "Content-Length: ";
  private static final Map<String, Mount> BY_ENDPOINT = new ConcurrentHashMap<>();

  /** A file or directory. */
  record Entry(String name, boolean isDirectory, long size, long modifiedMs) {
    static Entry parse(String line) {
      String[] words = line.split(" ", 4);
      long size = Long.parseLong(words[1]);
      return new Entry(words[3], words[0].equals("directory"), size, Long.parseLong(words[2]));
    }
  }

  /** What is at a path, or above it, does not allow the call. */
  static final class Conflict extends IOException {
    private static final long serialVersionUID = 1;

    Conflict(String message) {
      super(message);
    }
  }

  private final InetSocketAddress endpoint;
  private final boolean syncsDirectories;
  private Socket socket;
  private InputStream responses;

  Mount(InetSocketAddress endpoint, boolean syncsDirectories) {
    this.endpoint = endpoint;
    this.syncsDirectories = syncsDirectories;
  }

  /** Replaces the mount that an earlier run had at this endpoint. */
  static Mount open(Setup setup, boolean syncsDirectories) {
    Mount mount = new Mount(new InetSocketAddress(setup.host(), setup.port()), syncsDirectories);
    Mount earlier = BY_ENDPOINT.put(setup.endpoint(), mount);
    if (earlier != null) {
      earlier.disconnect();
    }
    return mount;
  }

  /** Returns the last mount that was opened at an endpoint, or null. */
  static Mount at(String endpoint) {
    return BY_ENDPOINT.get(endpoint);
  }

  /** Returns the model's name for a path: {@code orders/a} for {@code sinkproof:/orders/a}. */
  static String nameOf(Path path) throws IOException {
    return nameOf(path.toUri());
  }

  static String nameOf(URI path) throws IOException {
    String name = path.getPath();
    if (name.indexOf('\n') >= 0) {
      throw new IOException("sinkproof's file system allows no newline in a path: " + name);
    }
    return name.startsWith("/") ? name.substring(1) : name;
  }

  void create(String name) throws IOException {
    call("Create", name, "", NO_LINES);
  }

  LineStream create(String name, boolean overwrites) throws IOException {
    if (overwrites) {
      remove("Delete", name);
    }
    create(name);
    syncDirectoryOf(name);
    return new LineStream(this, name, 0, 0);
  }

  void makeDirectory(String name) throws IOException {
    call("MakeDirectory", name, "", NO_LINES);
  }

  ReadStream read(String name) throws IOException {
    return new ReadStream(exchange("Read", name, "", NO_LINES));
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

  /** Returns false if the target does not allow it. Fails if the source is missing. */
  boolean rename(String from, String to, boolean alwaysAsHdfs) throws IOException {
    try {
      call("Rename", from, to, alwaysAsHdfs ? "hdfs".getBytes(UTF_8) : NO_LINES);
      return true;
    } catch (Conflict e) {
      return false;
    }
  }

  /** Returns whether it was renamed, like the file systems of Flink and Hadoop. */
  boolean tryRename(String from, String to, boolean alwaysAsHdfs) throws IOException {
    boolean isDone;
    try {
      isDone = rename(from, to, alwaysAsHdfs);
    } catch (FileNotFoundException e) {
      return false;
    }
    syncDirectoryOf(to);
    return isDone;
  }

  /** Returns whether the file or directory existed. */
  boolean delete(String name, boolean recursive) throws IOException {
    if (remove("Delete", name)) {
      syncDirectoryOf(name);
      return true;
    }
    if (recursive) {
      for (Entry child : listIfPresent(name)) {
        delete(child.name(), true);
      }
    }
    return remove("RemoveDirectory", name);
  }

  private boolean remove(String method, String name) throws IOException {
    try {
      call(method, name, "", NO_LINES);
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

  Entry status(String name) throws IOException {
    return entries("GetStatus", name).get(0);
  }

  /** Returns the children of a directory by name, or a file itself. */
  List<Entry> list(String name) throws IOException {
    return entries("ListStatus", name);
  }

  List<Entry> listIfPresent(String name) throws IOException {
    try {
      return list(name);
    } catch (FileNotFoundException e) {
      return List.of();
    }
  }

  private List<Entry> entries(String method, String name) throws IOException {
    return Arrays.stream(call(method, name, "", NO_LINES).split("\n"))
        .filter(line -> !line.isEmpty())
        .map(Entry::parse)
        .sorted(Comparator.comparing(Entry::name))
        .toList();
  }

  synchronized void disconnect() {
    IOUtils.closeQuietly(socket);
    socket = null;
  }

  private String call(String method, String name, String argument, byte[] lines)
      throws IOException {
    return new String(exchange(method, name, argument, lines), UTF_8);
  }

  private synchronized byte[] exchange(String method, String name, String argument, byte[] lines)
      throws IOException {
    if (Thread.currentThread().isInterrupted()) {
      throw new InterruptedIOException(method + " " + name + ": interrupted");
    }
    String status;
    byte[] body;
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
    String error = new String(body, UTF_8);
    String message = method + " " + name + ": " + error;
    throw switch (error) {
      case "NOT_FOUND" -> new FileNotFoundException(message);
      case "ALREADY_EXISTS", "FAILED_PRECONDITION" -> new Conflict(message);
      default -> new IOException(message);
    };
  }

  private void send(String method, byte[] arguments, byte[] lines) throws IOException {
    if (socket == null) {
      socket = new Socket(Proxy.NO_PROXY);
      socket.setTcpNoDelay(true);
      socket.connect(endpoint);
      responses = new BufferedInputStream(socket.getInputStream());
    }
    int length = arguments.length + lines.length;
    String target = method + "?sender=" + URLEncoder.encode(CurrentOperator.name(), UTF_8);
    String head = "POST /files/v1/" + target + " HTTP/1.1\r\nHost: localhost\r\n" + LENGTH + length;
    ByteArrayOutputStream request = new ByteArrayOutputStream();
    request.writeBytes((head + "\r\n\r\n").getBytes(UTF_8));
    request.writeBytes(arguments);
    request.writeBytes(lines);
    request.writeTo(socket.getOutputStream());
  }

  private byte[] readBody() throws IOException {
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
    return body;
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
