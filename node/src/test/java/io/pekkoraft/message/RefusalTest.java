package io.pekkoraft.message;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import org.junit.jupiter.api.Test;

class RefusalTest {
  @Test
  void the_end_of_a_session_is_recognized_in_the_words_of_every_release() {
    Outcome released =
        new Outcome.Rejected(
            "session 7 is over: it was closed, or not used for its time to live; open another");

    assertThat(Refusal.of(released)).isEqualTo(Refusal.SESSION_ENDED);
  }

  @Test
  void each_cause_survives_as_an_outcome() {
    assertThat(Refusal.of(Refusal.sessionEnded("it is over"))).isEqualTo(Refusal.SESSION_ENDED);
    assertThat(Refusal.of(Refusal.otherEpoch(-1))).isEqualTo(Refusal.OTHER_EPOCH);
    assertThat(Refusal.of(Refusal.MEMBER_IS_STOPPING)).isEqualTo(Refusal.MEMBER_STOPPED);
    assertThat(Refusal.of(Refusal.MEMBER_HAS_STOPPED)).isEqualTo(Refusal.MEMBER_STOPPED);
    assertThat(Refusal.of(Refusal.HANDLE_CLOSED)).isEqualTo(Refusal.CLOSED);
    assertThat(Refusal.of(Refusal.CLIENT_CLOSED)).isEqualTo(Refusal.CLOSED);
    assertThat(Refusal.of(Refusal.CLIENT_ENDED)).isEqualTo(Refusal.CLOSED);
    assertThat(Refusal.of(Refusal.CLIENT_OF_SESSION_CLOSED)).isEqualTo(Refusal.CLOSED);
  }

  @Test
  void any_other_rejection_is_the_fault_of_the_request() {
    assertThat(Refusal.of(new Outcome.Rejected("entry 7 is skipped on all members")))
        .isEqualTo(Refusal.INVALID);
  }

  @Test
  void a_command_that_may_be_done_has_no_other_cause_whatever_its_reason_quotes() {
    String quoted = ((Outcome.Rejected) Refusal.SESSION_CLOSED).reason();

    assertThat(Refusal.of(new Outcome.Indeterminate("lost; asked again: " + quoted)))
        .isEqualTo(Refusal.UNANSWERED);
  }
}
