package io.pekkoraft.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** Builds a released commit from the Git history, against the libraries of the present build. */
final class ReleaseBuild {
  private static final Path PROJECT = Path.of("..").toAbsolutePath().normalize();
  private static final List<String> MODULES = List.of("persistence", "node", "cluster-bootstrap");

  private ReleaseBuild() {}

  /**
   * @param directory gets the sources and classes
   * @return a class path with the release, its libraries and the test classes of this module
   */
  static String build(String commit, Path directory) throws IOException, InterruptedException {
    export(commit, directory);
    Path classes = directory.resolve("classes");
    String libraries = libraries();
    List<String> arguments =
        new ArrayList<>(List.of("-nowarn", "-proc:none", "-parameters", "-encoding", "UTF-8"));
    arguments.addAll(List.of("-cp", libraries, "-d", classes.toString()));
    List<String> path = new ArrayList<>(List.of(classes.toString()));
    for (String module : MODULES) {
      Path main = directory.resolve(module).resolve("src/main");
      try (Stream<Path> files = Files.walk(main.resolve("java"))) {
        files.map(Path::toString).filter(name -> name.endsWith(".java")).forEach(arguments::add);
      }
      path.add(main.resolve("resources").toString());
    }
    ByteArrayOutputStream said = new ByteArrayOutputStream();
    int result =
        ToolProvider.getSystemJavaCompiler()
            .run(null, said, said, arguments.toArray(String[]::new));
    assertThat(result).as("compiling %s: %s", commit, said.toString(UTF_8)).isZero();
    path.add(Path.of("target", "test-classes").toAbsolutePath().toString());
    path.add(libraries);
    return String.join(File.pathSeparator, path);
  }

  private static void export(String commit, Path directory)
      throws IOException, InterruptedException {
    Path archive = Files.createDirectories(directory).resolve("sources.zip");
    List<String> command =
        new ArrayList<>(List.of("git", "archive", "--output", archive.toString(), commit));
    MODULES.forEach(module -> command.add(module + "/src/main"));
    Process git =
        new ProcessBuilder(command).directory(PROJECT.toFile()).redirectErrorStream(true).start();
    String said = new String(git.getInputStream().readAllBytes(), UTF_8);
    assertThat(git.waitFor())
        .as(
            "%s has to be in the Git history; try git fetch --unshallow. Git said: %s",
            commit, said)
        .isZero();
    try (FileSystem zip = FileSystems.newFileSystem(archive);
        Stream<Path> files = Files.walk(zip.getPath("/"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Path copy = directory.resolve(file.toString().substring(1));
        Files.createDirectories(Objects.requireNonNull(copy.getParent()));
        Files.copy(file, copy);
      }
    }
  }

  /** The class path of this test without the modules of the project. */
  private static String libraries() {
    return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
        .filter(
            entry -> entry.endsWith(".jar") && !new File(entry).getName().startsWith("pekko-raft-"))
        .collect(Collectors.joining(File.pathSeparator));
  }
}
