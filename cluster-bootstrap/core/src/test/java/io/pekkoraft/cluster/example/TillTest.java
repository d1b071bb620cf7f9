package io.pekkoraft.cluster.example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.api.Codec;
import io.pekkoraft.api.Codecs;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.api.TypedOutcome.Unanswered;
import io.pekkoraft.api.TypedRaftClient;
import io.pekkoraft.cluster.DistantGroup;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.cluster.example.TypedBank.Transfer;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Three simulated members run a {@link TypedBank}. A fourth process, the till, uses it as a remote
 * client.
 */
class TillTest {
  private static final Duration SOON = Duration.ofSeconds(20);

  private final ApplicationCluster cluster =
      ApplicationTestKit.of(TillTest::start)
          .config("include classpath(\"pekko-raft-application.conf\")\npekko.loglevel = ERROR")
          .config("a", members())
          .config("b", members())
          .config("c", members())
          .config("d", "pekko-raft.node { id = \"\", data-dir = \"\" }")
          .processes(4)
          .seed(1)
          .start();

  private static String members() {
    return """
    pekko-raft.node.members = [
      { id = a, host = a, port = 2551 }, { id = b, host = b, port = 2551 }, { id = c, host = c, port = 2551 }
    ]
    """;
  }

  private static void start(ActorSystem<?> system) {
    if (!system.settings().config().getString("pekko-raft.node.id").isEmpty()) {
      PekkoRaft.get(system).start("bank", new TypedBank(system));
    }
  }

  /** Runs in a process without a member. One of the two addresses has to answer. */
  private static TypedRaftClient<Transfer, String, Long> till(ActorSystem<?> system) {
    DistantGroup bank =
        DistantGroup.at(system, "bank", "pekko://application@a:2551", "pekko://application@b:2551");
    return TypedRaftClient.of(bank, TypedBank.codecs(system));
  }

  @AfterEach
  void end() {
    cluster.close();
  }

  private <A> TypedOutcome<A> ask(
      String process, Function<ActorSystem<?>, CompletionStage<TypedOutcome<A>>> question) {
    return cluster.await("an answer", SOON.plusSeconds(1), cluster.on(process, question));
  }

  private long balance(TypedRaftClient<Transfer, String, Long> bank, String account) {
    return ask("d", system -> bank.read(account, ReadConsistency.linearizable(), SOON)).answer();
  }

  @Test
  void each_transfer_is_done_once_though_a_member_dies() {
    TypedRaftClient<Transfer, String, Long> till = cluster.on("d", TillTest::till);
    List<CompletionStage<TypedOutcome<Long>>> asked = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      asked.add(cluster.on("d", system -> till.propose(new Transfer("ann", "bob", 5), SOON)));
      if (i == 50) {
        cluster.await("an answer", SOON, asked.get(0));
        cluster.crash(leader());
      }
    }
    for (CompletionStage<TypedOutcome<Long>> one : asked) {
      assertThat(cluster.await("an answer", SOON, one).answer()).isNegative();
    }
    assertThat(balance(till, "ann")).isEqualTo(-500);
    assertThat(balance(till, "bob")).isEqualTo(500);
  }

  private RaftMember member(String name) {
    return PekkoRaft.get(cluster.system(name)).group("bank").orElseThrow();
  }

  private String leader() {
    return List.of("a", "b", "c").stream()
        .filter(name -> member(name).leadership() != null)
        .findFirst()
        .orElseThrow();
  }

  @Test
  void a_codec_failure_is_reported_to_the_caller_and_the_group_keeps_working() {
    cluster.expectError(IllegalArgumentException.class);
    Codec<Transfer> broken =
        Codec.of(
            transfer -> {
              if (transfer.cents() < 0) {
                throw new IllegalArgumentException("no money");
              }
              return "half a transfer".getBytes(UTF_8);
            },
            Transfer::ofBytes);
    TypedRaftClient<Transfer, String, Long> till = cluster.on("d", TillTest::till);
    TypedRaftClient<Transfer, String, Long> other =
        cluster.on(
            "d",
            system -> {
              Codecs<Transfer, String, Long> codecs = TypedBank.codecs(system);
              return TypedRaftClient.of(
                  DistantGroup.at(system, "bank", "pekko://application@c:2551"),
                  new Codecs<>(broken, codecs.queries(), codecs.answers()));
            });
    TypedOutcome<Long> unwritten =
        ask("d", system -> other.propose(new Transfer("ann", "bob", -5), SOON));
    assertThat(why(unwritten))
        .isEqualTo(
            new Outcome.Rejected(
                "the command cannot be written: java.lang.IllegalArgumentException: no money"));
    TypedOutcome<Long> unread =
        ask("d", system -> other.propose(new Transfer("ann", "bob", 5), SOON));
    assertThat(why(unread).toString()).contains("Rejected", "its codec cannot read it back");
    assertThatThrownBy(unread::answer).isInstanceOf(NoSuchElementException.class);

    TypedOutcome<Long> done = ask("d", system -> till.propose(new Transfer("ann", "bob", 5), SOON));
    assertThat(done.answer()).isEqualTo(-5);
    assertThat(balance(till, "bob")).isEqualTo(5);
  }

  private static Outcome why(TypedOutcome<Long> outcome) {
    assertThat(outcome).isInstanceOf(Unanswered.class);
    return ((Unanswered<Long>) outcome).why();
  }
}
