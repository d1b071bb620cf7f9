package shop;

import static io.pekkoraft.api.RaftStatus.Role.FOLLOWER;
import static io.pekkoraft.api.RaftStatus.Role.PRE_CANDIDATE;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.message.PeerMessage.PreVoteReply;
import io.pekkoraft.testkit.Cluster;
import io.pekkoraft.testkit.Hold;
import io.pekkoraft.testkit.junit.RaftTest;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;

/** Tests Raft itself with pre-vote grants that arrive late, so it needs no state machine. */
class LateGrantTest {
  // docs: begin stale
  private String follower;
  private long term;
  private Hold<Heartbeat> heartbeats;
  private Hold<PreVoteReply> grants;

  @BeforeEach
  void a_follower_times_out_while_a_heartbeat_is_under_way(Cluster cluster) {
    String leader = cluster.awaitLeader();
    cluster.awaitConverged();
    follower = cluster.others(leader).get(0);
    term = cluster.term(leader);
    cluster.onlyMayWin(follower);
    heartbeats = cluster.hold(Heartbeat.class, leader, follower);
    grants = cluster.holdTo(PreVoteReply.class, follower);

    cluster.await("a heartbeat", Duration.ofSeconds(1), () -> !heartbeats.messages().isEmpty());
    cluster.isolate(leader);
    cluster.awaitRole(follower, PRE_CANDIDATE, 3_000);
    cluster.elapse(10); // the three other followers grant their pre-votes
  }

  @RaftTest(members = 5)
  void grants_that_arrive_after_a_heartbeat_start_no_election(Cluster cluster) {
    heartbeats.release();
    grants.releaseAll();
    assertThat(cluster.role(follower)).isEqualTo(FOLLOWER);
    assertThat(cluster.term(follower)).isEqualTo(term);
  }

  // docs: end

  // docs: begin orders
  @RaftTest(members = 5)
  void an_election_needs_two_grants_before_the_heartbeat(Cluster cluster) {
    List<String> steps = cluster.inEveryOrder(heartbeats, grants).run();

    long early = steps.stream().takeWhile(step -> step.startsWith("deliver PreVoteReply")).count();
    assertThat(cluster.term(follower)).isEqualTo(early >= 2 ? term + 1 : term);
  }
  // docs: end
}
