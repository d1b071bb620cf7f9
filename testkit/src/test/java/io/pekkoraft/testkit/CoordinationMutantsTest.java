package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Leadership;
import io.pekkoraft.coordination.GrantsSettings;
import io.pekkoraft.coordination.Ping;
import io.pekkoraft.coordination.Pong;
import io.pekkoraft.mutants.SeedCache;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Each test injects a known bug into the lease protocol, and expects the random runs to find that
 * bug.
 */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("mutants")
class CoordinationMutantsTest {
  private static final int LAST_SEED = 3_000;
  private static final SeedCache CACHE = SeedCache.open("coordination.tsv");

  private static void assertFound(String mistake, Supplier<CoordinationFaults> faults) {
    assertFound(
        mistake, (seed, some) -> CoordinationSwarm.run(seed, false, "seed " + seed, some), faults);
  }

  /**
   * Asserts that some seed violates an invariant with the injected bug, and passes without the bug.
   */
  private static void assertFound(
      String mistake,
      BiConsumer<Long, CoordinationFaults> run,
      Supplier<CoordinationFaults> faults) {
    for (long seed : CACHE.candidates(mistake, LAST_SEED)) {
      try {
        run.accept(seed, faults.get());
      } catch (InvariantViolation violation) {
        System.out.printf(
            "%s: seed %d, %s%n",
            mistake, seed, String.valueOf(violation.getMessage()).lines().findFirst().orElse(""));
        assertThat(violation).hasMessageMatching("(?s)(I30|no two handlers).*");
        run.accept(seed, new CoordinationFaults());
        CACHE.record(mistake, seed);
        return;
      }
    }
    throw new AssertionError("not found in " + LAST_SEED + " seeds: " + mistake);
  }

  private static Pong pong(Pong like, long term, long counter, long echoNanos, long ageNanos) {
    return new Pong(
        like.session(),
        term,
        counter,
        echoNanos,
        ageNanos,
        like.leaseNanos(),
        like.knownRevision(),
        like.held(),
        like.refused(),
        like.undecided(),
        like.instances());
  }

  @Test
  void a_singleton_instance_that_does_not_check_its_lease_is_detected() {
    assertFound(
        "the gate is open always",
        () ->
            new CoordinationFaults() {
              @Override
              boolean ignoresLease() {
                return true;
              }
            });
  }

  @Test
  void a_lease_that_is_counted_from_the_arrival_of_the_reply_is_detected() {
    assertFound(
        "the lease is counted from receipt",
        () ->
            new CoordinationFaults() {
              @Override
              Pong received(Pong correct, @Nullable Pong before, long lastSentNanos) {
                return pong(correct, correct.term(), correct.counter(), lastSentNanos, 0);
              }
            });
  }

  @Test
  void a_lease_that_ignores_how_long_ago_the_leader_reached_a_majority_is_detected() {
    assertFound(
        "the age of the proof is left out",
        () ->
            new CoordinationFaults() {
              @Override
              Pong received(Pong correct, @Nullable Pong before, long lastSentNanos) {
                return pong(correct, correct.term(), correct.counter(), correct.echoNanos(), 0);
              }
            });
  }

  @Test
  void a_session_that_accepts_a_stale_pong_is_detected() {
    assertFound(
        "an old pong is accepted",
        () ->
            new CoordinationFaults() {
              @Override
              Pong received(Pong correct, @Nullable Pong before, long lastSentNanos) {
                long term =
                    before == null ? correct.term() : Math.max(before.term(), correct.term());
                long counter = before == null ? correct.counter() : before.counter() + 1;
                return pong(correct, term, counter, correct.echoNanos(), correct.provenAgeNanos());
              }
            });
  }

  @Test
  void a_leader_that_revokes_a_lease_too_early_is_detected() {
    assertFound(
        "half an election timeout is waited",
        () ->
            new CoordinationFaults() {
              @Override
              GrantsSettings settings(GrantsSettings correct) {
                return new GrantsSettings(
                    correct.electionTimeoutNanos() / 2,
                    correct.driftBound(),
                    correct.pingIntervalNanos(),
                    correct.handlerGraceNanos(),
                    correct.rebalanceAfterNanos());
              }
            });
  }

  @Test
  void a_leader_that_gives_running_handlers_no_time_to_finish_is_detected() {
    assertFound(
        "no handler grace",
        CoordinationScenarioTest::holderIsCutOff,
        () ->
            new CoordinationFaults() {
              @Override
              GrantsSettings settings(GrantsSettings correct) {
                return new GrantsSettings(
                    correct.electionTimeoutNanos(),
                    correct.driftBound(),
                    correct.pingIntervalNanos(),
                    0,
                    correct.rebalanceAfterNanos());
              }
            });
  }

  @Test
  void a_new_leader_that_does_not_wait_for_old_leases_after_a_transfer_is_detected() {
    assertFound(
        "leases outlive a transfer",
        () ->
            new CoordinationFaults() {
              @Override
              Leadership leadership(Leadership correct) {
                return new Leadership(
                    correct.term(),
                    correct.electedNanos(),
                    false,
                    0,
                    correct.leaseNanos(),
                    correct.quorumSentNanos());
              }

              @Override
              @SuppressWarnings("deprecation") // updates the leadership as a member would
              void look(Leadership correct, Leadership told) {
                told.acknowledged(correct.quorumSentNanos());
                if (correct.isOver()) {
                  told.end();
                }
              }
            });
  }

  @Test
  void a_revocation_that_is_not_restricted_to_its_leaders_term_is_detected() {
    assertFound(
        "commands are proposed in any term",
        CoordinationScenarioTest::decisionOutlivesItsLeader,
        () ->
            new CoordinationFaults() {
              @Override
              long onlyInTerm(long correct) {
                return 0;
              }
            });
  }

  @Test
  void a_leader_that_renews_a_lease_while_it_is_revoking_that_lease_is_detected() {
    assertFound(
        "nobody is withheld",
        () ->
            new CoordinationFaults() {
              @Override
              @Nullable Pong answer(Ping ping, @Nullable Pong correct, @Nullable Pong before) {
                return correct != null || before == null
                    ? correct
                    : pong(before, before.term(), before.counter() + 1, ping.sentNanos(), 0);
              }
            });
  }
}
