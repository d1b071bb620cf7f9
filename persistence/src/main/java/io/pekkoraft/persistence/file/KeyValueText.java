package io.pekkoraft.persistence.file;

import java.io.IOException;
import java.util.List;
import org.apache.pekko.annotation.InternalApi;

/**
 * The layout of the small files in a data directory: a heading that names the kind of file and its
 * format, then lines {@code key = value}. The order of the lines is kept, and a key may repeat.
 * {@link DurableText} adds the checksum.
 *
 * <pre>
 * pekko-raft addresses, format 1
 * b = pekko://shop@10.0.0.2:2551
 * </pre>
 *
 * @param kind the name of the file type in the heading, such as {@code addresses}
 */
@InternalApi
public record KeyValueText(String kind) {
  private static final String FORMAT = "1";
  private static final String EQUALS = " = ";

  /** One line below the heading. */
  public record Line(String key, String value) {

    /** A line whose value is a number, written as 16 hexadecimal digits. */
    public static Line ofHex(String key, long value) {
      return new Line(key, String.format("%016x", value));
    }

    /**
     * @throws IllegalArgumentException if the value is not a hexadecimal number
     */
    public long hexValue() {
      return Long.parseUnsignedLong(value, 16);
    }

    /**
     * Checks the key and returns this line. Use it to read files whose keys have a fixed order.
     *
     * @throws IllegalArgumentException if it has another key
     */
    public Line withKey(String expected) {
      if (!key.equals(expected)) {
        throw new IllegalArgumentException("a line should start with '" + expected + EQUALS + "'");
      }
      return this;
    }
  }

  private String heading() {
    return "pekko-raft " + kind + ", format ";
  }

  /** Returns the text of a file with these lines, without its checksum. */
  public String format(List<Line> lines) {
    StringBuilder text = new StringBuilder(heading()).append(FORMAT).append('\n');
    lines.forEach(line -> text.append(line.key()).append(EQUALS).append(line.value()).append('\n'));
    return text.toString();
  }

  /**
   * @throws IllegalArgumentException if the text is not what {@link #format} returns
   */
  public List<Line> parse(String text) {
    List<String> lines = text.lines().toList();
    if (lines.isEmpty() || !lines.get(0).startsWith(heading())) {
      throw new IllegalArgumentException("it does not start with '" + heading() + "'");
    }
    String format = lines.get(0).substring(heading().length());
    if (!format.equals(FORMAT)) {
      throw new IllegalArgumentException(
          "this version reads format " + FORMAT + ", not '" + format + "'");
    }
    return lines.stream().skip(1).map(KeyValueText::parseLine).toList();
  }

  private static Line parseLine(String line) {
    int equals = line.indexOf(EQUALS);
    if (equals < 0) {
      throw new IllegalArgumentException("a line is not 'key = value'");
    }
    return new Line(line.substring(0, equals), line.substring(equals + EQUALS.length()));
  }

  /**
   * Returns the lines of a file, or an empty list if there is no such file. Blocks.
   *
   * @throws IllegalArgumentException if it is damaged, or of another kind or format
   */
  public List<Line> read(Storage directory, String name) throws IOException {
    return directory.list().contains(name) ? parse(DurableText.read(directory, name)) : List.of();
  }

  /** Replaces a file. The new content is durable when this method returns. Blocks. */
  public void write(Storage directory, String name, List<Line> lines) throws IOException {
    DurableText.replace(directory, name, format(lines));
  }
}
