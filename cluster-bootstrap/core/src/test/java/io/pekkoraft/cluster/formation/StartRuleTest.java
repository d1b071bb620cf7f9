package io.pekkoraft.cluster.formation;

import static io.pekkoraft.cluster.formation.Start.BEGIN;
import static io.pekkoraft.cluster.formation.Start.FORM;
import static io.pekkoraft.cluster.formation.Start.JOIN;
import static io.pekkoraft.cluster.formation.Start.REFUSE_FOREIGN_JOURNAL;
import static io.pekkoraft.cluster.formation.Start.REFUSE_LOST_JOURNAL;
import static io.pekkoraft.cluster.formation.Start.RESUME;
import static io.pekkoraft.cluster.formation.Start.RETURN;
import static io.pekkoraft.cluster.formation.Start.WAIT_FOR_ANSWERS;
import static io.pekkoraft.cluster.formation.Start.WAIT_FOR_PERMISSION;
import static io.pekkoraft.cluster.formation.StartFacts.Fact.BESIDE_BACKUPS;
import static io.pekkoraft.cluster.formation.StartFacts.Fact.FOREIGN_PROMISE;
import static io.pekkoraft.cluster.formation.StartFacts.Fact.HAD_MEMBER;
import static io.pekkoraft.cluster.formation.StartFacts.Fact.HAS_ASKED;
import static io.pekkoraft.cluster.formation.StartFacts.Fact.HAS_RUN;
import static io.pekkoraft.cluster.formation.StartFacts.Fact.IS_PERMITTED;
import static io.pekkoraft.cluster.formation.StartFacts.Fact.IS_REPLACEMENT;
import static io.pekkoraft.cluster.formation.StartFacts.Fact.IS_VOUCHED_FOR;
import static io.pekkoraft.cluster.formation.StartFacts.Fact.JOINS;
import static io.pekkoraft.cluster.formation.StartFacts.Fact.LEARNS;
import static io.pekkoraft.cluster.formation.StartFacts.Fact.LISTS_ONLY_ITSELF;
import static io.pekkoraft.cluster.formation.StartFacts.Fact.MAY_HAVE_LOST;
import static io.pekkoraft.cluster.formation.StartFacts.Fact.WAS_TOLD;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.formation.FormationState.Step;
import io.pekkoraft.cluster.formation.StartFacts.Fact;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks each property of {@link StartRule} for every possible input. In the test names, "join" is
 * the setting {@code node.join}, and a "permission" is the consent of an operator or the
 * application to form the group.
 */
class StartRuleTest {
  private static final List<StartFacts> ALL = all();

  private static List<StartFacts> all() {
    List<StartFacts> all = new ArrayList<>();
    for (Step step : Step.values()) {
      all.add(new StartFacts(step, Set.of()));
    }
    for (Fact fact : Fact.values()) {
      List.copyOf(all).forEach(facts -> all.add(facts.with(fact, true)));
    }
    return all;
  }

  private static Set<Start> startsOf(Predicate<StartFacts> which) {
    return ALL.stream().filter(which).map(StartRule::decide).collect(Collectors.toSet());
  }

  private static Predicate<StartFacts> at(Step... steps) {
    return facts -> List.of(steps).contains(facts.step());
  }

  private static Predicate<StartFacts> any(Fact... some) {
    return facts -> Stream.of(some).anyMatch(facts::has);
  }

  private static Predicate<StartFacts> none(Fact... some) {
    return any(some).negate();
  }

  /** Matches members that have stored nothing, and have no evidence of an earlier group. */
  private static final Predicate<StartFacts> FRESH =
      at(Step.NEW).and(none(FOREIGN_PROMISE, HAS_RUN, IS_REPLACEMENT, HAD_MEMBER, WAS_TOLD));

  @Test
  void every_kind_of_start_is_reachable() {
    assertThat(ALL).hasSize(Step.values().length << Fact.values().length);
    assertThat(startsOf(facts -> true)).containsExactlyInAnyOrder(Start.values());
  }

  @Test
  void with_join_or_earlier_backups_forming_requires_a_permission() {
    assertThat(startsOf(at(Step.NEW).and(any(JOINS, BESIDE_BACKUPS)).and(none(IS_PERMITTED))))
        .contains(WAIT_FOR_PERMISSION)
        .doesNotContain(FORM, WAIT_FOR_ANSWERS, BEGIN, RESUME);
  }

  @Test
  void a_new_or_restored_directory_needs_a_permission_or_another_founder_that_is_forming() {
    Predicate<StartFacts> doubts = FRESH.and(any(MAY_HAVE_LOST)).and(none(JOINS, BESIDE_BACKUPS));
    assertThat(startsOf(doubts.and(none(IS_PERMITTED, IS_VOUCHED_FOR))))
        .containsOnly(WAIT_FOR_PERMISSION);
    assertThat(startsOf(doubts.and(any(IS_PERMITTED, IS_VOUCHED_FOR)).and(any(HAS_ASKED))))
        .containsOnly(FORM);
  }

  @Test
  void a_member_with_evidence_of_an_existing_group_does_not_form_one_even_with_a_permission() {
    assertThat(startsOf(at(Step.NEW).and(any(WAS_TOLD, HAD_MEMBER, HAS_RUN))))
        .containsOnly(JOIN, RETURN, REFUSE_LOST_JOURNAL, REFUSE_FOREIGN_JOURNAL);
  }

  @Test
  void
      a_founder_first_asks_whether_the_group_exists_unless_it_is_the_sole_founder_and_join_is_off() {
    assertThat(
            startsOf(at(Step.NEW).and(none(HAS_ASKED)).and(any(JOINS).or(none(LISTS_ONLY_ITSELF)))))
        .contains(WAIT_FOR_ANSWERS)
        .doesNotContain(FORM);
    assertThat(
            startsOf(
                FRESH.and(any(LISTS_ONLY_ITSELF)).and(none(JOINS, BESIDE_BACKUPS, MAY_HAVE_LOST))))
        .containsOnly(FORM);
  }

  @Test
  void a_new_member_forms_its_group_if_it_has_a_permission_or_needs_none() {
    Predicate<StartFacts> hasAsked = FRESH.and(any(HAS_ASKED));
    assertThat(startsOf(hasAsked.and(none(JOINS, BESIDE_BACKUPS, MAY_HAVE_LOST))))
        .containsOnly(FORM);
    assertThat(startsOf(hasAsked.and(any(IS_PERMITTED)).and(none(LEARNS)))).containsOnly(FORM);
  }

  @Test
  void a_learner_never_forms_a_group() {
    assertThat(startsOf(FRESH.and(any(JOINS)).and(any(LEARNS)))).containsOnly(JOIN);
  }

  /**
   * After damage to the shared write-ahead log, a member is replaced with a new incarnation even if
   * its group has never been formed. So being a replacement does not prove that the group exists.
   */
  @Test
  void the_replacement_of_a_member_that_never_ran_may_form_a_group_unless_it_is_the_only_founder() {
    Predicate<StartFacts> replacement =
        at(Step.NEW)
            .and(any(IS_REPLACEMENT))
            .and(any(HAS_ASKED))
            .and(none(MAY_HAVE_LOST))
            .and(none(FOREIGN_PROMISE, HAS_RUN, HAD_MEMBER, WAS_TOLD, JOINS, BESIDE_BACKUPS));
    assertThat(startsOf(replacement.and(none(LISTS_ONLY_ITSELF)))).containsOnly(FORM);
    assertThat(startsOf(replacement.and(any(LISTS_ONLY_ITSELF)))).containsOnly(RETURN);
  }

  @Test
  void a_member_that_has_run_never_begins_with_an_empty_journal() {
    assertThat(startsOf(at(Step.NEW).and(any(HAS_RUN)).and(none(FOREIGN_PROMISE))))
        .containsOnly(REFUSE_LOST_JOURNAL);
    assertThat(
            startsOf(
                at(Step.STARTED, Step.JOINED)
                    .or(at(Step.JOINS, Step.LEARNS, Step.RETURNS).and(any(HAS_RUN)))
                    .and(none(FOREIGN_PROMISE))))
        .containsOnly(RESUME);
  }

  @Test
  void the_stored_step_of_formation_takes_precedence_over_settings_and_messages() {
    assertThat(startsOf(at(Step.PROMISED).and(none(FOREIGN_PROMISE)))).containsOnly(FORM);
    assertThat(
            startsOf(
                at(Step.FORMED)
                    .or(at(Step.JOINS, Step.LEARNS, Step.RETURNS).and(none(HAS_RUN)))
                    .and(none(FOREIGN_PROMISE))))
        .containsOnly(BEGIN);
  }

  @Test
  void a_journal_that_was_written_by_another_data_directory_is_refused() {
    assertThat(startsOf(any(FOREIGN_PROMISE))).containsOnly(REFUSE_FOREIGN_JOURNAL);

    Proposal group = FormationSerializerTest.PROPOSAL;
    Identity founder = FormationSerializerTest.STATEMENT.sender();
    Identity other = new Identity("demo", "kv", founder.node(), founder.incarnation() + 1);
    FormationState started = new FormationState(Step.STARTED, group);
    FormationState joined = new FormationState(Step.JOINED, group);
    assertThat(StartFacts.NONE.with(started, other).has(FOREIGN_PROMISE)).isTrue();
    assertThat(StartFacts.NONE.with(started, founder).has(FOREIGN_PROMISE)).isFalse();
    assertThat(StartFacts.NONE.with(joined, other).has(FOREIGN_PROMISE)).isFalse();
  }
}
