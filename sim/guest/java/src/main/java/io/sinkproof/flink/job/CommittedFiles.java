package io.sinkproof.flink.job;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.util.Locale;
import org.apache.flink.core.fs.FileSystem;
import org.apache.flink.core.fs.Path;
import org.apache.flink.core.fs.RecoverableWriter;

/**
 * The folder of a FileSink, on any file system. Its unfinished files lie in the job's volume, and a
 * commit uploads one to the model of Cloud Storage, where the judge reads it. So a file appears
 * whole or not at all, as it does after a rename or a multipart upload.
 */
public final class CommittedFiles {
  private static final String GS_PLUGIN = "org/apache/flink/fs/gs/GSFileSystemFactory.class";
  private static final int BUCKET_LENGTH_MAX = 63;
  private static final int ATTEMPTS = 8;
  private static final int TIMEOUT_MS = 60_000;
  private static final long FIRST_PAUSE_MS = 100;

  private final String folder;
  private final String bucket;

  private CommittedFiles(URI folder) {
    this.folder = folder.getPath().replaceFirst("/*$", "/");
    bucket = bucketOf(folder);
  }

  /** Takes the place of the call by which a FileSink gets the writer of its folder. */
  public static RecoverableWriter writerFor(URI folder) throws IOException {
    return isReplaced(folder)
        ? new UploadingWriter(new CommittedFiles(folder))
        : FileSystem.get(folder).createRecoverableWriter();
  }

  /** Flink's own file system for gs:// speaks to the model itself. */
  static boolean isReplaced(URI folder) {
    return !"gs".equals(folder.getScheme()) || ClassLoader.getSystemResource(GS_PLUGIN) == null;
  }

  /** Returns {@code lake-orders} for {@code s3://lake/orders/}. */
  static String bucketOf(URI folder) {
    String place = (folder.getAuthority() == null ? "" : folder.getAuthority()) + folder.getPath();
    String name = place.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-");
    name = name.substring(Math.max(0, name.length() - BUCKET_LENGTH_MAX)).replaceAll("^-|-$", "");
    return name.length() < 3 ? "files" + name : name;
  }

  /** Returns the path of a file below the folder. */
  String nameOf(Path file) {
    String path = file.toUri().getPath();
    return path.startsWith(folder) ? path.substring(folder.length()) : path.replaceFirst("^/", "");
  }

  /** Replaces any file of that name. It retries as the client of an object store does. */
  void upload(java.nio.file.Path content, String name) throws IOException {
    for (int attempt = 1; ; attempt++) {
      IOException error;
      boolean mayPass = true;
      try {
        int status = send(content, name);
        if (status == HttpURLConnection.HTTP_OK) {
          return;
        }
        error = new IOException("the file system refused to commit " + name + ": " + status);
        mayPass = status == 408 || status == 429 || status >= 500;
      } catch (IOException e) {
        error = e;
      }
      if (!mayPass || attempt == ATTEMPTS) {
        throw error;
      }
      pause(FIRST_PAUSE_MS << attempt);
    }
  }

  private int send(java.nio.file.Path content, String name) throws IOException {
    URI target =
        URI.create(
            "%s/upload/storage/v1/b/%s/o?uploadType=media&name=%s"
                .formatted(
                    JobPatcher.MODELS, bucket, URLEncoder.encode(name, UTF_8).replace("+", "%20")));
    var request = (HttpURLConnection) target.toURL().openConnection(Proxy.NO_PROXY);
    try {
      request.setConnectTimeout(TIMEOUT_MS);
      request.setReadTimeout(TIMEOUT_MS);
      request.setDoOutput(true);
      request.setRequestProperty("Content-Type", "application/octet-stream");
      // A request that is streamed is not silently repeated.
      request.setFixedLengthStreamingMode(Files.size(content));
      try (OutputStream out = request.getOutputStream();
          InputStream in = Files.newInputStream(content)) {
        in.transferTo(out);
      }
      return request.getResponseCode();
    } finally {
      request.disconnect();
    }
  }

  private static void pause(long ms) throws InterruptedIOException {
    try {
      Thread.sleep(ms);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("a commit was interrupted");
    }
  }
}
