package io.pekkoraft.cluster.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.replicated.ReplicatedValueRef;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the examples of {@code docs/embedding.md} on simulated processes. */
@Tag("slow")
class ShopTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  // Keyed by identity, because actor systems with the same name are equal.
  private final IdentityHashMap<ActorSystem<?>, ReplicatedValueRef<Long, Long>> counters =
      new IdentityHashMap<>();
  private final ApplicationCluster cluster =
      ApplicationTestKit.of(system -> counters.put(system, Shop.start(system)))
          .config("include classpath(\"pekko-raft-application.conf\")")
          .start();

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void an_order_counts_once_and_an_isolated_leader_says_whether_a_command_may_have_counted() {
    List<String> log = new ArrayList<>();
    cluster.on("a", system -> Shop.reportLeaders(counter("a"), log::add));
    for (String process : cluster.names()) {
      assertThat(answer(process, Shop::addOrder)).isEqualTo(1);
    }
    assertThat(answer("b", Shop::add)).isEqualTo("The count is 2");
    cluster.elapse(Duration.ofSeconds(1));
    assertThat(answer("c", Shop::read)).isEqualTo(2);

    String leader = cluster.names().stream().filter(this::leads).findFirst().orElseThrow();
    assertThat(log).last().isEqualTo("The leader is " + leader);
    cluster.isolate(leader);
    assertThat(answer(leader, Shop::add)).isEqualTo("Perhaps counted");
    assertThat(answer(leader, Shop::add)).startsWith("Not counted");
  }

  @Test
  void the_last_running_member_can_be_stopped_and_started_again_and_then_deleted() {
    assertThat(answer("a", Shop::add)).isEqualTo("The count is 1");
    cluster.others("a").forEach(cluster::terminate);
    answer("a", counter -> Shop.delete(cluster.system("a"), counter));
    assertThat(PekkoRaft.get(cluster.system("a")).group("counter")).isEmpty();
  }

  @Test
  void a_start_that_fails_ends_the_actor_system() {
    ActorSystem<?> system = cluster.system("a");
    cluster.on(
        "a",
        second ->
            assertThatThrownBy(() -> Shop.start(second)).isInstanceOf(IllegalStateException.class));
    cluster.await("the end", LIMIT, () -> system.whenTerminated().isCompleted());
  }

  private boolean leads(String process) {
    return counter(process).member().leadership() != null;
  }

  private ReplicatedValueRef<Long, Long> counter(String process) {
    return Objects.requireNonNull(counters.get(cluster.system(process)));
  }

  private <T> T answer(
      String process, Function<ReplicatedValueRef<Long, Long>, CompletionStage<T>> request) {
    CompletionStage<T> asked = cluster.on(process, system -> request.apply(counter(process)));
    return cluster.await("an answer", LIMIT, asked);
  }
}
