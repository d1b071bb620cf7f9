package io.pekkoraft.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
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

/**
 * Reads the configuration file. The library takes all for UTF-8, and puts a replacement character
 * where it is not: a directory's name would become another one.
 */
public final class ConfigurationFile {
  private ConfigurationFile() {}

  /**
   * @throws OperatorException if the file, or one that it includes, is not there or no UTF-8
   */
  public static Config read(Path file) {
    if (!Files.isReadable(file) || Files.isDirectory(file)) {
      throw wrong(file, Files.exists(file) ? "cannot be read" : "does not exist");
    }
    requireUtf8(file);
    Config config =
        ConfigFactory.parseFile(
            file.toFile(), ConfigParseOptions.defaults().setAllowMissing(false));
    Set<Path> included = new TreeSet<>();
    collectFiles(config.root(), included);
    included.forEach(ConfigurationFile::requireUtf8);
    return config;
  }

  /** What is made of two files has no URL, and a "file name" that names both. */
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
      throw wrong(
          file,
          "is not saved as UTF-8: see line %d, after '%s'. Save it as UTF-8"
              .formatted(lines.length, lines[lines.length - 1].strip()));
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
