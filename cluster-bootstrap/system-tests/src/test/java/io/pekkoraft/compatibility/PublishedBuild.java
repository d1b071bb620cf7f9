package io.pekkoraft.compatibility;

import io.pekkoraft.testing.Checkout;
import io.pekkoraft.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/**
 * The artifacts of this checkout in a Maven repository of their own, against which other projects
 * are built. Libraries come from the local repository of the running build if it has them.
 */
final class PublishedBuild {
  private static final Duration PATIENCE = Duration.ofMinutes(20);

  /** The running build's local repository, without the snapshots that earlier builds installed. */
  private static final String REPOSITORY =
      """
      <id>build</id>
      <url>%s</url>
      <releases><checksumPolicy>ignore</checksumPolicy></releases>
      <snapshots><enabled>false</enabled></snapshots>
      """;

  private static final String SETTINGS =
      """
      <settings>
        <localRepository>%s</localRepository>
        <profiles>
          <profile>
            <id>build</id>
            <repositories><repository>%s</repository></repositories>
            <pluginRepositories><pluginRepository>%<s</pluginRepository></pluginRepositories>
          </profile>
        </profiles>
        <activeProfiles><activeProfile>build</activeProfile></activeProfiles>
      </settings>
      """;

  private final Path directory;

  PublishedBuild(Path directory) {
    this.directory = directory;
  }

  /** Builds a copy of the checkout, because the running build is using the jars in this one. */
  void publish() throws IOException {
    Path libraries = Path.of(System.getProperty("localRepository"));
    Files.writeString(
        directory.resolve("settings.xml"),
        SETTINGS.formatted(repository(), REPOSITORY.formatted(libraries.toUri())));
    Path copy = directory.resolve("checkout");
    Program files = Program.of("git", "ls-files", "--cached", "--others", "--exclude-standard");
    for (String name : files.in(Checkout.ROOT).output().lines().toList()) {
      if (Files.isRegularFile(Checkout.file(name))) {
        Files.createDirectories(Objects.requireNonNull(copy.resolve(name).getParent()));
        Files.copy(Checkout.file(name), copy.resolve(name), StandardCopyOption.COPY_ATTRIBUTES);
      }
    }
    maven(copy, List.of("-Dmaven.test.skip", "-DskipArchive", "install"));
  }

  Path repository() {
    return directory.resolve("repository");
  }

  /** Runs Maven in a project, fails unless it succeeds, and returns its output. */
  String maven(Path project, List<String> arguments) {
    return Program.of("mvn", "-B", "-ntp", "-s", directory.resolve("settings.xml"))
        .with(arguments)
        .in(project)
        .withoutVariables(List.of("MAVEN_ARGS", "MAVEN_BASEDIR", "MAVEN_PROJECTBASEDIR"))
        .variable("JAVA_HOME", System.getProperty("java.home"))
        .variable("MAVEN_OPTS", "-XX:TieredStopAtLevel=1")
        .output(PATIENCE);
  }
}
