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

/** Known mistakes in granting leases, put back: the random runs have to find each of them. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("mutants")
class CoordinationMutantsTest {
  private static final int LAST_SEED = 3_000;
  private static final SeedCache CACHE = SeedCache.open("coordination.tsv");

  private static void isFound(String mistake, Supplier<CoordinationFaults> faults) {
    isFound(
        mistake, (seed, some) -> CoordinationSwarm.run(seed, false, "seed " + seed, some), faults);
  }

  /** The seed that finds the mistake has to pass without it. */
  private static void isFound(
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
  void an_instance_that_does_not_ask_whether_it_holds_its_lease() {
    isFound(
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
  void a_lease_that_begins_when_the_answer_is_received() {
    isFound(
        "the lease is counted from receipt",
        () ->
            new CoordinationFaults() {
              @Override
              Pong received(Pong honest, @Nullable Pong before, long lastSentNanos) {
                return pong(honest, honest.term(), honest.counter(), lastSentNanos, 0);
              }
            });
  }

  @Test
  void a_lease_that_is_not_shortened_by_the_age_of_its_proof() {
    isFound(
        "the age of the proof is left out",
        () ->
            new CoordinationFaults() {
              @Override
              Pong received(Pong honest, @Nullable Pong before, long lastSentNanos) {
                return pong(honest, honest.term(), honest.counter(), honest.echoNanos(), 0);
              }
            });
  }

  @Test
  void an_old_answer_that_is_believed() {
    isFound(
        "an old pong is accepted",
        () ->
            new CoordinationFaults() {
              @Override
              Pong received(Pong honest, @Nullable Pong before, long lastSentNanos) {
                long term = before == null ? honest.term() : Math.max(before.term(), honest.term());
                long counter = before == null ? honest.counter() : before.counter() + 1;
                return pong(honest, term, counter, honest.echoNanos(), honest.provenAgeNanos());
              }
            });
  }

  @Test
  void a_leader_that_takes_too_early() {
    isFound(
        "half an election timeout is waited",
        () ->
            new CoordinationFaults() {
              @Override
              GrantsSettings settings(GrantsSettings honest) {
                return new GrantsSettings(
                    honest.electionTimeoutNanos() / 2,
                    honest.driftBound(),
                    honest.pingIntervalNanos(),
                    honest.handlerGraceNanos(),
                    honest.rebalanceAfterNanos());
              }
            });
  }

  @Test
  void a_leader_that_leaves_handlers_no_time_to_end() {
    isFound(
        "no handler grace",
        CoordinationScenarioTest::holderIsCutOff,
        () ->
            new CoordinationFaults() {
              @Override
              GrantsSettings settings(GrantsSettings honest) {
                return new GrantsSettings(
                    honest.electionTimeoutNanos(),
                    honest.driftBound(),
                    honest.pingIntervalNanos(),
                    0,
                    honest.rebalanceAfterNanos());
              }
            });
  }

  @Test
  void a_leader_by_transfer_that_does_not_wait_for_earlier_leases() {
    isFound(
        "leases outlive a transfer",
        () ->
            new CoordinationFaults() {
              @Override
              Leadership leadership(Leadership honest) {
                return new Leadership(
                    honest.term(),
                    honest.electedNanos(),
                    false,
                    honest.leaseNanos(),
                    honest.quorumSentNanos());
              }

              @Override
              @SuppressWarnings("deprecation") // in place of the member
              void look(Leadership honest, Leadership told) {
                told.acknowledged(honest.quorumSentNanos());
                if (honest.isOver()) {
                  told.end();
                }
              }
            });
  }

  @Test
  void a_decision_that_a_later_leader_can_append() {
    isFound(
        "commands are proposed in any term",
        CoordinationScenarioTest::decisionOutlivesItsLeader,
        () ->
            new CoordinationFaults() {
              @Override
              long onlyInTerm(long honest) {
                return 0;
              }
            });
  }

  @Test
  void a_leader_that_answers_whom_it_takes_something_from() {
    isFound(
        "nobody is withheld",
        () ->
            new CoordinationFaults() {
              @Override
              @Nullable Pong answer(Ping ping, @Nullable Pong honest, @Nullable Pong before) {
                return honest != null || before == null
                    ? honest
                    : pong(before, before.term(), before.counter() + 1, ping.sentNanos(), 0);
              }
            });
  }
}
