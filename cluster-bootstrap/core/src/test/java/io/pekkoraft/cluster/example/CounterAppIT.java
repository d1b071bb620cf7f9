package io.pekkoraft.cluster.example;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testing.Page;
import io.pekkoraft.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the README's program in a JVM of its own. */
@Tag("slow")
class CounterAppIT {
  @Test
  void the_counter_runs_with_the_configuration_that_the_readme_shows(@TempDir Path directory)
      throws IOException {
    String shown = Page.of("README.md").find("application\\.conf`: `(.*?)`").get(0);
    Path file = Files.writeString(directory.resolve("application.conf"), shown);

    Program app =
        Program.java(CounterApp.class, "-XX:TieredStopAtLevel=1", "-Dconfig.file=" + file);

    assertThat(app.in(directory).output().lines()).contains("count: 1");
    assertThat(directory.resolve("target/pekko-raft")).isNotEmptyDirectory();
  }
}
