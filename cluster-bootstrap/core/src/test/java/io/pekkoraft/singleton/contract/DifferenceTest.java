package io.pekkoraft.singleton.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testing.Page;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DifferenceTest {
  @Test
  void the_manual_lists_exactly_the_differences_that_the_contract_tests_expect()
      throws IOException {
    String table = Page.of("docs/singleton.md").find("\\| Situation .*(?:\\n\\|.*)+").get(0);

    assertThat(table.lines().skip(2).map(row -> row.split("\\|", -1)[1].strip()))
        .containsExactlyElementsOf(
            Stream.of(Difference.values()).map(Difference::situation).toList());
  }
}
