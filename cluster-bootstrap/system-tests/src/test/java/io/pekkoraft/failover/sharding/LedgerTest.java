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
  void an_event_may_be_stored_without_a_confirmation_but_not_the_reverse() {
    ledger.confirmed("a", FIRST);
    assertThat(violations(FIRST, SECOND)).isEmpty();
    assertThat(violations()).singleElement().asString().endsWith("is not in the journal");
  }

  @Test
  void two_instances_that_confirm_one_sequence_number_are_found() {
    ledger.confirmed("a", FIRST);
    ledger.confirmed("b", new Event("x", 1, "other"));
    assertThat(violations(FIRST)).singleElement().asString().contains("other");
  }

  @Test
  void an_event_that_is_stored_twice_is_found() {
    assertThat(violations(FIRST, new Event("x", 2, "p")))
        .singleElement()
        .asString()
        .endsWith("repeats an earlier event");
  }

  @Test
  void a_gap_and_a_wrong_order_are_found() {
    assertThat(violations(SECOND)).singleElement().asString().endsWith("is out of order");
    assertThat(violations(SECOND, FIRST)).hasSize(2);
  }
}
