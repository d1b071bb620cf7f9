package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.machine.GroupPolicy;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.invariant.Invariants;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the random tests of the protocol with the {@link GroupPolicy} of a journal partition. In
 * such a group, a follower can commit a write that it has forwarded without waiting for the
 * leader's answer. {@code -Draft.partition.seeds=N} sets the number of seeds, and {@code
 * -Draft.seed.first=S} sets the first seed.
 */
@Tag("sweep")
class FollowerCommitSwarmTest {
  private static final int USUAL_SEEDS = 16;
  private static final int SEEDS = Integer.getInteger("raft.partition.seeds", USUAL_SEEDS);
  private static final long FIRST = Long.getLong("raft.seed.first", 1);
  private static final String REPLAY =
      "mvn -pl testkit -am test -Dtest=FollowerCommitSwarmTest -Draft.partition.seeds=1"
          + " -Draft.seed.first=";

  private interface Swarm {
    void run(long seed, String replay, Consumer<Simulator> prepare);
  }

  @Test
  void all_invariants_hold_under_faults() {
    sweep(FaultSwarm::run);
  }

  @Test
  void all_invariants_hold_with_duplicate_processes_and_old_disks() {
    sweep(IdentitySwarm::run);
  }

  private static void sweep(Swarm swarm) {
    long firstAtFollowers = 0;
    for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
      List<Simulator> run = new ArrayList<>();
      swarm.run(
          seed,
          REPLAY + seed,
          simulation -> {
            simulation.options().usePolicy(GroupPolicy.PARTITION);
            run.add(simulation);
          });
      firstAtFollowers += Invariants.of(run.get(0)).commits().firstAtFollowers();
    }
    if (SEEDS >= USUAL_SEEDS) {
      assertThat(firstAtFollowers).isGreaterThan(SEEDS);
    }
  }
}
