package io.pekkoraft.simulated;

import static io.pekkoraft.simulated.Tallies.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.structures.Structures;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Damage to the write-ahead log of process b destroys stored events of the group "quiet", which
 * receives no writes. The writes go to the group "busy".
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class QuietGroupDamageTest {
  private static final String CONFIG =
      """
      include classpath("pekko-raft-application.conf")
      pekko-raft.direct-completion = on
      pekko-raft.retained-log-bytes = 32 KiB
      pekko-raft.persistence.journal { segment-size = 16 KiB, rewrite-segments = 2 }
      """;
  private static final NodeId B = NodeId.of("b");

  /** Enough writes to make the write-ahead log read and rewrite its oldest segment. */
  private static final int MOST_WRITES = 100;

  @SuppressWarnings("NullAway.Init") // each test starts the cluster
  private ApplicationCluster cluster;

  private void start(String readmission) {
    cluster =
        ApplicationTestKit.of(system ->
                List.of("busy", "quiet")
                    .forEach(group -> PekkoRaft.get(system).start(group, new Structures())))
            .config(CONFIG + "pekko-raft.node.readmission = " + readmission)
            .start();
    cluster.elapse(Duration.ofSeconds(5));
  }

  private <T> T ask(String name, String group, Function<RaftMember, CompletionStage<T>> request) {
    CompletionStage<T> answer =
        cluster.on(name, system -> request.apply(PekkoRaft.get(system).group(group).orElseThrow()));
    return cluster.await("an answer", PATIENCE.multipliedBy(2), answer);
  }

  private long incarnation(String group) {
    return cluster.on(
        "b", system -> PekkoRaft.get(system).group(group).orElseThrow().identity().incarnation());
  }

  /**
   * Damages b's log, and writes to the busy group until the damage is noticed. A pause follows each
   * write, so the damage is found while no member is writing.
   */
  private void damageAndWriteUntil(BooleanSupplier noticed) {
    cluster.machine("b").disk().damageOldestSegment();
    for (int i = 0; i < MOST_WRITES && !noticed.getAsBoolean(); i++) {
      ask("a", "busy", busy -> busy.propose(new byte[4 << 10], PATIENCE));
      cluster.elapse(Duration.ofMillis(200));
    }
  }

  @Test
  void the_idle_member_rejoins_without_a_write_and_counts_towards_the_majority() {
    start("automatic");
    long old = incarnation("quiet");

    damageAndWriteUntil(() -> incarnation("quiet") != old);
    cluster.elapse(Duration.ofSeconds(5));

    assertThat(incarnation("quiet")).isNotEqualTo(old);
    Configuration members = ask("a", "quiet", RaftMember::status).configuration();
    assertThat(members.has(B, incarnation("quiet"))).isTrue();
    assertThat(members.isVoter(B)).isTrue();
    cluster.crash("c");
    cluster.elapse(Duration.ofSeconds(5));
    Outcome write = ask("a", "quiet", quiet -> quiet.propose(new byte[1], PATIENCE));
    assertThat(write).isInstanceOf(Outcome.Committed.class);
  }

  /**
   * In the busy group, b loses only the events that record how the group was formed. The damaged
   * segment also holds events of that group's log, but compaction has already made them obsolete.
   */
  @Test
  void a_member_that_lost_only_its_formation_events_still_votes_after_a_restart() {
    start("automatic");
    long old = incarnation("quiet");
    damageAndWriteUntil(() -> incarnation("quiet") != old);
    cluster.elapse(Duration.ofSeconds(5));

    cluster.crash("c");
    cluster.crash("b");
    cluster.start("b");
    cluster.elapse(Duration.ofSeconds(5));

    Outcome write = ask("a", "busy", busy -> busy.propose(new byte[1], PATIENCE));
    assertThat(write).isInstanceOf(Outcome.Committed.class);
  }

  @Test
  void a_member_that_lost_nothing_keeps_its_incarnation() {
    start("automatic");
    for (int i = 0; i < 4; i++) { // fills the oldest segment
      ask("a", "busy", busy -> busy.propose(new byte[4 << 10], PATIENCE));
    }
    for (String name : List.of("a", "b", "c")) {
      cluster.on(name, system -> PekkoRaft.get(system).start("late", new Structures()));
    }
    cluster.elapse(Duration.ofSeconds(5));
    long old = incarnation("quiet");
    long intact = incarnation("late");

    damageAndWriteUntil(() -> incarnation("quiet") != old);
    cluster.elapse(Duration.ofSeconds(5));

    assertThat(incarnation("quiet")).isNotEqualTo(old);
    assertThat(incarnation("late")).isEqualTo(intact);
  }

  @Test
  void with_readmission_by_operator_the_idle_member_fails_before_its_next_write() {
    start("by-operator");

    damageAndWriteUntil(() -> quietRole() == RaftStatus.Role.FAILED);

    assertThat(quietRole()).isEqualTo(RaftStatus.Role.FAILED);
  }

  private RaftStatus.Role quietRole() {
    return ask("b", "quiet", RaftMember::status).role();
  }

  @AfterEach
  void end() {
    cluster.close();
  }
}
