package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.StateMachine;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Members detect diverged states by their hashes, even if all results are equal. */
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
        .isEqualTo(
            "from entry 1024 on, this member's state machine has produced other results than that"
                + " of "
                + leader
                + ", on which a majority agrees. It neither leads nor answers reads: fix the state"
                + " machine, and give this member an empty data directory");
    assertThat(cluster.status(leader).progress())
        .allMatch(member -> member.differsAt() == (member.member().value().equals(odd) ? 1024 : 0));
    assertThat(cluster.status(leader).reason()).isEmpty();
  }
}
