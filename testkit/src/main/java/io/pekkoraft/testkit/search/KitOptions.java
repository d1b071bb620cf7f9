package io.pekkoraft.testkit.search;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads and checks the system properties that begin with {@code raft.}. An option that has no
 * effect must not go unnoticed, because a run of two seeds would then pass for one of a thousand.
 */
public final class KitOptions {
  public static final String SEED = "raft.seed";
  public static final String SEEDS = "raft.seeds";
  public static final String FIRST_SEED = "raft.seed.first";
  public static final String SHRINK_SECONDS = "raft.shrink.seconds";
  public static final String COMPATIBILITY = "raft.compatibility";
  private static final String PICTURE = "raft.picture";
  private static final String PICTURE_STEPS = "raft.picture.steps";
  private static final String SCENARIOS = "raft.scenarios";

  private static final List<String> ALL =
      List.of(
          SEED,
          SEEDS,
          FIRST_SEED,
          SHRINK_SECONDS,
          COMPATIBILITY,
          PICTURE,
          PICTURE_STEPS,
          SCENARIOS,
          "raft.scenarios.only");
  private static final Set<String> WARNED = ConcurrentHashMap.newKeySet();

  private KitOptions() {}

  /**
   * Warns of an unknown name and of a value without effect. Neither fails a test, because the
   * property may belong to the application.
   */
  public static void check() {
    for (String name : System.getProperties().stringPropertyNames()) {
      if (name.toLowerCase(Locale.ROOT).startsWith("raft.")
          && !ALL.contains(name)
          && !name.equals(BuildTool.FORWARDED)) {
        warn("-D" + name + " is no option of the test kit, whose options are " + ALL + ".");
      }
    }
    checkValue(PICTURE, "all|failed|none", "all, failed or none");
    checkValue(PICTURE_STEPS, "\\d{1,9}", "a number of at most nine digits");
    checkValue(SCENARIOS, "write", "write");
    if (BuildTool.dropsOptions()) {
      // Gradle hides System.err of its tests by default, but shows that of their process.
      warn(
          new PrintStream(new FileOutputStream(FileDescriptor.err), true, Charset.defaultCharset()),
          """
          Gradle does not pass options such as -Draft.seed on to the tests. Add this line to tasks.test:
            systemProperties(providers.systemPropertiesPrefixedBy("raft.").get() + ("raft.forwarded" to "true"))\
          """);
    }
  }

  private static void checkValue(String name, String pattern, String expected) {
    String value = System.getProperty(name);
    if (value != null && !value.matches(pattern)) {
      warn("-D" + name + "=" + value + " is not understood; the value must be " + expected + ".");
    }
  }

  /**
   * Warns if an option for seeds is set for tests that keep their own seeds.
   *
   * @param tests a clause that says so, and names the tests
   */
  public static void warnOfSeeds(String tests) {
    if (Stream.of(SEED, SEEDS, FIRST_SEED).anyMatch(name -> System.getProperty(name) != null)) {
      warn(tests + ". The options for seeds apply only to @RaftTest and @ApplicationTest.");
    }
  }

  /**
   * Returns the value of an option, or null if it is not set.
   *
   * @throws IllegalArgumentException if the value is not a number
   */
  public static @Nullable Long number(String name) {
    String value = System.getProperty(name);
    try {
      return value == null ? null : Long.valueOf(value.strip());
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(
          "-D" + name + "=" + value + " is not a number; an example is -D" + name + "=17", e);
    }
  }

  /** Prints a warning, unless this JVM has printed it before. */
  public static void warn(String text) {
    warn(System.err, text);
  }

  private static void warn(PrintStream out, String text) {
    if (WARNED.add(text)) {
      out.println("pekko-raft-testkit: " + text);
    }
  }
}
