package io.pekkoraft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.testing.Program;
import io.pekkoraft.testing.RunningProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the class data sharing (CDS) archive of {@code examples/carts}. It runs the steps of the
 * Dockerfile in a directory, without a container.
 */
@EnabledIfSystemProperty(named = "raft.applications", matches = ".+")
@Tag("extended")
@Tag("applications")
class CartsClassArchiveIT {

  @Test
  void a_node_started_from_the_image_loads_its_classes_from_the_archive(@TempDir Path app)
      throws IOException {
    assertThat(Files.readString(CartsSample.file("Dockerfile")))
        .contains("RUN archive-classes /app", "CLASSPATH=\"/app/carts-1.jar:/app/*\"");
    assertThat(Files.readString(CartsSample.file("kubernetes.yaml")))
        .contains("-XX:SharedArchiveFile=/app/classes.jsa");
    String management = "-Dpekko.management.http.port=" + FreePorts.take();
    CartsImage image = CartsImage.build(app);

    try (RunningProgram node =
        Program.ofJdk("java")
            .with("-Xlog:class+load:loaded", "-Dconfig.resource=dev.conf", "-Dcarts.http.port=0")
            .with("-XX:SharedArchiveFile=classes.jsa", management, "carts.Main")
            .variable("CLASSPATH", image.classPath(List.of()))
            .in(app)
            .start()) {
      node.awaitOutput("Serving carts");
      assertThat(Files.readAllLines(app.resolve("loaded")))
          .filteredOn(line -> line.contains(" org.apache.pekko.actor.ActorSystem source"))
          .singleElement()
          .asString()
          .endsWith("shared objects file");
    }
  }
}
