package io.pekkoraft.cli.journal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class JournalLinesTest {
  @Test
  void the_output_for_no_projections_suggests_the_command_raft_journal_end() {
    assertThat(JournalLines.projections(List.of()))
        .singleElement()
        .asString()
        .contains("raft journal end");
  }
}
