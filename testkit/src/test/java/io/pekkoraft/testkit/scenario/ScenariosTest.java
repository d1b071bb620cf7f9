package io.pekkoraft.testkit.scenario;

import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.TestFactory;

/** Runs all scenario files. {@code -Draft.scenarios=write} regenerates their traces. */
class ScenariosTest {
  // docs: begin scenarios
  static final Path FOLDER = Path.of("src/test/resources/scenarios");

  @TestFactory
  Stream<DynamicNode> scenarios() {
    return ScenarioTests.in(FOLDER);
  }
  // docs: end
}
