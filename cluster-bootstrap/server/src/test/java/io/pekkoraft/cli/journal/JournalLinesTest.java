package io.pekkoraft.cli.journal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class JournalLinesTest {
  @Test
  void an_empty_list_explains_how_to_monitor_projections_with_offsets_in_a_database() {
    assertThat(JournalLines.projections(List.of()))
        .singleElement()
        .asString()
        .contains("raft journal end");
  }
}
