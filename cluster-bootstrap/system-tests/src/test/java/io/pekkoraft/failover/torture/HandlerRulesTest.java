package io.pekkoraft.failover.torture;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.failover.torture.Violation.Rule;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests the rules that {@link HandlerRules} checks for a singleton's message handlers. The
 * successor of a singleton instance is the instance with the next token. A handler is <em>late</em>
 * if it starts after the successor has started. Reports of handlers are checked in batches, called
 * rounds. All times in these tests are in milliseconds.
 */
class HandlerRulesTest {
  private static final Freeze FREEZE = new Freeze("a", at(5), at(2005));

  private final HandlerRules rules = new HandlerRules(Duration.ofMillis(100));
  private int questions;

  @Test
  void consecutive_instances_violate_no_rule() {
    handled(a(0, 10), a(20, 110), b(111, 120));
    assertThat(rules.violations()).isEmpty();
  }

  @Test
  void a_handler_that_starts_after_the_successor_became_active_is_a_violation() {
    handled(a(0, 10), b(100, 110), a(111, 112));
    assertBroken(Rule.NO_START_AFTER_SUCCESSOR);
  }

  @Test
  void a_late_handler_is_a_violation_even_if_the_successor_has_handled_nothing_yet() {
    rules.started(List.of(new Started("b/1/1", 2, at(100))));
    handled(a(111, 112));
    assertBroken(Rule.NO_START_AFTER_SUCCESSOR);
  }

  @Test
  void an_instance_that_starts_after_its_successor_is_a_violation() {
    rules.started(List.of(new Started("a/1/1", 1, at(101)), new Started("b/1/1", 2, at(100))));
    assertBroken(Rule.NO_START_AFTER_SUCCESSOR);
  }

  @Test
  void a_late_handler_is_a_violation_even_if_it_is_reported_in_a_later_round() {
    handled(b(100, 110));
    handled(a(5000, 5001));
    assertBroken(Rule.NO_START_AFTER_SUCCESSOR);
  }

  @Test
  void overlapping_handlers_are_a_violation() {
    handled(a(0, 90), b(89, 100));
    assertBroken(Rule.NO_OVERLAP);
  }

  @Test
  void a_handler_frozen_midway_is_counted_but_is_no_violation() {
    rules.handled(List.of(a(0, 2010), b(1000, 1010)), List.of(FREEZE));
    assertThat(rules.violations()).isEmpty();
    assertThat(rules.frozenInside()).isEqualTo(1);
  }

  @Test
  void the_first_handler_after_a_freeze_may_start_late() {
    rules.handled(List.of(b(1000, 1010), a(2006, 2010)), List.of(FREEZE));
    assertThat(rules.violations()).isEmpty();
    assertThat(rules.frozenInside()).isEqualTo(1);
  }

  @Test
  void a_second_late_handler_after_a_freeze_is_a_violation() {
    rules.handled(List.of(b(1000, 1010), a(2006, 2010), a(2011, 2012)), List.of(FREEZE));
    assertBroken(Rule.NO_START_AFTER_SUCCESSOR);
  }

  @Test
  void a_second_late_handler_in_a_later_round_is_a_violation() {
    rules.handled(List.of(b(1000, 1010), a(2006, 2010)), List.of(FREEZE));
    rules.handled(List.of(a(2011, 2012)), List.of(FREEZE));
    assertBroken(Rule.NO_START_AFTER_SUCCESSOR);
  }

  @Test
  void a_late_handler_is_a_violation_if_the_previous_handler_was_frozen_midway() {
    rules.handled(List.of(a(0, 2006), b(1000, 1010), a(2007, 2010)), List.of(FREEZE));
    assertBroken(Rule.NO_START_AFTER_SUCCESSOR);
  }

  @Test
  void an_overlap_is_a_violation_if_only_another_node_was_frozen() {
    rules.handled(List.of(a(0, 90), b(50, 60)), List.of(new Freeze("b", at(5), at(85))));
    assertBroken(Rule.NO_OVERLAP);
  }

  @Test
  void a_handler_that_exceeds_the_grace_period_is_counted_but_is_no_violation() {
    handled(a(0, 101), b(100, 110));
    assertThat(rules.violations()).isEmpty();
    assertThat(rules.outlasted()).isEqualTo(1);
  }

  @Test
  void a_request_that_is_handled_twice_is_a_violation() {
    Handled first = a(0, 10);
    handled(first, new Handled("b/1/1", 2, at(100), at(101), first.question(), true));
    assertBroken(Rule.AT_MOST_ONCE);
  }

  @Test
  void two_instances_with_the_same_token_are_a_violation() {
    handled(a(0, 10), new Handled("b/1/1", 1, at(100), at(101), "other", true));
    assertBroken(Rule.OWN_TOKEN);
  }

  @Test
  void only_one_handler_may_find_its_lease_expired() {
    Handled once = new Handled("a/1/1", 1, at(0), at(1), "x", false);
    handled(once);
    assertThat(rules.violations()).isEmpty();
    handled(
        new Handled("a/1/1", 1, at(2), at(3), "y", false),
        new Handled("a/1/1", 1, at(4), at(5), "z", false));
    assertBroken(Rule.NO_START_WITHOUT_LEASE);
  }

  @Test
  void a_handler_must_not_start_on_a_node_that_has_been_cut_off_for_longer_than_a_lease() {
    List<Handled> handlers = List.of(a(100, 110), a(590, 600), b(700, 701), a(2001, 2002));
    rules.cutOff(handlers, "a", at(100), at(2000), Duration.ofMillis(500));
    assertThat(rules.violations()).isEmpty();
    rules.cutOff(List.of(a(601, 602)), "a", at(100), at(2000), Duration.ofMillis(500));
    assertBroken(Rule.NO_START_WHEN_CUT_OFF);
  }

  @Test
  void accepting_a_stale_token_is_a_violation() {
    rules.accessed(List.of(access(2, true), access(1, true)));
    assertBroken(Rule.NO_STALE_ACCESS);
  }

  @Test
  void refusing_a_stale_token_is_no_violation() {
    rules.accessed(List.of(access(1, true), access(2, true), access(1, false)));
    assertThat(rules.violations()).isEmpty();
    assertThat(rules.refused()).isEqualTo(1);
  }

  @Test
  void refusing_the_newest_token_is_a_violation() {
    rules.accessed(List.of(access(1, true), access(2, false)));
    assertBroken(Rule.RISING_TOKENS);
  }

  private void assertBroken(Rule rule) {
    assertThat(rules.violations()).extracting(Violation::rule).containsExactly(rule);
  }

  private void handled(Handled... handlers) {
    rules.handled(List.of(handlers), List.of());
  }

  private Handled a(long start, long end) {
    return handler("a/1/1", 1, start, end);
  }

  private Handled b(long start, long end) {
    return handler("b/1/1", 2, start, end);
  }

  private Handled handler(String instance, long token, long start, long end) {
    questions++;
    return new Handled(instance, token, at(start), at(end), "q" + questions, true);
  }

  private static Access access(long token, boolean accepted) {
    return new Access(0, token, "i" + token, "q", accepted);
  }

  private static long at(long millis) {
    return Duration.ofMillis(millis).toNanos();
  }
}
