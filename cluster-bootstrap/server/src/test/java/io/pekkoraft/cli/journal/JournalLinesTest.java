package io.pekkoraft.cli.journal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class JournalLinesTest {
  @Test
  void an_empty_list_of_projections_suggests_raft_journal_end() {
    assertThat(JournalLines.projections(List.of()))
        .singleElement()
        .asString()
        .contains("raft journal end");
  }
}
