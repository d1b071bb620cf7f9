package io.pekkoraft.server;

import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.cluster.config.ProductVersion;
import java.util.List;

/** The libraries that the server needs, and that an application with embedded groups may lack. */
final class RequiredLibraries {
  private record Library(String artifact, String className) {}

  private static final List<Library> ALL =
      List.of(
          new Library("org.apache.pekko:pekko-http_2.13", "org.apache.pekko.http.javadsl.Http"),
          new Library("io.micrometer:micrometer-core", "io.micrometer.core.instrument.Gauge"),
          new Library(
              "io.micrometer:micrometer-registry-prometheus",
              "io.micrometer.prometheusmetrics.PrometheusConfig"),
          new Library(
              "com.fasterxml.jackson.core:jackson-core", "com.fasterxml.jackson.core.JsonFactory"));

  private RequiredLibraries() {}

  /**
   * @throws OperatorException naming every library that is missing
   */
  static void check() {
    List<String> missing =
        ALL.stream().filter(RequiredLibraries::isMissing).map(Library::artifact).toList();
    if (!missing.isEmpty()) {
      throw OperatorException.configuration(
          "the server needs libraries that are not on the class path: "
              + String.join(", ", missing)
              + ". Add the dependency io.pekkoraft:pekko-raft-server:"
              + ProductVersion.get()
              + ", which brings all of them.");
    }
  }

  private static boolean isMissing(Library library) {
    try {
      Class.forName(library.className(), false, RequiredLibraries.class.getClassLoader());
      return false;
    } catch (ClassNotFoundException | NoClassDefFoundError missing) {
      return true;
    }
  }
}
