package io.pekkoraft.testkit.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class OutcomesTest {
  private static final List<Outcome> ONE_OF_EACH =
      List.of(
          new Outcome.Committed(1, new byte[0]),
          new Outcome.NotLeader(null),
          new Outcome.NoLeader("none"),
          new Outcome.Overloaded(Duration.ofMillis(1)),
          new Outcome.Indeterminate("lost"),
          new Outcome.Rejected("wrong hash"),
          new Outcome.TooLarge(1),
          new Outcome.MemberFailed("disk"),
          new Outcome.TimedOut(Duration.ofMillis(1)));

  @Test
  void every_outcome_has_a_keyword_in_the_scenario_language() {
    assertThat(ONE_OF_EACH).hasSameSizeAs(Outcome.class.getPermittedSubclasses());
    assertThat(ONE_OF_EACH)
        .allSatisfy(outcome ->
            assertThat(Outcomes.OF_REQUESTS)
                .contains(Outcomes.text(outcome).replaceAll(" .*", "")));
  }

  @Test
  void every_keyword_matches_an_outcome_or_a_pending_request() {
    assertThat(Outcomes.OF_REQUESTS)
        .allSatisfy(word ->
            assertThat(
                    Outcomes.is(null, word)
                        || ONE_OF_EACH.stream().anyMatch(outcome -> Outcomes.is(outcome, word)))
                .isTrue());
  }
}
