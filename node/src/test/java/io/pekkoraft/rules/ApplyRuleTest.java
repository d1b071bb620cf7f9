package io.pekkoraft.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.layout.SkippedEntry;
import io.pekkoraft.log.LogEntry;
import java.util.List;
import org.junit.jupiter.api.Test;

class ApplyRuleTest {
  private static LogEntry skip(long index, long skippedIndex) {
    byte[] payload = new SkippedEntry(skippedIndex, 7).toPayload();
    return LogEntry.following(7, index, 1, LogEntry.Kind.SKIP, payload);
  }

  @Test
  void a_command_is_not_applied_while_the_entry_that_skips_it_is_uncommitted() {
    List<LogEntry> skips = List.of(skip(5, 3));
    assertThat(ApplyRule.decide(skips, 0, 4, 1, 1).through()).isEqualTo(2);
    assertThat(ApplyRule.decide(skips, 0, 5, 1, 1)).isEqualTo(new ApplyRule.Verdict(false, 5, 0));
  }

  @Test
  void a_skipped_command_waits_while_its_skip_entry_lies_behind_another_waiting_command() {
    List<LogEntry> skips = List.of(skip(4, 2), skip(5, 3));
    assertThat(ApplyRule.decide(skips, 0, 4, 0, 0).through()).isEqualTo(1);
  }
}
