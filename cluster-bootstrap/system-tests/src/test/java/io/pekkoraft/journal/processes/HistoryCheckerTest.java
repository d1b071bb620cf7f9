package io.pekkoraft.journal.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.journal.processes.HistoryChecker.Seen;
import org.junit.jupiter.api.Test;

class HistoryCheckerTest {
  private static final String ID = "keeping-0";
  private static final Seen FIRST = new Seen(ID, 1, "first", 10);
  private static final Seen SECOND = new Seen(ID, 2, "second", 20);

  private final HistoryChecker checker = new HistoryChecker();

  @Test
  void two_different_events_with_the_same_sequence_number_are_reported_as_a_fork() {
    checker.stored(FIRST);
    checker.stored(new Seen(ID, 1, "other", 30));
    assertViolation("has forked");
  }

  @Test
  void a_recovery_may_miss_only_events_that_were_confirmed_after_its_start() {
    checker.stored(SECOND);
    checker.recovered("a", new Seen(ID, 1, "first", 30), 19);
    checker.recovered("b", new Seen(ID, 1, "first", 30), 21);
    assertViolation("is lost: node b");
  }

  @Test
  void a_replay_with_a_gap_is_a_violation() {
    checker.recovered("a", new Seen(ID, 2, Chain.BROKEN, 30), 25);
    assertViolation("do not follow each other");
  }

  @Test
  void an_event_that_one_query_delivers_twice_is_a_violation() {
    checker.delivered("a", FIRST);
    checker.delivered("b", FIRST);
    checker.delivered("b", FIRST);
    assertViolation("Query b has repeated");
  }

  @Test
  void a_query_may_skip_events_only_if_their_entity_deletes_old_events() {
    checker.delivered("a", new Seen("deleting-1", 2, "second", 20));
    checker.delivered("b", SECOND);
    assertViolation("Query b has skipped");
  }

  @Test
  void a_query_or_recovery_is_complete_only_when_it_has_seen_the_last_event() {
    checker.delivered("a", FIRST);
    checker.recovered("a", FIRST, 5);
    assertThat(checker.hasDeliveredAll("a")).isTrue();
    assertThat(checker.hasRecoveredAll("a")).isTrue();
    checker.stored(SECOND);
    assertThat(checker.hasDeliveredAll("a")).isFalse();
    assertThat(checker.hasRecoveredAll("a")).isFalse();
  }

  private void assertViolation(String text) {
    assertThat(checker.violations()).singleElement().asString().contains(text);
  }
}
