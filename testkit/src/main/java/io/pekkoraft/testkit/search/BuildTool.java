package io.pekkoraft.testkit.search;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes the command that repeats a test, for the build tool that runs the present tests. */
public final class BuildTool {
  /** The system property by which a Gradle build says that it passes the kit's options on. */
  static final String FORWARDED = "raft.forwarded";

  private BuildTool() {}

  private static boolean isGradle() {
    return System.getProperty("org.gradle.test.worker") != null;
  }

  /** Returns whether options on the tool's command line may never reach the tests. */
  static boolean dropsOptions() {
    return isGradle() && System.getProperty(FORWARDED) == null;
  }

  /**
   * Returns the command for a shell in the build's root directory.
   *
   * @param test the class to run, or null for all
   * @param method the method to run, or null for all
   * @param option an option of the kit, such as {@code -Draft.seed=17}
   */
  public static String command(@Nullable Class<?> test, @Nullable String method, String option) {
    Path module = Path.of("").toAbsolutePath();
    return isGradle() ? gradle(module, test, method, option) : maven(module, test, method, option);
  }

  private static String maven(
      Path module, @Nullable Class<?> test, @Nullable String method, String option) {
    if (test == null) {
      return "mvn test " + option;
    }
    String name = test.getName().substring(test.getName().lastIndexOf('.') + 1);
    // Surefire would otherwise fail in the first module that does not have the test.
    boolean severalModules = upwards(module).skip(1).anyMatch(above -> has(above, "pom.xml"));
    return "mvn test -Dtest="
        + (method == null ? name : quoted(name + "#" + method))
        + " "
        + option
        + (severalModules ? " -Dsurefire.failIfNoSpecifiedTests=false" : "");
  }

  private static String gradle(
      Path module, @Nullable Class<?> test, @Nullable String method, String option) {
    Path root =
        upwards(module)
            .filter(above -> has(above, "settings.gradle") || has(above, "settings.gradle.kts"))
            .findFirst()
            .orElse(module);
    String command =
        (has(root, "gradlew") ? "./gradlew" : "gradle")
            + (root.equals(module) ? "" : " -p " + quoted(root.relativize(module).toString()))
            + " test"
            + (test == null
                ? ""
                : " --tests " + quoted(test.getName() + (method == null ? "" : "." + method)));
    // The environment always reaches the tests. But Gradle does not see it as a reason to run them
    // again, and a daemon would keep the option for later builds.
    return dropsOptions()
        ? "JAVA_TOOL_OPTIONS=" + option + " " + command + " --rerun --no-daemon"
        : command + " " + option;
  }

  private static Stream<Path> upwards(Path directory) {
    Path parent = directory.getParent();
    return Stream.concat(Stream.of(directory), parent == null ? Stream.empty() : upwards(parent));
  }

  private static boolean has(Path directory, String file) {
    return Files.exists(directory.resolve(file));
  }

  /** Quotes a word for a shell. */
  public static String quoted(String word) {
    return "'" + word.replace("'", "'\\''") + "'";
  }
}
