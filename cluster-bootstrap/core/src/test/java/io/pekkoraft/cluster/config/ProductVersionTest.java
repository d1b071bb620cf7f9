package io.pekkoraft.cluster.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testing.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;

class ProductVersionTest {
  @Test
  void the_version_matches_the_pom() throws IOException {
    assertThat(Files.readAllLines(Checkout.file("pom.xml")))
        .filteredOn(line -> line.startsWith("  <version>"))
        .as("change ProductVersion together with the POMs")
        .containsExactly("  <version>" + ProductVersion.get() + "</version>");
  }
}
