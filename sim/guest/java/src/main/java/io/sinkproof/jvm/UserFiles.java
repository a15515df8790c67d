package io.sinkproof.jvm;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/** Reads the files that the user names. */
public final class UserFiles {
  private static final String BYTE_ORDER_MARK = "\uFEFF";

  /** The mark of UTF-32LE begins with that of UTF-16LE, so it comes first. */
  private static final List<String> WIDE = List.of("UTF-32LE", "UTF-32BE", "UTF-16LE", "UTF-16BE");

  private UserFiles() {}

  /** Returns the bytes of a file or pipe, and refuses one of more than so many MiB. */
  public static byte[] read(Path path, int mebibytes) throws IOException, Refusal {
    try (InputStream file = Files.newInputStream(path)) {
      byte[] bytes = file.readNBytes(mebibytes << 20);
      if (file.read() >= 0) {
        throw new Refusal("%s: it is too large; allowed: %d MiB".formatted(path, mebibytes));
      }
      return bytes;
    }
  }

  /**
   * Decodes UTF-8, or what a byte order mark names. The text has line feeds, and no such mark.
   *
   * @param prefix what a message about this file starts with
   */
  public static String decode(String prefix, byte[] bytes) throws Refusal {
    Charset charset = charsetOf(bytes);
    CharBuffer chars = CharBuffer.allocate(bytes.length);
    boolean isWhole = !charset.newDecoder().decode(ByteBuffer.wrap(bytes), chars, true).isError();
    String text = chars.flip().toString().replaceFirst("^\uFEFF+", "").replaceAll("\r+\n|\r", "\n");
    text = text.replaceFirst("[\u001a\0]+$", "");
    int nul = text.indexOf('\0'); // As in UTF-16 without a mark.
    if (!isWhole || nul >= 0) {
      int line = text.substring(0, nul >= 0 ? nul : text.length()).split("\n", -1).length;
      throw new Refusal(
          "%sline %d: the file is not valid %s text; save it as UTF-8"
              .formatted(prefix, line, charset));
    }
    return text;
  }

  private static Charset charsetOf(byte[] bytes) {
    for (String name : WIDE) {
      byte[] mark = BYTE_ORDER_MARK.getBytes(Charset.forName(name));
      if (Arrays.equals(mark, 0, mark.length, bytes, 0, Math.min(mark.length, bytes.length))) {
        return Charset.forName(name);
      }
    }
    return StandardCharsets.UTF_8;
  }
}
