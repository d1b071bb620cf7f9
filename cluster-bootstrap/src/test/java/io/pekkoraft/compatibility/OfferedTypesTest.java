package io.pekkoraft.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.Release;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Field;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.jar.JarFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A {@code switch} of a user names all constants of an enum, all types that a sealed one permits,
 * and takes records apart. It no longer compiles, or throws, when there is one more. japicmp, which
 * compares everything else of these types, takes additions for harmless.
 */
class OfferedTypesTest {
  /** Types of the protocol and of its recordings. Tests name single cases, and never all. */
  private static final Set<String> MAY_GROW =
      Set.of(
          "io.pekkoraft.log.JournalEvent",
          "io.pekkoraft.log.LogEntry$Kind",
          "io.pekkoraft.message.NodeCommand",
          "io.pekkoraft.message.NodeCommand$Timeout",
          "io.pekkoraft.message.PeerMessage",
          "io.pekkoraft.message.VoteVerdict",
          "io.pekkoraft.testkit.Asked",
          "io.pekkoraft.testkit.Counters$Kind",
          "io.pekkoraft.testkit.picture.Recording$Answer",
          "io.pekkoraft.testkit.picture.Recording$Fate",
          "io.pekkoraft.testkit.picture.Recording$Sort");

  /**
   * The components that records have gained since f2333219. The released constructors and accessors
   * work, but record patterns do not. Put further values into a new type, and not into this list.
   */
  private static final Map<String, List<String>> ADDED_COMPONENTS =
      Map.of(
          "io.pekkoraft.api.Effect", List.of("long origin"),
          "io.pekkoraft.message.NodeCommand$Applied", List.of("long epoch", "boolean needsEpoch"),
          "io.pekkoraft.message.PeerMessage$Heartbeat", List.of("long sharedIndex"),
          "io.pekkoraft.rules.AutopilotSettings", List.of("boolean demoteExtraVoters"),
          "io.pekkoraft.structures.RaftMap$Entries", List.of("long epoch"));

  @ParameterizedTest
  @EnumSource
  void sealed_types_and_enums_have_the_cases_of_the_release(Release release) throws Exception {
    List<Path> jars = jars(release.baselines());
    TreeMap<String, List<String>> before = new TreeMap<>();
    TreeMap<String, List<String>> now = new TreeMap<>();
    try (URLClassLoader baselines = loader(jars)) {
      for (String name : names(jars)) {
        List<String> cases = cases(Class.forName(name, false, baselines));
        if (!cases.isEmpty()) {
          before.put(name, cases);
          now.put(name, cases(Class.forName(name)));
        }
      }
    }
    assertThat(before).containsKey("io.pekkoraft.api.Outcome").hasSizeGreaterThan(20);
    assertThat(now).isEqualTo(before);
  }

  /** A record cannot match both releases where they differ, so the newer one counts. */
  @Test
  void records_have_the_components_of_the_newest_release_that_has_them() throws Exception {
    List<Path> jars = jars(Release.V0_2_0.baselines());
    jars.addAll(jars(Release.V0_1_0.baselines()));
    List<String> records = new ArrayList<>();
    try (URLClassLoader baselines = loader(jars)) {
      for (String name : names(jars)) {
        Class<?> released = Class.forName(name, false, baselines);
        if (released.isRecord()) {
          List<String> expected = new ArrayList<>(components(released));
          expected.addAll(ADDED_COMPONENTS.getOrDefault(name, List.of()));
          assertThat(components(Class.forName(name))).as(name).isEqualTo(expected);
          records.add(name);
        }
      }
    }
    assertThat(records).containsAll(ADDED_COMPONENTS.keySet()).hasSizeGreaterThan(100);
  }

  private static List<String> cases(Class<?> type) {
    if (MAY_GROW.contains(type.getName())) {
      return List.of();
    }
    if (type.isEnum()) {
      return Arrays.stream(type.getFields())
          .filter(Field::isEnumConstant)
          .map(Field::getName)
          .sorted()
          .toList();
    }
    if (type.isSealed()) {
      return Arrays.stream(type.getPermittedSubclasses()).map(Class::getName).sorted().toList();
    }
    boolean isCase =
        type.isRecord()
            && Arrays.stream(type.getInterfaces())
                .anyMatch(all -> all.isSealed() && !MAY_GROW.contains(all.getName()));
    return isCase ? components(type) : List.of();
  }

  private static List<String> components(Class<?> type) {
    return type.isRecord()
        ? Arrays.stream(type.getRecordComponents())
            .map(part -> part.getType().getName() + " " + part.getName())
            .toList()
        : List.of();
  }

  private static List<Path> jars(Path release) throws IOException {
    List<Path> jars = new ArrayList<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(release, "*.jar")) {
      files.forEach(jars::add);
    }
    return jars;
  }

  private static List<String> names(List<Path> jars) throws IOException {
    List<String> names = new ArrayList<>();
    for (Path path : jars) {
      try (JarFile jar = new JarFile(path.toFile())) {
        jar.stream()
            .map(entry -> entry.getName().replace(".class", "").replace('/', '.'))
            .forEach(names::add);
      }
    }
    return names;
  }

  /** Finds a class in the baselines if they have it, and otherwise in the present build. */
  private static URLClassLoader loader(List<Path> jars) throws IOException {
    List<URL> urls = new ArrayList<>();
    for (Path jar : jars) {
      urls.add(jar.toUri().toURL());
    }
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      urls.add(Path.of(entry).toUri().toURL());
    }
    return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
  }
}
