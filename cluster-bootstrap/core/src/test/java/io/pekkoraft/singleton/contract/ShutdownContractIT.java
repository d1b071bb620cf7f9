package io.pekkoraft.singleton.contract;

import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.MemberStatus;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares Pekko's singleton with ours when several nodes, or the whole Cluster, shut down. Only
 * node 0 runs a member of the coordination group.
 */
@Tag("slow")
class ShutdownContractIT {
  @Test
  void the_successor_waits_for_the_instance_when_the_two_oldest_nodes_leave_together(
      @TempDir Path temp) {
    try (SideBySide all = new SideBySide(temp, 1)) {
      all.each(c -> {
        c.startAndJoin(1, 2, 0);
        c.host("two");
        c.singleton("two").tell(c.oldest(), "hold", "a");
      });
      all.same("two", "start hold");
      all.each(c -> {
        List<ActorSystem<Void>> leaving = c.running().subList(0, 2);
        leaving.forEach(node -> Cluster.get(c.youngest()).leave(node.address()));
        c.awaitEnd(leaving.get(1));
        c.singleton("two").release();
      });

      all.same("two", "start hold a stop end start");
    }
  }

  @Test
  void no_successor_starts_once_the_cluster_prepares_for_a_full_shutdown(@TempDir Path temp) {
    try (SideBySide all = new SideBySide(temp, 1)) {
      all.each(c -> {
        c.startAndJoin(1, 0);
        c.host("prepared");
        Cluster.get(c.oldest()).prepareForFullClusterShutdown();
        c.await(
            "all nodes are prepared",
            () ->
                c.running().stream()
                    .allMatch(node ->
                        Cluster.get(node).selfMember().status().equals(MemberStatus.shutDown())));
        c.shutDown(c.oldest());
      });

      all.same("instances", c -> c.singleton("prepared").instances(), 1);
    }
  }

  @Test
  void the_instance_of_a_single_node_gets_its_stop_message(@TempDir Path temp) {
    Map<Form, ActorRef<String>> proxies = new ConcurrentHashMap<>();
    try (SideBySide all = new SideBySide(temp, 1)) {
      all.each(c -> {
        c.start(0, "pekko.coordinated-shutdown.terminate-actor-system = off");
        c.join(c.oldest());
        c.host("single");
        proxies.put(c.form(), c.singleton("single").init(c.oldest()));
        c.singleton("single")
            .tell(c.oldest(), Collections.nCopies(50_000, Subject.PING).toArray(String[]::new));
        c.beginShutdown(c.oldest());
        c.await("the node is removed", Cluster.get(c.oldest())::isTerminated);
      });

      all.same("single", "start stop end");
      all.same("handled messages", c -> c.singleton("single").pings() - 1, 50_000);
      all.differs(
          Difference.REMOVAL,
          c -> FormCluster.isAlive(c.oldest(), Objects.requireNonNull(proxies.get(c.form()))),
          Form::isOurs);
    }
  }
}
