package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.StateMachine;
import io.pekkoraft.machine.GroupPolicy;
import io.pekkoraft.testkit.engine.LinkConditions;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Members detect that their states have diverged by comparing hashes of the states, even if all
 * commands have equal results.
 */
class DifferentStateTest {

  private record Machine(long hashOfState) implements StateMachine {
    @Override
    public byte[] apply(long index, byte[] command) {
      return command;
    }

    @Override
    public void writeSnapshot(OutputStream out) {}

    @Override
    public void restore(InputStream in) {}
  }

  @Test
  void leader_and_follower_report_the_index_at_which_their_hashes_differ() {
    Cluster cluster = RaftTestKit.of(() -> new Machine(7)).settings(Cluster.SETTINGS).start();
    String leader = cluster.awaitLeader();
    String odd = cluster.others(leader).get(0);
    cluster.restart(odd, () -> new Machine(8));
    for (int i = 0; i < 1100; i++) {
      cluster.propose(leader, new byte[1], Duration.ofSeconds(20));
      if (i % 50 == 0) {
        cluster.elapse(100);
      }
    }
    cluster.awaitConverged();
    cluster.elapse(Duration.ofSeconds(1));
    assertThat(cluster.status(odd).reason())
        .startsWith(
            "from entry 1024 on, this member's state machine has produced other results than that"
                + " of "
                + leader
                + ". Until it has the results on which a majority agrees, it neither leads nor"
                + " answers reads. Keep its data");
    assertThat(cluster.status(leader).progress())
        .allMatch(member -> member.differsAt() == (member.member().value().equals(odd) ? 1024 : 0));
    assertThat(cluster.status(leader).reason()).isEmpty();
  }

  /**
   * The leader can tell that a majority contradicts it only if both followers report a hash for the
   * same applied index. Continuous writes make that less likely.
   */
  @Tag("slow")
  @ParameterizedTest
  @EnumSource(names = {"APPLICATION", "PARTITION"})
  void a_leader_whose_state_differs_gives_up_leadership_even_while_a_follower_keeps_writing(
      GroupPolicy policy) {
    Cluster cluster = RaftTestKit.of(() -> new Machine(7)).settings(Cluster.SETTINGS).start();
    cluster.simulator().options().usePolicy(policy);
    for (int from = 0; from < 3; from++) {
      for (int to = 0; to < 3; to++) {
        long nanos = from == 2 || to == 2 ? 500_000 : 200_000;
        LinkConditions steady = new LinkConditions(0, 0, false, nanos, nanos, 0, 0);
        cluster.simulator().network().link(from, to).set(steady);
      }
    }
    cluster.restart("a", () -> new Machine(8));
    cluster.others("a").forEach(cluster::restart);
    cluster.commit(cluster.awaitLeader());
    cluster.elapse(500);
    cluster.transfer(cluster.awaitLeader(), "a");
    cluster.awaitLeaderAmong(List.of("a"));

    cluster.every(Duration.ofMillis(1), () -> cluster.propose("b"));
    cluster.awaitApplied("a", 1024);
    cluster.await(
        "the leader is contradicted",
        Duration.ofMillis(300),
        () -> cluster.status("a").reason().contains("on which a majority agrees"));
    cluster.awaitLeaderAmong(cluster.others("a"));
  }
}
