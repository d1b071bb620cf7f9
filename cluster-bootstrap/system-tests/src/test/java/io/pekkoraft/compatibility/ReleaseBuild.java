package io.pekkoraft.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.Release;
import io.pekkoraft.testing.Checkout;
import io.pekkoraft.testing.Program;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** Builds a released commit from the Git history, against the libraries of the present build. */
final class ReleaseBuild {
  /** The modules of a node. Some of them are nested in cluster-bootstrap. */
  private static final String SOURCES = "(persistence|node|cluster-bootstrap(/[-\\w]+)?)/src/main";

  private ReleaseBuild() {}

  /**
   * @param directory the output directory for sources and classes
   * @return a class path with the release, its libraries and the present test classes
   */
  static String build(Release release, Path directory) throws IOException {
    List<String> sources = directories(release, SOURCES, "java/.*");
    export(release, sources, directory);
    Path classes = directory.resolve("classes");
    String libraries = libraries();
    List<String> arguments =
        new ArrayList<>(List.of("-nowarn", "-proc:none", "-parameters", "-encoding", "UTF-8"));
    arguments.addAll(
        List.of("-cp", libraries + File.pathSeparator + discovery(), "-d", classes.toString()));
    List<String> path = new ArrayList<>(List.of(classes.toString()));
    for (String source : sources) {
      Path main = directory.resolve(source);
      try (Stream<Path> files = Files.walk(main.resolve("java"))) {
        files.map(Path::toString).filter(name -> name.endsWith(".java")).forEach(arguments::add);
      }
      path.add(main.resolve("resources").toString());
    }
    ByteArrayOutputStream said = new ByteArrayOutputStream();
    int result =
        ToolProvider.getSystemJavaCompiler()
            .run(null, said, said, arguments.toArray(String[]::new));
    assertThat(result).as("compiling %s: %s", release, said.toString(UTF_8)).isZero();
    present()
        .filter(entry -> entry.endsWith("test-classes") || entry.endsWith("-tests.jar"))
        .forEach(path::add);
    path.add(libraries);
    return String.join(File.pathSeparator, path);
  }

  /** Copies the release's files below the given paths into the directory. */
  static void export(Release release, List<String> paths, Path directory) throws IOException {
    Path archive = Files.createDirectories(directory).resolve("sources.zip");
    output(
        release, Program.of("git", "archive", "--output", archive, release.commit()).with(paths));
    try (FileSystem zip = FileSystems.newFileSystem(archive);
        Stream<Path> files = Files.walk(zip.getPath("/"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Path copy = directory.resolve(file.toString().substring(1));
        Files.createDirectories(Objects.requireNonNull(copy.getParent()));
        Files.copy(file, copy);
      }
    }
  }

  /**
   * Returns the release's directories that match one pattern and have a file matching the other.
   */
  static List<String> directories(Release release, String directory, String file) {
    String files =
        output(release, Program.of("git", "ls-tree", "-r", "--name-only", release.commit()));
    return Pattern.compile("(?m)^(" + directory + ")/" + file + "$")
        .matcher(files)
        .results()
        .map(found -> found.group(1))
        .distinct()
        .toList();
  }

  private static String output(Release release, Program command) {
    Program.Ended git = command.in(Checkout.ROOT).run();
    assertThat(git.exitCode())
        .as(
            "%s has to be in the Git history; try git fetch --unshallow. Git said: %s",
            release.commit(), git.output())
        .isZero();
    return git.output();
  }

  /**
   * Only the compiler needs Pekko Discovery. It is not on this class path, but the build of the
   * core has fetched it.
   */
  private static Path discovery() throws IOException {
    Path versions =
        Path.of(System.getProperty("localRepository"), "org/apache/pekko/pekko-discovery_2.13");
    try (Stream<Path> files = Files.walk(versions)) {
      return files
          .filter(file -> file.toString().matches(".*\\d\\.jar"))
          .max(Comparator.naturalOrder())
          .orElseThrow();
    }
  }

  private static Stream<String> present() {
    return Stream.of(Program.CLASS_PATH.split(File.pathSeparator, -1));
  }

  /** The class path of this test without the modules of the project. */
  private static String libraries() {
    return present()
        .filter(
            entry -> entry.endsWith(".jar") && !new File(entry).getName().startsWith("pekko-raft-"))
        .collect(Collectors.joining(File.pathSeparator));
  }
}
