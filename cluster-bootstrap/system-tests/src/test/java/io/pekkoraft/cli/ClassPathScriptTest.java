package io.pekkoraft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testing.Checkout;
import io.pekkoraft.testing.Program;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests {@code bin/class-path} with a fake {@code mvn}, which creates the jars listed in the POM.
 */
class ClassPathScriptTest {
  private static final String MAVEN =
      """
      #!/bin/sh
      mkdir -p cluster-bootstrap/target/lib
      for jar in $(cat pom.xml); do touch "cluster-bootstrap/target/lib/$jar"; done
      """;

  @TempDir Path checkout;

  @BeforeEach
  void build() throws IOException {
    Path bin = Files.createDirectory(checkout.resolve("bin"));
    Files.copy(Checkout.file("bin/class-path"), bin.resolve("class-path"));
    assertThat(Files.writeString(bin.resolve("mvn"), MAVEN).toFile().setExecutable(true)).isTrue();
    Files.writeString(checkout.resolve("pom.xml"), "pekko-raft-node-1.jar jackson-1.jar");
    assertThat(jars()).containsExactly("jackson-1.jar", "pekko-raft-node-1.jar");
  }

  @Test
  void a_failed_build_with_tests_leaves_the_earlier_build_usable() throws IOException {
    Files.writeString(checkout.resolve("bin/mvn"), "#!/bin/sh\necho ERROR\nexit 1\n");

    assertThat(script().with("--tests").run().output()).contains("the build failed");

    assertThat(jars()).containsExactly("jackson-1.jar", "pekko-raft-node-1.jar");
  }

  @Test
  void an_update_of_the_checkout_leaves_no_old_jar_on_the_class_path() throws IOException {
    Path lastBuild = checkout.resolve("cluster-bootstrap/target/lib/.built");
    Files.setLastModifiedTime(lastBuild, FileTime.fromMillis(0));
    Files.writeString(checkout.resolve("pom.xml"), "pekko-raft-node-2.jar jackson-2.jar");

    assertThat(jars()).containsExactly("jackson-2.jar", "pekko-raft-node-2.jar");
  }

  private Program script() {
    Path bin = checkout.resolve("bin");
    return Program.of("bash", bin.resolve("class-path"))
        .variable("PATH", bin + File.pathSeparator + System.getenv("PATH"));
  }

  private List<String> jars() throws IOException {
    List<String> lines = script().output().lines().toList();
    String classPath = lines.get(lines.size() - 1);
    try (Stream<Path> files = Files.list(Path.of(classPath.replace("/*", "")))) {
      return files
          .filter(Files::exists)
          .map(file -> file.toFile().getName())
          .filter(name -> name.endsWith(".jar"))
          .sorted()
          .toList();
    }
  }
}
