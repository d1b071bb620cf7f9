package io.pekkoraft.cli;

import static java.util.stream.Collectors.joining;

import io.pekkoraft.cluster.FreePorts;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The directory {@code /app} of the Docker image of {@code examples/carts}. It holds the jars and
 * their class data sharing archive.
 */
record CartsImage(Path app) {

  /** Runs the steps of the Dockerfile in an existing directory, without a container. */
  static CartsImage build(Path app) {
    CartsSample.shell(
            "cp target/dependency/* target/carts-1.jar \"$APP\" && bash archive-classes \"$APP\""
                + " -Dpekko.management.http.port="
                + FreePorts.take())
        .in(CartsSample.file(""))
        .variable("APP", app)
        .variable("HTTP_PORT", FreePorts.take())
        .output();
    return new CartsImage(app);
  }

  String classPath(List<String> furtherJars) {
    return Stream.concat(Stream.of(app + "/carts-1.jar", app + "/*"), furtherJars.stream())
        .collect(joining(":"));
  }
}
