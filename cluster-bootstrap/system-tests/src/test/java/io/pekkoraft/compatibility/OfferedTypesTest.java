package io.pekkoraft.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.importer.ClassFileImporter;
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
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import org.apache.pekko.annotation.InternalApi;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that released enums, sealed types and records have not grown. An added constant, case or
 * component breaks a user's exhaustive {@code switch} or record pattern. japicmp finds all other
 * incompatible changes to these types, but treats additions as compatible.
 *
 * <p>A sealed type that was released with an internal case may gain further internal cases, because
 * users of the public API cannot write an exhaustive switch over it.
 */
class OfferedTypesTest {
  private static final String INTERNAL_CASES = "internal cases";

  /** The types that have left the API. The excludes of japicmp in {@code pom.xml} name them too. */
  private static final Pattern GONE =
      Pattern.compile(
          ".*\\.(Asked|CommandTimes|HardState|Header|JournalEvent|MemberStart|NodeCommand|Ping"
              + "|Recording|Session|SessionId|SnapshotWay|NodeObserver"
              + "|KeyValueReply|KeyValueRequest|Pictures)(\\$.*)?");

  /**
   * The parts that were added on purpose, by type. The manual of 0.6.0 shows neither a record
   * pattern nor a switch for these types, and the changelog gives the upgrade step.
   */
  private static final Map<String, List<String>> ADDED =
      Map.of(
          "io.pekkoraft.api.Outcome$NoLeader", List.of("io.pekkoraft.api.Outcome$Cause cause"),
          "io.pekkoraft.api.Outcome$Overloaded", List.of("io.pekkoraft.api.Outcome$Cause cause"),
          "io.pekkoraft.api.Outcome$Rejected", List.of("io.pekkoraft.api.Outcome$Cause cause"),
          "io.pekkoraft.api.RaftStatus", List.of("java.util.Set conditions"),
          "io.pekkoraft.message.PeerMessage$AppendReply", List.of("boolean isAwaited"),
          "io.pekkoraft.message.PeerMessage",
              List.of(
                  "io.pekkoraft.message.FlushNotice",
                  "io.pekkoraft.message.LogEndReport",
                  "io.pekkoraft.message.Outvoted",
                  "io.pekkoraft.message.Resignation"));

  @ParameterizedTest
  @MethodSource("io.pekkoraft.cluster.Release#supported")
  void released_records_sealed_types_and_enums_are_unchanged(Release release) throws Exception {
    Map<String, List<String>> released = partsByType(release);
    assertThat(released).containsKey("io.pekkoraft.api.Outcome").hasSizeGreaterThan(50);
    Map<String, String> changed = new TreeMap<>();
    for (Map.Entry<String, List<String>> type : released.entrySet()) {
      if (GONE.matcher(type.getKey()).matches()) {
        continue;
      }
      Class<?> present = Class.forName(type.getKey(), false, getClass().getClassLoader());
      List<String> before = type.getValue();
      boolean mayGrow = before.contains(INTERNAL_CASES);
      List<String> now =
          parts(
              present,
              part -> mayGrow && !before.contains(part.getName()) && isMarkedInternal(part));
      List<String> added = ADDED.getOrDefault(type.getKey(), List.of());
      List<String> others =
          now.stream().filter(part -> before.contains(part) || !added.contains(part)).toList();
      if (!others.equals(before)) {
        changed.put(type.getKey(), "was " + before + ", is " + now);
      }
    }
    assertThat(changed).as("the types that have changed since %s", release).isEmpty();
  }

  private static Map<String, List<String>> partsByType(Release release) throws Exception {
    List<Path> jars = jars(release.baselines());
    Map<String, List<String>> types = new TreeMap<>();
    try (URLClassLoader baselines = loader(jars)) {
      List<String> offered = names(jars);
      for (String name : offered) {
        Class<?> type = Class.forName(name, false, baselines);
        if (type.isEnum() || type.isSealed() || type.isRecord()) {
          types.put(name, parts(type, part -> !offered.contains(part.getName())));
        }
      }
    }
    return types;
  }

  /** Reads the class file, because reflection does not see this annotation. */
  private static boolean isMarkedInternal(Class<?> type) {
    return new ClassFileImporter().importClass(type).isAnnotatedWith(InternalApi.class);
  }

  /**
   * Returns the constants of an enum, the cases of a sealed type or the components of a record. All
   * internal cases count as one.
   */
  private static List<String> parts(Class<?> type, Predicate<Class<?>> isInternal) {
    if (type.isEnum()) {
      return Arrays.stream(type.getFields())
          .filter(Field::isEnumConstant)
          .map(Field::getName)
          .sorted()
          .toList();
    }
    if (type.isSealed()) {
      return Arrays.stream(type.getPermittedSubclasses())
          .map(part -> isInternal.test(part) ? INTERNAL_CASES : part.getName())
          .distinct()
          .sorted()
          .toList();
    }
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

  /**
   * Returns a class loader that looks for a class first in the release's jars, and then in the
   * current build.
   */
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
