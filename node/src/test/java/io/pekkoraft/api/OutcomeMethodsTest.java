package io.pekkoraft.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.pekkoraft.log.NodeId;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class OutcomeMethodsTest {
  private static final Outcome UNKNOWN = new Outcome.Indeterminate("no answer");
  private static final List<Outcome> NOT_DONE =
      List.of(
          new Outcome.NotLeader(null),
          new Outcome.NoLeader("none"),
          new Outcome.Overloaded(Duration.ZERO),
          new Outcome.Rejected("no"),
          new Outcome.TooLarge(1),
          new Outcome.MemberFailed("disk"),
          new Outcome.TimedOut(Duration.ZERO));

  @Test
  void an_answer_is_mapped_and_keeps_its_index() {
    Outcome committed = new Outcome.Committed(7, new byte[3]);
    ReadOutcome read = new ReadOutcome.Answered(7, new byte[3]);
    TypedOutcome<Integer> length = committed.map(bytes -> bytes.length);

    assertThat(List.of(committed.isAnswered(), read.isAnswered(), length.isAnswered()))
        .containsOnly(true);
    assertThat(length.mayBeDone()).isTrue();
    assertThat(read.map(bytes -> bytes.length)).isEqualTo(length);
    assertThat(length.map(number -> "n" + number)).isEqualTo(new TypedOutcome.Answered<>(7, "n3"));
  }

  @Test
  void an_outcome_without_an_answer_keeps_its_reason() {
    for (Outcome why : NOT_DONE) {
      TypedOutcome<String> mapped = why.map(bytes -> bytes.length).map(String::valueOf);
      ReadOutcome read = new ReadOutcome.Refused(why);

      assertThat(mapped).isEqualTo(new TypedOutcome.Unanswered<>(why));
      assertThat(read.map(bytes -> "")).isEqualTo(mapped);
      assertThat(List.of(why.isAnswered(), read.isAnswered(), mapped.isAnswered()))
          .containsOnly(false);
      assertThat(mapped.mayBeDone()).isFalse();
    }
  }

  @Test
  void an_indeterminate_command_may_be_done_but_is_not_answered() {
    TypedOutcome<Integer> mapped = UNKNOWN.map(bytes -> bytes.length);

    assertThat(mapped.mayBeDone()).isTrue();
    assertThat(mapped.isAnswered()).isFalse();
  }

  @Test
  void a_membership_change_or_transfer_may_be_done_unless_it_was_refused() {
    MembershipOutcome refused =
        new MembershipOutcome.Refused(MembershipOutcome.Refusal.IMPOSSIBLE, "");
    MembershipOutcome unknown = new MembershipOutcome.Unknown("");

    assertThat(List.of(refused.isDone(), refused.mayBeDone(), unknown.isDone()))
        .containsOnly(false);
    assertThat(unknown.mayBeDone()).isTrue();
    assertThat(new TransferOutcome.Transferred(new NodeId("b"), 2).mayBeDone()).isTrue();
    assertThat(new TransferOutcome.Aborted("").mayBeDone()).isTrue();
    assertThat(new TransferOutcome.Refused("").mayBeDone()).isFalse();
    assertThat(new TransferOutcome.NotLeader(null).mayBeDone()).isFalse();
  }

  @Test
  void the_words_of_a_reason_do_not_decide_the_cause() {
    assertThat(new Outcome.Rejected("the file is locked; open another").cause())
        .isEqualTo(Outcome.Cause.INVALID);
    assertThat(new Outcome.NoLeader("this member has stopped").cause())
        .isEqualTo(Outcome.Cause.NO_LEADER);
  }

  @Test
  void an_outcome_refuses_a_cause_of_another_kind() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new Outcome.Rejected("no", Outcome.Cause.UNANSWERED));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new Outcome.NoLeader("none", Outcome.Cause.NONE));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new Outcome.Overloaded(Duration.ZERO, Outcome.Cause.CLOSED));
  }
}
