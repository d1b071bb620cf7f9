package io.pekkoraft.testkit.junit;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FailureReportTest {
  @Test
  void a_long_message_keeps_its_beginning_and_its_remedy() {
    assertThat(FailureReport.shortened("no handler for " + "x".repeat(5_000) + ": add one"))
        .hasSizeLessThan(1_000)
        .startsWith("no handler for x")
        .endsWith("x: add one");
  }
}
