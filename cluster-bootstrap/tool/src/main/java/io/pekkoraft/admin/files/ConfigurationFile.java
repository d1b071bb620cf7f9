package io.pekkoraft.admin.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigIncludeContext;
import com.typesafe.config.ConfigIncluder;
import com.typesafe.config.ConfigIncluderFile;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigParseable;
import com.typesafe.config.ConfigValue;
import io.pekkoraft.cluster.OperatorException;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URL;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CoderResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the configuration file, and rejects it unless it is UTF-8. Typesafe Config would turn
 * invalid bytes into replacement characters, which could silently change the name of a directory.
 */
public final class ConfigurationFile {
  private static final Logger LOG = LoggerFactory.getLogger(ConfigurationFile.class);
  private static final Pattern SECRET = Pattern.compile("(?i)passw|secret|token|-----BEGIN");

  private static final int MAX_BYTES = 1 << 20;
  private static final int MAX_DEPTH = 100;

  private ConfigurationFile() {}

  /**
   * @throws OperatorException if the file or an included file is missing, too large, nested too
   *     deeply or not UTF-8
   */
  public static Config read(Path file) {
    if (!Files.isReadable(file) || Files.isDirectory(file)) {
      throw wrong(file, Files.exists(file) ? "cannot be read" : "does not exist");
    }
    requireUtf8(file);
    Config config = parse(file);
    if (isDeeperThan(config.root(), MAX_DEPTH)) {
      throw tooDeep(file);
    }
    Set<Path> included = new TreeSet<>();
    collectFiles(config.root(), included);
    included.forEach(ConfigurationFile::requireUtf8);
    return config;
  }

  private static Config parse(Path file) {
    try {
      return ConfigFactory.parseFile(
          file.toFile(),
          ConfigParseOptions.defaults()
              .setAllowMissing(false)
              .setIncluder(new SmallIncludes(null)));
    } catch (StackOverflowError recursive) {
      throw tooDeep(file);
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

  private static boolean isDeeperThan(ConfigValue value, int levels) {
    return levels < 0 || parts(value).stream().anyMatch(part -> isDeeperThan(part, levels - 1));
  }

  /** Returns the members or elements of a value, as far as they are known before it is resolved. */
  private static Collection<ConfigValue> parts(ConfigValue value) {
    try {
      return value instanceof ConfigObject object
          ? object.values()
          : value instanceof ConfigList list ? list : List.of();
    } catch (ConfigException.NotResolved mergedWithVariable) {
      return List.of();
    }
  }

  private static OperatorException tooDeep(Path file) {
    return wrong(
        file, "is nested more than " + MAX_DEPTH + " levels deep; check that it is the right file");
  }

  private static void requireSmall(File file) {
    if (file.length() > MAX_BYTES) {
      throw tooLarge(file.toPath());
    }
  }

  private static OperatorException tooLarge(Path file) {
    return wrong(file, "has more than " + MAX_BYTES + " bytes; check that it is the right file");
  }

  /** Checks the size of each included file before it is parsed. */
  private record SmallIncludes(@Nullable ConfigIncluder usual)
      implements ConfigIncluder, ConfigIncluderFile {
    private static final List<String> EXTENSIONS = List.of("", ".conf", ".json", ".properties");

    @Override
    public ConfigIncluder withFallback(ConfigIncluder fallback) {
      return usual == null ? new SmallIncludes(fallback) : this;
    }

    @Override
    public ConfigObject include(ConfigIncludeContext context, String name) {
      for (String extension : EXTENSIONS) {
        ConfigParseable found = context.relativeTo(name + extension);
        if (found != null && found.origin().filename() != null) {
          requireSmall(new File(found.origin().filename()));
        }
      }
      return Objects.requireNonNull(usual).include(context, name);
    }

    @Override
    public ConfigObject includeFile(ConfigIncludeContext context, File file) {
      EXTENSIONS.forEach(extension -> requireSmall(new File(file + extension)));
      return ConfigFactory.parseFileAnySyntax(file, context.parseOptions()).root();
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
  public static void warnOfUnknownSections(Config file) {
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
    parts(value).forEach(part -> collectFiles(part, files));
  }

  private static void requireUtf8(Path file) {
    byte[] bytes;
    try (InputStream content = Files.newInputStream(file)) {
      bytes = content.readNBytes(MAX_BYTES + 1);
    } catch (IOException failed) {
      throw wrong(file, "cannot be read: " + failed);
    }
    if (bytes.length > MAX_BYTES) {
      throw tooLarge(file);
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
