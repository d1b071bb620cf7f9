package io.pekkoraft.testkit.safety;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.testkit.safety.AcknowledgementSafety.AppendId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AcknowledgementSafetyTest {
  private static final NodeId LEADER = NodeId.of("a");

  private final List<String> reports = new ArrayList<>();
  private final AcknowledgementSafety<String> safety =
      new AcknowledgementSafety<>((member, invariant, what) -> reports.add(what));

  /**
   * Tells the {@link AcknowledgementSafety} check about one more append than it can remember, so
   * that it forgets the oldest one. Each append has one entry, in term 2.
   */
  @BeforeEach
  void offer() {
    for (int index = 0; index <= AcknowledgementSafety.REMEMBERED; index++) {
      safety.offered("b", LEADER, new AppendId(2, 0, index), index + 1);
    }
  }

  @Test
  void the_check_forgets_only_the_oldest_append_when_it_exceeds_its_capacity() {
    safety.accepted("b", new AppendId(2, 0, 0), 9);
    safety.accepted("b", new AppendId(2, 0, 1), 9);
    assertThat(reports).containsExactly("acknowledges entry 9 of an append that ends with 2");
  }

  @Test
  void a_reply_is_allowed_for_a_forgotten_append_but_not_for_one_that_was_never_sent() {
    safety.requireOffered("b", LEADER, new AppendId(2, 0, 0));
    assertThat(reports).isEmpty();
    safety.requireOffered("b", LEADER, new AppendId(3, 0, 0));
    assertThat(reports).hasSize(1);
  }

  @Test
  void a_reply_to_an_unsent_append_is_detected_even_if_appends_of_the_same_term_were_forgotten() {
    safety.requireOffered("b", LEADER, new AppendId(2, 1, 0));
    assertThat(reports).hasSize(1);
  }
}
