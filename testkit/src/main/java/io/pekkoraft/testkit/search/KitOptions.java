package io.pekkoraft.testkit.search;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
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
  private static final String PICTURE = "raft.picture";
  private static final String PICTURE_STEPS = "raft.picture.steps";

  private static final List<String> NUMBERS =
      List.of(SEED, SEEDS, FIRST_SEED, SHRINK_SECONDS, PICTURE_STEPS);
  private static final List<String> ALL =
      List.of(
          SEED,
          SEEDS,
          FIRST_SEED,
          SHRINK_SECONDS,
          PICTURE,
          PICTURE_STEPS,
          "raft.scenarios",
          "raft.scenarios.only");
  private static final Set<String> WARNED = ConcurrentHashMap.newKeySet();

  private KitOptions() {}

  /**
   * Refuses a wrong value and a misspelled name. Any other unknown name causes only a warning,
   * because it may belong to the application.
   *
   * @throws IllegalArgumentException if an option is refused
   */
  public static void check() {
    NUMBERS.forEach(KitOptions::number);
    String picture = System.getProperty(PICTURE, "failed");
    if (!List.of("all", "failed", "none").contains(picture)) {
      throw new IllegalArgumentException(
          "-D" + PICTURE + "=" + picture + " is not one of all, failed and none");
    }
    for (String name : System.getProperties().stringPropertyNames()) {
      if (name.toLowerCase(Locale.ROOT).startsWith("raft")
          && !ALL.contains(name)
          && !name.equals(BuildTool.FORWARDED)) {
        unknown(name);
      }
    }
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

  private static void unknown(String name) {
    for (String known : ALL) {
      if (differsByOneSlip(letters(name), letters(known))) {
        throw new IllegalArgumentException(
            "-D" + name + " is no option of the test kit; did you mean -D" + known + "?");
      }
    }
    if (name.startsWith("raft.")) {
      warn("-D" + name + " is no option of the test kit, whose options are " + ALL + ".");
    }
  }

  private static String letters(String name) {
    return name.toLowerCase(Locale.ROOT).replaceAll("[._-]", "");
  }

  /** Returns whether at most one letter is missing, added, replaced, or swapped with the next. */
  private static boolean differsByOneSlip(String one, String other) {
    int same = 0;
    while (same < Math.min(one.length(), other.length())
        && one.charAt(same) == other.charAt(same)) {
      same++;
    }
    String a = one.substring(same);
    String b = other.substring(same);
    if (a.isEmpty() || b.isEmpty()) {
      return a.length() + b.length() <= 1;
    }
    return a.substring(1).equals(b)
        || a.equals(b.substring(1))
        || a.substring(1).equals(b.substring(1))
        || (a.length() > 1 && b.equals("" + a.charAt(1) + a.charAt(0) + a.substring(2)));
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
