package io.pekkoraft.failover.sharding;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.failover.sharding.Ledger.Event;
import java.util.List;
import org.junit.jupiter.api.Test;

class LedgerTest {
  private static final Event FIRST = new Event("x", 1, "p");
  private static final Event SECOND = new Event("x", 2, "q");

  private final Ledger ledger = new Ledger();

  private List<String> violations(Event... journal) {
    return ledger.violations(ledger.size(), List.of(journal));
  }

  @Test
  void a_stored_event_may_be_unconfirmed_but_a_confirmed_event_must_be_stored() {
    ledger.confirmed("a", FIRST);
    assertThat(violations(FIRST, SECOND)).isEmpty();
    assertThat(violations()).singleElement().asString().endsWith("is not in the journal");
  }

  @Test
  void it_is_a_violation_if_two_instances_confirm_the_same_sequence_number() {
    ledger.confirmed("a", FIRST);
    ledger.confirmed("b", new Event("x", 1, "other"));
    assertThat(violations(FIRST)).singleElement().asString().contains("other");
  }

  @Test
  void an_event_that_is_stored_twice_is_a_violation() {
    assertThat(violations(FIRST, new Event("x", 2, "p")))
        .singleElement()
        .asString()
        .endsWith("repeats an earlier event");
  }

  @Test
  void missing_or_misordered_sequence_numbers_are_violations() {
    assertThat(violations(SECOND)).singleElement().asString().endsWith("is out of order");
    assertThat(violations(SECOND, FIRST)).hasSize(2);
  }
}
