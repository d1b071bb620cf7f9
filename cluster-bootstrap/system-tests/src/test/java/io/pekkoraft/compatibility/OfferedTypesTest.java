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
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.jar.JarFile;
import org.apache.pekko.annotation.InternalApi;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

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

  /**
   * Records that gained components in 0.3.0. Their old constructors and accessors still work, but
   * old record patterns no longer compile, and that cannot be fixed.
   */
  private static final List<String> RECORDS_GROWN_IN_0_3_0 =
      List.of(
          "api.Effect",
          "message.NodeCommand$Applied",
          "message.PeerMessage$Heartbeat",
          "rules.AutopilotSettings",
          "structures.RaftMap$Entries");

  /** Sealed protocol message types that gained cases in 0.3.0. */
  private static final List<String> MESSAGES_GROWN_IN_0_3_0 =
      List.of("message.NodeCommand", "message.NodeCommand$Timeout", "message.PeerMessage");

  /** All types of 0.1.0 that had changed by 0.3.0. */
  private static final List<String> CHANGED_SINCE_0_1_0 =
      List.of(
          "api.RaftStatus",
          "coordination.Ping",
          "log.Configuration",
          "log.HardState",
          "log.LogEntry$Kind",
          "log.Member",
          "message.Header",
          "message.NodeCommand",
          "message.NodeCommand$Timeout",
          "message.PeerMessage",
          "message.PeerMessage$AppendEntries",
          "message.PeerMessage$AppendReply",
          "message.PeerMessage$ForwardProposal",
          "message.PeerMessage$ForwardReply",
          "message.PeerMessage$Heartbeat",
          "message.PeerMessage$HeartbeatReply",
          "message.PeerMessage$TimeoutNow",
          "role.NodeSettings",
          "testkit.Asked",
          "testkit.Counters$Kind");

  /**
   * Returns the incompatible changes made up to 0.3.0. Do not extend the lists above: put new
   * values and cases into a new type.
   */
  private static List<String> knownBreaks(Release release) {
    List<String> names = new ArrayList<>();
    if (release == Release.V0_1_0) {
      names.addAll(CHANGED_SINCE_0_1_0);
    } else if (release == Release.V0_2_0) {
      names.addAll(RECORDS_GROWN_IN_0_3_0);
      names.addAll(MESSAGES_GROWN_IN_0_3_0);
    }
    return names.stream().map(name -> "io.pekkoraft." + name).toList();
  }

  @ParameterizedTest
  @EnumSource
  void released_records_sealed_types_and_enums_are_unchanged(Release release) throws Exception {
    Map<String, List<String>> released = partsByType(release);
    assertThat(released).containsKey("io.pekkoraft.api.Outcome").hasSizeGreaterThan(50);
    Map<String, String> changed = new TreeMap<>();
    for (Map.Entry<String, List<String>> type : released.entrySet()) {
      Class<?> present = Class.forName(type.getKey(), false, getClass().getClassLoader());
      List<String> before = type.getValue();
      boolean mayGrow = before.contains(INTERNAL_CASES);
      List<String> now =
          parts(
              present,
              part -> mayGrow && !before.contains(part.getName()) && isMarkedInternal(part));
      if (!now.equals(before)) {
        changed.put(type.getKey(), "was " + before + ", is " + now);
      }
    }
    assertThat(changed.keySet())
        .as("the types that have changed since %s: %s", release, changed)
        .isEqualTo(new TreeSet<>(knownBreaks(release)));
  }

  @Test
  void each_type_with_a_known_incompatible_change_is_still_checked_against_release_0_3_0()
      throws Exception {
    Set<String> fixed = partsByType(Release.V0_3_0).keySet();
    for (Release release : Release.values()) {
      assertThat(knownBreaks(release)).isSubsetOf(fixed);
    }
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
