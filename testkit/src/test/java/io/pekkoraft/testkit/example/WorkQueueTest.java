package io.pekkoraft.testkit.example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.RaftSession;
import io.pekkoraft.testkit.Cluster;
import io.pekkoraft.testkit.Determinism;
import io.pekkoraft.testkit.junit.RaftTest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Shows how to test timers, sessions and idempotency keys in virtual time. */
class WorkQueueTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private static String answer(Cluster cluster, CompletionStage<Outcome> asked) {
    CompletableFuture<Outcome> answer = asked.toCompletableFuture();
    cluster.await("an answer", TIMEOUT, answer::isDone);
    assertThat(answer.join()).isInstanceOf(Outcome.Committed.class);
    return new String(((Outcome.Committed) answer.join()).result(), UTF_8);
  }

  private static String ask(Cluster cluster, RaftSession worker, String command) {
    return answer(cluster, worker.propose(command.getBytes(UTF_8), TIMEOUT));
  }

  @RaftTest(stateMachine = WorkQueue.class, seeds = 5)
  void a_task_is_given_to_another_worker_if_the_first_one_is_slow_or_gone(Cluster cluster) {
    RaftGroup group = cluster.group(cluster.awaitLeader());
    RaftSession slow = group.session(Duration.ofMinutes(5));
    RaftSession quick = group.session(Duration.ofMinutes(5));
    assertThat(ask(cluster, quick, "add mail")).isEqualTo("added");
    assertThat(ask(cluster, slow, "take")).isEqualTo("mail");
    assertThat(ask(cluster, quick, "take")).isEmpty();

    cluster.elapse(Duration.ofSeconds(61)); // virtual time, so the test does not wait
    assertThat(ask(cluster, quick, "take")).isEqualTo("mail");

    quick.close(); // if the worker crashed instead, its session would expire in five minutes
    cluster.elapse(Duration.ofSeconds(1));
    assertThat(ask(cluster, slow, "take")).isEqualTo("mail");
    assertThat(ask(cluster, slow, "done mail")).isEqualTo("thanks");
  }

  @RaftTest(stateMachine = WorkQueue.class)
  void a_timer_still_fires_after_a_change_of_leader(Cluster cluster) {
    String old = cluster.awaitLeader();
    String other = cluster.others(old).get(0);
    RaftSession worker = cluster.group(other).session(Duration.ofMinutes(5));
    ask(cluster, worker, "add mail");
    assertThat(ask(cluster, worker, "take")).isEqualTo("mail");
    assertThat(worker.id()).isPositive();
    cluster.elapse(Duration.ofSeconds(30));
    cluster.crash(old);
    assertThat(ask(cluster, worker, "take")).isEmpty(); // retried until there is a leader
    cluster.elapse(Duration.ofSeconds(25));
    assertThat(ask(cluster, worker, "take")).isEmpty();
    cluster.elapse(Duration.ofSeconds(15)); // the change of leader delays the timer
    assertThat(ask(cluster, worker, "take")).isEqualTo("mail");
  }

  @RaftTest(stateMachine = WorkQueue.class)
  void a_command_with_an_idempotency_key_takes_effect_once(Cluster cluster) {
    String leader = cluster.awaitLeader();
    byte[] add = "add mail".getBytes(UTF_8);
    for (String name : cluster.members()) {
      RaftGroup group = cluster.group(name);
      CompletionStage<Outcome> asked = group.proposeOnce("k", Duration.ofMinutes(1), add, TIMEOUT);
      assertThat(answer(cluster, asked)).isEqualTo("added");
    }
    assertThat(answer(cluster, cluster.group(leader).propose(add, TIMEOUT))).isEqualTo("known");
  }

  @RaftTest(stateMachine = WorkQueue.class)
  void a_command_with_a_key_fails_with_no_leader_if_its_member_is_down(Cluster cluster) {
    String down = cluster.awaitLeader();
    cluster.crash(down);
    byte[] add = "add mail".getBytes(UTF_8);
    CompletionStage<Outcome> asked =
        cluster.group(down).proposeOnce("k", Duration.ofMinutes(1), add, Duration.ofSeconds(10));
    cluster.elapse(Duration.ofSeconds(11));
    assertThat(asked.toCompletableFuture().getNow(null)).isInstanceOf(Outcome.NoLeader.class);
  }

  @Test
  void the_queue_and_its_timers_are_deterministic() {
    List<String> commands = List.of("add a", "take", "add b", "take", "take", "done a", "add c");
    Determinism.check(
        WorkQueue::new,
        IntStream.range(0, 200).mapToObj(i -> commands.get(i % 7).getBytes(UTF_8)).toList());
  }
}
