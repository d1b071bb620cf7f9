package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.message.Feature;
import io.pekkoraft.testkit.engine.SimulatedMember;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs members of two versions in one group. The older version cannot read messages that use a
 * feature of the newer version. {@code -Draft.versions.seeds=N} sets the number of seeds, and
 * {@code -Draft.seed.first=S} the first.
 */
@Tag("slow")
class MixedVersionsTest {
  private static final int SEEDS = Integer.getInteger("raft.versions.seeds", 4);
  private static final long FIRST = Long.getLong("raft.seed.first", 1);
  private static final long SALT = 0x5E1F;

  /** The features of 0.6.0, which is the oldest release that runs beside this one. */
  private static final long OLDER = Feature.LOG_ENDS.removeFrom(Feature.ALL);

  private static final Duration LONGEST = Duration.ofSeconds(5);

  /** A write that is retried on one member after another until it is committed. */
  private final class Write {
    private final Duration begun = cluster.now();
    private int asked;

    Write() {
      ask();
    }

    private void ask() {
      if (cluster.now().minus(begun).compareTo(LONGEST) > 0) {
        return; // give up, and leave the write unanswered
      }
      List<String> running = cluster.members().stream().filter(cluster::isRunning).toList();
      SimulatedMember node = cluster.member(running.get(asked++ % running.size()));
      cluster
          .simulator()
          .operations()
          .propose(
              node,
              new byte[8],
              0,
              Duration.ofSeconds(1),
              outcome -> {
                if (outcome instanceof Outcome.Committed) {
                  answered++;
                } else {
                  cluster.simulator().schedule(20_000_000, this::ask);
                }
              });
    }
  }

  private final Cluster cluster = Cluster.of(3);
  private final Set<String> upgraded = new HashSet<>();
  private int answered;

  @Test
  void every_write_is_answered_during_rolling_upgrades_and_downgrades() {
    cluster
        .simulator()
        .options()
        .giveFeatures(node -> upgraded.contains(node.id().value()) ? Feature.ALL : OLDER);
    cluster.members().forEach(cluster::restart);
    cluster.awaitLeader();
    List<Write> writes = new ArrayList<>();
    cluster.every(Duration.ofMillis(50), () -> writes.add(new Write()));
    for (boolean newer : new boolean[] {true, false, true}) {
      for (String member : cluster.members()) {
        if (newer) {
          upgraded.add(member);
        } else {
          upgraded.remove(member);
        }
        cluster.crash(member);
        cluster.elapse(500);
        cluster.start(member);
        cluster.elapse(3_000);
      }
    }
    int before = writes.size();
    cluster.elapse(LONGEST);

    assertThat(before).isGreaterThan(500);
    assertThat(answered).isGreaterThanOrEqualTo(before);
  }

  @Test
  void the_group_recovers_from_faults_when_members_restart_with_random_versions() {
    for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
      SplittableRandom random = new SplittableRandom(seed ^ SALT);
      String replay =
          "mvn -pl testkit -am test -Dtest=MixedVersionsTest -Draft.versions.seeds=1"
              + " -Draft.seed.first="
              + seed;
      FaultSwarm.Result result =
          FaultSwarm.run(
              seed,
              replay,
              simulation ->
                  simulation
                      .options()
                      .giveFeatures(node -> random.nextBoolean() ? OLDER : Feature.ALL));
      assertThat(result.operations()).isPositive();
    }
  }
}
