package io.pekkoraft.cli.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.cli.command.Console;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reads a text file whose lines are keys. */
final class KeyFile {
  private static final int MAX_KEY_BYTES = 512;
  private static final String BYTE_ORDER_MARK = "\uFEFF";

  private KeyFile() {}

  /**
   * Returns a map from each key to a value that names the key's line number. Warns about skipped
   * lines, and about keys with surrounding whitespace.
   */
  static Map<String, byte[]> read(Path file, Console console) throws IOException {
    Map<String, byte[]> pairs = new LinkedHashMap<>();
    List<String> lines = lines(file);
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i);
      if (!line.isBlank() && line.getBytes(UTF_8).length <= MAX_KEY_BYTES) {
        pairs.putIfAbsent(line, ("line " + (i + 1)).getBytes(UTF_8));
      }
    }
    if (pairs.size() < lines.size()) {
      console.say(
          "%d lines are skipped: empty, longer than %d bytes, or duplicates"
              .formatted(lines.size() - pairs.size(), MAX_KEY_BYTES));
    }
    long padded = pairs.keySet().stream().filter(key -> !key.equals(key.strip())).count();
    if (padded > 0) {
      console.say(padded + " keys begin or end with a blank, which is kept as part of the key");
    }
    return pairs;
  }

  private static List<String> lines(Path file) throws IOException {
    try {
      List<String> lines = Files.readAllLines(file);
      if (!lines.isEmpty() && lines.get(0).startsWith(BYTE_ORDER_MARK)) {
        lines.set(0, lines.get(0).substring(1));
      }
      return lines;
    } catch (NoSuchFileException missing) {
      throw new IOException("there is no file " + file, missing);
    } catch (CharacterCodingException malformed) {
      throw new IOException(file + " is not valid UTF-8", malformed);
    }
  }
}
