package io.pekkoraft.failover.torture;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.failover.SingletonNodes;
import io.pekkoraft.failover.Variant;
import io.pekkoraft.failover.torture.Violation.Rule;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs a few rounds of {@link TortureSingleton}. The test cuts links only if network namespaces are
 * available.
 */
@Tag("extended")
@Tag("downing")
class TortureIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  /** The duration of a fault. It is longer than a lease, so that the singleton moves. */
  private static final Duration FAULT = Duration.ofMillis(2500);

  /** A busy machine may need a longer fault, so the duration doubles up to this limit. */
  private static final Duration LONGEST_FAULT = Duration.ofSeconds(40);

  /** Holds the nodes' log files, and is kept if the test fails. */
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  @Timeout(value = 15, unit = TimeUnit.MINUTES) // the test takes 30 s unless the machine is busy
  void freezes_and_cuts_never_cause_two_active_instances() throws Exception {
    @Nullable Namespaces network = Namespaces.createIfAllowed(SingletonNodes.IDS);
    try (network;
        Torture torture = new Torture(Variant.RAFT, directory, network, PATIENCE)) {
      List<Kind> kinds =
          List.of(
              Kind.FREEZE_INSIDE,
              Kind.FREEZE_MAILBOX,
              network == null ? Kind.FREEZE_IDLE : Kind.ISOLATE_INSTANCE);
      List<Round> rounds = new ArrayList<>();
      for (Kind kind : kinds) {
        rounds.add(movingRound(torture, rounds.size(), kind));
      }

      // Ignore the rule that limits the number of new Raft terms, because a busy machine causes
      // elections without any fault.
      assertThat(torture.rules().violations())
          .filteredOn(violation -> violation.rule() != Rule.STEADY_TERMS)
          .as("rounds: %s", rounds)
          .isEmpty();
      assertThat(rounds).as("moved").allMatch(round -> !round.movedTo().isEmpty());
      assertThat(torture.rules().questions()).as("questions handled").isPositive();
    }
  }

  private static Round movingRound(Torture torture, int number, Kind kind) throws Exception {
    Duration time = FAULT;
    Round round = torture.round(number, kind, time, new SplittableRandom(1));
    while (round.movedTo().isEmpty() && time.compareTo(LONGEST_FAULT) < 0) {
      time = time.multipliedBy(2);
      round = torture.round(number, kind, time, new SplittableRandom(1));
    }
    return round;
  }
}
