package com.example;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedValue;
import io.pekkoraft.replicated.ReplicatedValueRef;
import io.pekkoraft.singleton.RaftSingleton;
import io.pekkoraft.singleton.RaftSingletonActor;
import io.pekkoraft.testkit.Cluster;
import io.pekkoraft.testkit.RaftTestKit;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the requests in a failure report. The test is outside the library's packages, because the
 * kit tells the application's messages from its own by their package.
 */
@Tag("slow")
class ReportedRequestsTest {
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final ReplicatedValue<Long, Long> COUNTER =
      Replicated.of("counter", 0L, Long.class, Long::sum);

  public record Square(int number, ActorRef<Integer> replyTo) {}

  private final List<ActorRef<Square>> proxies = new ArrayList<>();
  private final List<ReplicatedValueRef<Long, Long>> counters = new ArrayList<>();

  private void main(ActorSystem<?> system) {
    Behavior<Square> squares =
        Behaviors.receiveMessage(square -> {
          square.replyTo().tell(square.number() * square.number());
          return Behaviors.same();
        });
    proxies.add(RaftSingleton.get(system).init(RaftSingletonActor.of(token -> squares, "squares")));
    counters.add(PekkoRaft.get(system).start(COUNTER));
  }

  private void ask(ApplicationCluster cluster, int process, int number) {
    ActorRef<Square> proxy = proxies.get(process);
    var unused =
        cluster.on(
            cluster.names().get(process),
            system ->
                AskPattern.<Square, Integer>ask(
                    proxy, replyTo -> new Square(number, replyTo), SECOND, system.scheduler()));
  }

  @Test
  void an_application_shows_its_asks_and_commands_with_their_outcomes() {
    ApplicationTestKit kit =
        ApplicationTestKit.of(this::main)
            .config(
                """
                include classpath("pekko-raft-application.conf")
                pekko.actor.serialization-bindings {
                  "com.example.ReportedRequestsTest$Square" = jackson-json
                }
                """);
    try (ApplicationCluster cluster = kit.start()) {
      cluster.elapse(SECOND.multipliedBy(5));
      for (int process = 0; process < 3; process++) {
        ask(cluster, process, process + 2);
      }
      var count = cluster.on("b", system -> counters.get(1).ask(7L));
      cluster.await("a count", SECOND, count);
      cluster.isolate("c");
      cluster.elapse(SECOND);
      ask(cluster, 2, 5);
      cluster.elapse(SECOND.multipliedBy(2));
      ask(cluster, 2, 6);

      assertThat(cluster.choices().story().text())
          .containsSubsequence(
              "a asks Square[number=2, replyTo=...] => 4",
              "isolate c",
              "c asks Square[number=5, replyTo=...] => timed out",
              "c asks Square[number=6, replyTo=...] => no answer")
          .containsOnlyOnce("b asks Square[number=3, replyTo=...] => 9")
          .containsOnlyOnce("=> 7");
    }
  }

  @Test
  void a_group_shows_the_requests_around_a_fault_long_before_the_end() {
    Cluster cluster = RaftTestKit.replicating(COUNTER).start();
    String leader = cluster.awaitLeader();
    ReplicatedValueRef<Long, Long> counter = cluster.ref(cluster.others(leader).get(0), COUNTER);
    for (int count = 1; count <= 200; count++) {
      if (count == 100) {
        cluster.crash(leader);
      }
      cluster.await(counter.ask(1L));
      cluster.elapse(100);
    }
    assertThat(cluster.choices().story().text())
        .containsSubsequence("=> 99\n", "crash " + leader, "=> 100\n", "=> 200\n")
        .doesNotContain("=> 150\n");
  }
}
