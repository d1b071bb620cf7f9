package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.GroupEvent;
import io.pekkoraft.api.GroupEvent.LeaderChanged;
import io.pekkoraft.api.GroupEvent.LeadershipGranted;
import io.pekkoraft.api.GroupEvent.LeadershipRevoked;
import io.pekkoraft.api.GroupEvent.MembersChanged;
import io.pekkoraft.log.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the events that a group publishes to its subscribers. */
class GroupEventsTest {
  private final Cluster cluster = RaftTestKit.of(Ledger::new).start();

  private List<GroupEvent> heardBy(String member) {
    List<GroupEvent> heard = new ArrayList<>();
    Runnable unused = cluster.group(member).subscribe(heard::add);
    cluster.elapse(1);
    return heard;
  }

  @Test
  void an_isolated_leader_publishes_its_loss_of_leadership_and_then_the_new_leader() {
    String old = cluster.awaitLeader();
    cluster.awaitConverged();
    List<GroupEvent> heard = heardBy(old);
    assertThat(heard)
        .hasSize(3)
        .satisfiesOnlyOnce(event -> assertThat(event).isInstanceOf(MembersChanged.class))
        .satisfiesOnlyOnce(event -> assertThat(event).isInstanceOf(LeadershipGranted.class));
    long term = ((LeadershipGranted) heard.get(2)).leadership().term();
    assertThat(heard).contains(new LeaderChanged(NodeId.of(old), term));

    heard.clear();
    cluster.isolate(old);
    String next = cluster.awaitLeaderAmong(cluster.others(old));
    cluster.heal();
    cluster.awaitConverged();
    cluster.elapse(200);
    assertThat(heard).startsWith(new LeadershipRevoked(term), new LeaderChanged(null, term));
    assertThat(heard.get(heard.size() - 1))
        .isInstanceOfSatisfying(
            LeaderChanged.class,
            last -> {
              assertThat(last.leader()).isEqualTo(NodeId.of(next));
              assertThat(last.term()).isGreaterThan(term);
            });
  }

  /**
   * The follower's election timer fires while the follower is cut off, but the group's leader and
   * term stay the same.
   */
  @Test
  void a_reconnected_follower_publishes_the_same_leader_again() {
    String leader = cluster.awaitLeader();
    cluster.awaitConverged();
    String follower = cluster.others(leader).get(0);
    List<GroupEvent> heard = heardBy(follower);
    LeaderChanged known = (LeaderChanged) heard.get(1);

    heard.clear();
    cluster.isolate(follower);
    cluster.await(
        "it looks for a leader",
        Cluster.ELECTION_LIMIT,
        () -> heard.contains(new LeaderChanged(null, known.term())));
    cluster.heal();
    cluster.elapse(200);
    assertThat(heard).containsExactly(new LeaderChanged(null, known.term()), known);
  }
}
