package io.pekkoraft.testkit.scenario;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.testkit.RaftTestKit;
import io.pekkoraft.testkit.search.BuildTool;
import io.pekkoraft.testkit.search.KitOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DynamicContainer;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Runs scenario files as JUnit 5 tests:
 *
 * <pre>{@code
 * @TestFactory
 * Stream<DynamicNode> scenarios() {
 *   return ScenarioTests.in(Path.of("src/test/resources/scenarios"));
 * }
 * }</pre>
 */
@StableApi
public final class ScenarioTests {
  /**
   * The name of a system property. If the property is set, a scenario file is run only if its path
   * contains the property's value.
   */
  public static final String ONLY = "raft.scenarios.only";

  private static final String SUFFIX = ".scenario";

  private ScenarioTests() {}

  /**
   * Returns a test for each {@code *.scenario} file in the folder, and a container for each
   * subfolder.
   *
   * @throws IllegalArgumentException if the folder and its subfolders have no scenario file
   */
  public static Stream<DynamicNode> in(Path folder) {
    requireScenarios(folder);
    return tests(folder, RaftTestKit.protocol(), testClass());
  }

  /**
   * Like {@link #in(Path)}, for scenarios that send commands and queries to your replicated state.
   *
   * @param kit a kit from {@link RaftTestKit#replicating}. It supplies the state, the serializers
   *     and the way to compare states. Each file sets its own members, settings, clocks and seeds
   * @throws IllegalArgumentException if the kit runs no replicated state
   */
  public static Stream<DynamicNode> in(Path folder, RaftTestKit kit) {
    if (kit.definition() == null) {
      throw new IllegalArgumentException(
          "scenarios need a kit from RaftTestKit.replicating; omit the kit to test the protocol"
              + " alone");
    }
    requireScenarios(folder);
    return tests(folder, kit, testClass());
  }

  /**
   * Refuses a folder without scenario files. There is only a warning if {@link #ONLY} is set,
   * because that property may select a file in another folder.
   */
  private static void requireScenarios(Path folder) {
    KitOptions.check();
    KitOptions.warnOfSeeds("The scenarios in " + folder + " keep the seeds of their files");
    if (files(folder).isEmpty()) {
      String only = System.getProperty(ONLY, "");
      if (!only.isEmpty()) {
        KitOptions.warn("-D" + ONLY + "=" + only + " selects no file in " + folder + ".");
        return;
      }
      throw new IllegalArgumentException(
          folder.toAbsolutePath()
              + " has no file whose name ends in "
              + SUFFIX
              + "; check the path and the names of the files");
    }
  }

  /** Returns the calling test class, or null if it is unknown. */
  private static @Nullable Class<?> testClass() {
    return StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
        .walk(frames ->
            frames
                .map(StackWalker.StackFrame::getDeclaringClass)
                .filter(ScenarioTests::isTestClass)
                .findFirst())
        .orElse(null);
  }

  private static boolean isTestClass(Class<?> type) {
    return !Modifier.isAbstract(type.getModifiers())
        && type.getEnclosingClass() == null
        && Stream.of(type.getDeclaredMethods())
            .anyMatch(method -> method.isAnnotationPresent(TestFactory.class));
  }

  private static Stream<DynamicNode> tests(
      Path folder, RaftTestKit kit, @Nullable Class<?> testClass) {
    return list(folder).stream().map(path -> test(path, kit, testClass));
  }

  private static DynamicNode test(Path path, RaftTestKit kit, @Nullable Class<?> testClass) {
    if (Files.isDirectory(path)) {
      return DynamicContainer.dynamicContainer(
          name(path), path.toUri(), tests(path, kit, testClass));
    }
    String replay =
        BuildTool.command(
            testClass,
            null,
            "-D" + ONLY + "=" + BuildTool.quoted(String.valueOf(path.getFileName())));
    return DynamicTest.dynamicTest(
        name(path), path.toUri(), () -> ScenarioRunner.check(path, kit, replay));
  }

  /** Returns all scenario files in a folder and its subfolders, sorted by path. */
  public static List<Path> files(Path folder) {
    return list(folder).stream()
        .flatMap(path -> Files.isDirectory(path) ? files(path).stream() : Stream.of(path))
        .toList();
  }

  private static List<Path> list(Path folder) {
    try (Stream<Path> paths = Files.list(folder)) {
      return paths
          .filter(path -> Files.isDirectory(path) || isWanted(path.toString()))
          .sorted()
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean isWanted(String path) {
    return path.endsWith(SUFFIX) && path.contains(System.getProperty(ONLY, ""));
  }

  private static String name(Path path) {
    Path last = path.getFileName();
    String name = last == null ? path.toString() : last.toString();
    return name.endsWith(SUFFIX) ? name.substring(0, name.length() - SUFFIX.length()) : name;
  }
}
