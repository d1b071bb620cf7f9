package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testkit.quality.TestSources;
import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks the references from {@link FaultModel} to other tests. */
class FaultModelTest {
  private static final Pattern TEST = Pattern.compile("[A-Z]\\w+(?:Test|IT)\\b");

  @Test
  void every_named_test_exists() throws IOException {
    Set<String> named = new TreeSet<>();
    for (FaultModel.Row row : FaultModel.ROWS) {
      Matcher tests = TEST.matcher(row.elsewhere());
      while (tests.find()) {
        named.add(tests.group());
      }
    }
    assertThat(named).isNotEmpty();
    assertThat(TestSources.names()).containsAll(named);
  }

  @Test
  void each_fault_has_either_simulation_counters_or_a_note_about_other_tests() {
    assertThat(FaultModel.ROWS)
        .allMatch(row -> row.counters().isEmpty() != row.elsewhere().isEmpty());
  }
}
