package io.pekkoraft.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigValue;
import io.pekkoraft.cluster.OperatorException;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CoderResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the configuration file, and rejects it unless it is UTF-8. Typesafe Config would turn
 * invalid bytes into replacement characters, which could silently change the name of a directory.
 */
public final class ConfigurationFile {
  private static final Logger LOG = LoggerFactory.getLogger(ConfigurationFile.class);
  private static final Pattern SECRET = Pattern.compile("(?i)passw|secret|token|-----BEGIN");

  private ConfigurationFile() {}

  /**
   * @throws OperatorException if the file or an included file is missing or not UTF-8
   */
  public static Config read(Path file) {
    if (!Files.isReadable(file) || Files.isDirectory(file)) {
      throw wrong(file, Files.exists(file) ? "cannot be read" : "does not exist");
    }
    requireUtf8(file);
    Config config = parse(file);
    Set<Path> included = new TreeSet<>();
    collectFiles(config.root(), included);
    included.forEach(ConfigurationFile::requireUtf8);
    return config;
  }

  private static Config parse(Path file) {
    try {
      return ConfigFactory.parseFile(
          file.toFile(), ConfigParseOptions.defaults().setAllowMissing(false));
    } catch (ConfigException.Parse malformed) {
      // Typesafe Config's message quotes the text around the mistake, and that text may be secret.
      ConfigOrigin at = malformed.origin();
      if (at == null || at.filename() == null || !mayHoldSecret(at)) {
        throw malformed;
      }
      throw wrong(
          Path.of(at.filename()),
          "has a syntax error in or before line "
              + at.lineNumber()
              + ", which is not shown because it may hold a secret. Put a value with special"
              + " characters in double quotes");
    }
  }

  /**
   * Returns whether the text around a syntax error may be secret. A file that does not look like a
   * configuration counts as secret, because it may be a key file given by mistake.
   */
  private static boolean mayHoldSecret(ConfigOrigin at) {
    try {
      String text = new String(Files.readAllBytes(Path.of(at.filename())), UTF_8);
      return !text.contains("pekko")
          || text.lines()
              .skip(Math.max(0, at.lineNumber() - 2))
              .limit(2)
              .anyMatch(SECRET.asPredicate());
    } catch (IOException gone) {
      return true;
    }
  }

  /**
   * Warns of top-level keys that are in no library's {@code reference.conf}. Such a key may be
   * meant for use in substitutions, but more often it results from a misplaced closing brace.
   */
  static void warnOfUnknownSections(Config file) {
    Set<String> unknown = new TreeSet<>(file.root().keySet());
    unknown.removeAll(ConfigFactory.defaultReferenceUnresolved().root().keySet());
    if (!unknown.isEmpty()) {
      LOG.warn(
          "the configuration file has {} at the top level, which the node ignores; settings for"
              + " the node belong inside pekko-raft { } or pekko { }",
          unknown);
    }
  }

  /**
   * Collects the files that the values come from. Uses the origin's URL, because for a merged value
   * the origin's file name is a list of several files.
   */
  private static void collectFiles(ConfigValue value, Set<Path> files) {
    URL url = value.origin().url();
    if (url != null && "file".equals(url.getProtocol())) {
      files.add(Path.of(URI.create(url.toString())));
    }
    if (value instanceof ConfigObject object) {
      object.values().forEach(member -> collectFiles(member, files));
    } else if (value instanceof ConfigList list) {
      list.forEach(element -> collectFiles(element, files));
    }
  }

  private static void requireUtf8(Path file) {
    byte[] bytes;
    try {
      bytes = Files.readAllBytes(file);
    } catch (IOException failed) {
      throw wrong(file, "cannot be read: " + failed);
    }
    if (bytes.length > 1 && (isMark(bytes, 0xFE, 0xFF) || isMark(bytes, 0xFF, 0xFE))) {
      throw wrong(file, "is saved as UTF-16; save it as UTF-8");
    }
    ByteBuffer in = ByteBuffer.wrap(bytes);
    CharBuffer before = CharBuffer.allocate(bytes.length);
    CoderResult result = UTF_8.newDecoder().decode(in, before, true);
    if (result.isError()) {
      String[] lines = before.flip().toString().split("\\R", -1);
      String line = lines[lines.length - 1].strip();
      String where = SECRET.matcher(line).find() ? "" : ", after '" + line + "'";
      throw wrong(
          file,
          "is not saved as UTF-8: see line %d%s. Save it as UTF-8".formatted(lines.length, where));
    }
  }

  private static boolean isMark(byte[] bytes, int first, int second) {
    return bytes[0] == (byte) first && bytes[1] == (byte) second;
  }

  private static OperatorException wrong(Path file, String what) {
    return OperatorException.configuration(
        "the configuration file " + file.toAbsolutePath() + " " + what + ".");
  }
}
