package io.pekkoraft.cluster.example;

import static io.pekkoraft.cluster.example.CounterApp.COUNTER;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.RaftStatus.Role;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.message.PeerMessage.PreVoteReply;
import io.pekkoraft.singleton.RaftSingleton;
import io.pekkoraft.singleton.RaftSingletonActor;
import io.pekkoraft.singleton.example.InvoiceNumbers;
import io.pekkoraft.singleton.example.InvoiceTable;
import io.pekkoraft.testkit.Cluster;
import io.pekkoraft.testkit.HeldMessage;
import io.pekkoraft.testkit.Hold;
import io.pekkoraft.testkit.RaftTestKit;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.junit.RaftTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.junit.jupiter.api.Test;

/** Runs the examples of the README. */
class ReadmeTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final String CONFIG =
      """
      include classpath("pekko-raft-application.conf")
      pekko.actor.serialization-bindings {
        "io.pekkoraft.singleton.example.CborSerializable" = jackson-cbor
      }
      """;

  // docs: begin test
  static final RaftTestKit KIT = RaftTestKit.replicating(COUNTER);

  @RaftTest(seeds = 20)
  void a_stale_pre_vote_grant_starts_no_election(Cluster cluster) {
    List<String> followers = cluster.others(cluster.awaitLeader());
    String asker = followers.get(0);
    cluster.awaitConverged();

    // The leader's heartbeats are late, so one follower asks for pre-votes, and the other grants.
    Hold<Heartbeat> heartbeats = cluster.hold(Heartbeat.class);
    Hold<PreVoteReply> replies = cluster.hold(PreVoteReply.class, followers.get(1), asker);
    cluster.hold(PreVoteReply.class); // no other reply arrives either
    cluster.await("a reply", Duration.ofSeconds(5), () -> !replies.messages().isEmpty());
    HeldMessage<PreVoteReply> grant = replies.messages().get(0);
    assertThat(grant.message().verdict().granted()).isTrue();

    heartbeats.releaseAll(); // the leader is heard again, so the grant is stale
    grant.deliverCopy();
    assertThat(cluster.role(asker)).isEqualTo(Role.FOLLOWER);

    cluster.awaitRole(asker, Role.PRE_CANDIDATE, 5_000); // the grant must not count in later rounds
    grant.release();
    assertThat(cluster.role(asker)).isEqualTo(Role.PRE_CANDIDATE);
  }

  // docs: end

  @RaftTest(seeds = 20)
  void the_count_survives_a_crash_of_the_leader(Cluster cluster) {
    String leader = cluster.awaitLeader();
    cluster.await(cluster.ref(leader, COUNTER).ask(5L));

    cluster.crash(leader);
    String survivor = cluster.others(leader).get(0);
    assertThat(cluster.await(cluster.ref(survivor, COUNTER).ask(1L))).isEqualTo(6);
  }

  private static CompletionStage<InvoiceNumbers.Issued> startAndTakeNumber(
      ActorSystem<?> system, InvoiceTable table) {
    // docs: begin singleton
    RaftSingletonActor<InvoiceNumbers.Command> actor =
        RaftSingletonActor.of(token -> InvoiceNumbers.create(table, token), "invoice-numbers")
            .withStopMessage(InvoiceNumbers.Stop.STOP);
    ActorRef<InvoiceNumbers.Command> proxy = RaftSingleton.get(system).init(actor);
    // docs: end
    return AskPattern.ask(proxy, InvoiceNumbers.Next::new, LIMIT, system.scheduler());
  }

  @Test
  void three_processes_share_the_counter_and_the_singleton_from_their_first_request() {
    InvoiceTable table = new InvoiceTable();
    List<CompletionStage<Long>> counts = new ArrayList<>();
    List<CompletionStage<Long>> numbers = new ArrayList<>();
    ApplicationTestKit kit =
        ApplicationTestKit.of(system -> {
          counts.add(PekkoRaft.get(system).start(COUNTER).ask(1L));
          numbers.add(startAndTakeNumber(system, table).thenApply(InvoiceNumbers.Issued::number));
        });
    try (ApplicationCluster cluster = kit.config(CONFIG).start()) {
      for (List<CompletionStage<Long>> replies : List.of(counts, numbers)) {
        assertThat(replies.stream().map(reply -> cluster.await("a reply", LIMIT, reply)))
            .containsExactlyInAnyOrder(1L, 2L, 3L);
      }
    }
  }
}
