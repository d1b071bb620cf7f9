package io.pekkoraft.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.log.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members find each other through the {@code config} method of Pekko Discovery. */
@Tag("slow")
class DiscoveryTest {
  @TempDir Path temp;

  private static String discovering(Systems systems, String... found) {
    StringBuilder endpoints = new StringBuilder();
    for (String id : found) {
      endpoints.append("{ host = \"127.0.0.1\", port = %d },".formatted(systems.port(id)));
    }
    return """
    pekko.discovery.method = config
    pekko.discovery.config.services.shop.endpoints = [ %s ]
    pekko-raft.addresses {
      from = discovery
      ask-interval = 200 ms
      discovery.service-name = shop
    }
    pekko-raft.node.members = %s
    """
        .formatted(endpoints, systems.named());
  }

  private static RaftGroup counter(ActorSystem<Void> system) {
    return PekkoRaft.get(system).start("counter", new Counter());
  }

  @Test
  void members_find_each_other_and_need_no_discovery_afterwards() throws IOException {
    try (Systems systems = new Systems(temp, "a", "b", "c")) {
      // No node discovers a. The others learn its address when it contacts them.
      RaftGroup onA = counter(systems.start("a", discovering(systems, "b", "c")));
      RaftGroup onB = counter(systems.start("b", discovering(systems, "b", "c")));
      RaftGroup onC = counter(systems.start("c", discovering(systems, "c", "b")));
      assertThat(Systems.count(onA, "one")).isEqualTo(1);
      assertThat(Systems.count(onB, "two")).isEqualTo(2);
      assertThat(Systems.count(onC, "three")).isEqualTo(3);
      List.of("a", "b", "c").forEach(systems::kill);

      RaftGroup again = counter(systems.start("a", discovering(systems)));
      counter(systems.start("c", discovering(systems)));
      assertThat(Systems.count(again, "four")).isEqualTo(4);
    }
  }

  @Test
  void a_process_joins_without_listing_any_existing_member() throws IOException {
    try (Systems systems = new Systems(temp, "a", "b", "c", "d")) {
      String founders = Systems.named("a", "b", "c");
      RaftGroup onA = counter(systems.start("a", discovering(systems, "b", "c") + founders));
      counter(systems.start("b", discovering(systems, "b", "c") + founders));
      counter(systems.start("c", discovering(systems, "c", "b") + founders));
      assertThat(Systems.count(onA, "one")).isEqualTo(1);

      String joining = Systems.named("d") + "pekko-raft.node.join = true\n";
      RaftGroup onD = counter(systems.start("d", discovering(systems, "a", "b", "c") + joining));
      Systems.awaitVoter(onA, "d");
      assertThat(Systems.count(onD, "two")).isEqualTo(2);
    }
  }

  /**
   * The duplicate is a second process with the leader's node id. Only the leader can refuse a join,
   * but the duplicate never asks the leader, because a process does not contact a member that has
   * the same id as itself. So address discovery has to detect the duplicate.
   */
  @Test
  void a_duplicate_of_the_leader_is_refused_even_after_it_has_begun_to_rejoin() {
    try (Systems systems = new Systems(temp, "a", "b", "twin")) {
      String founders = Systems.named("a", "b");
      RaftGroup onA = counter(systems.start("a", discovering(systems, "b") + founders));
      String seldom = "pekko-raft.addresses.ask-interval = 500 ms\n";
      RaftGroup onB =
          counter(systems.start("b", discovering(systems, "a", "twin") + founders + seldom));
      Systems.await(
          "b leads",
          () -> {
            onA.transferLeadership(NodeId.of("b"), Duration.ofSeconds(1))
                .toCompletableFuture()
                .join();
            return onB.leadership() != null;
          });

      ActorSystem<Void> twin =
          systems.start("twin", discovering(systems, "a") + founders + "pekko-raft.node.id = b");
      CompletableFuture<OperatorException> refused = new CompletableFuture<>();
      try {
        PekkoRaft.get(twin)
            .start(RaftGroupSetup.of("counter", new Counter()).onFailure(refused::complete));
      } catch (OperatorException askedAtOnce) {
        refused.complete(askedAtOnce);
      }
      assertThat(refused)
          .succeedsWithin(Duration.ofMinutes(1))
          .asString()
          .containsPattern("\\bb\\b");
      assertThat(Systems.count(onB, "one")).isEqualTo(1);
    }
  }

  @Test
  void a_remote_client_discovers_the_members() {
    try (Systems systems = new Systems(temp, "a", "client")) {
      String member = Systems.named("a") + "pekko-raft.coordination.start = at-once\n";
      counter(systems.start("a", discovering(systems, "a") + member));
      String client = Systems.named("a") + "pekko-raft.node { id = \"\", data-dir = \"\" }\n";
      try (DistantGroup group =
          DistantGroup.find(
              systems.start("client", discovering(systems, "a") + client), "counter")) {
        assertThat(group.propose(new byte[1], Duration.ofSeconds(20)))
            .succeedsWithin(Duration.ofSeconds(21))
            .isInstanceOf(Outcome.Committed.class);
        assertThat(DistantGroup.find(systems.running("client"), "coordination"))
            .extracting(other ->
                other
                    .propose(new byte[1], Duration.ofSeconds(1))
                    .toCompletableFuture()
                    .join()
                    .toString())
            .asString()
            .contains("no member of the group 'coordination' runs at");
      }
    }
  }
}
