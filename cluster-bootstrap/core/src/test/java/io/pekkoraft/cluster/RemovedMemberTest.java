package io.pekkoraft.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.transport.Transport;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Members stop connecting to the address of a removed member. */
@Tag("slow")
class RemovedMemberTest {
  private static final Duration SOON = Duration.ofSeconds(20);

  private boolean joinsGroup = true;

  private void start(ActorSystem<?> system) {
    if (joinsGroup) {
      PekkoRaft.get(system).start("counter", new Counter());
    } else {
      Transport.open(system, null);
    }
  }

  /**
   * Replaces c with a process that only accepts connections, and returns the nodes that connect to
   * that process.
   */
  private List<String> nodesConnectingToC(ApplicationCluster cluster) {
    cluster.crash("c");
    joinsGroup = false;
    cluster.start("c");
    joinsGroup = true;
    cluster.elapse(SOON);
    String address = cluster.system("c").address().toString();
    return cluster.others("c").stream()
        .filter(name -> cluster.on(name, system -> Transport.of(system).isConnected(address)))
        .toList();
  }

  private static void remove(ApplicationCluster cluster, String name) {
    RaftGroup group = cluster.on("a", system -> PekkoRaft.get(system).group("counter").get());
    var status = cluster.on("a", system -> group.status());
    Configuration all = cluster.await("a status", SOON, status).configuration();
    Configuration rest = all.without(NodeId.of(name));
    var removal = cluster.on("a", system -> group.changeMembers(all, rest, SOON));
    assertThat(cluster.await("the removal", SOON, removal))
        .isInstanceOf(MembershipOutcome.Changed.class);
  }

  @Test
  void leader_and_follower_connect_to_a_member_until_it_is_removed() {
    try (ApplicationCluster cluster =
        ApplicationTestKit.of(this::start)
            .config("include classpath(\"pekko-raft-application.conf\")")
            .processes(3)
            .start()) {
      cluster.elapse(SOON);
      assertThat(nodesConnectingToC(cluster)).containsExactly("a", "b");

      remove(cluster, "c");
      cluster.elapse(SOON);
      assertThat(nodesConnectingToC(cluster)).isEmpty();

      cluster.crash("b");
      cluster.start("b");
      cluster.elapse(SOON);
      assertThat(nodesConnectingToC(cluster))
          .as("no node connects to c, although the settings still list it")
          .isEmpty();
    }
  }
}
