package io.pekkoraft.replicated.example;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.replicated.example.Tasks.Claim;
import io.pekkoraft.replicated.example.Tasks.Complete;
import io.pekkoraft.replicated.example.Tasks.Enqueue;
import io.pekkoraft.replicated.example.Tasks.Task;
import io.pekkoraft.testkit.Cluster;
import io.pekkoraft.testkit.junit.RaftTest;
import java.time.Duration;

/** The work queue that docs/replicated-state.md describes. */
class TasksTest {

  @RaftTest(replicated = Tasks.class, seeds = 2)
  void the_task_of_a_dead_worker_is_handed_out_again(Cluster cluster) {
    cluster.ask("a", new Enqueue("mail"));
    Task first = cluster.ask("a", new Claim(0)).orElseThrow();
    cluster.crash("a");

    assertThat(cluster.ask("b", new Claim(Tasks.CLAIM_MILLIS - 1))).isEmpty();
    Task second = cluster.ask("b", new Claim(Tasks.CLAIM_MILLIS)).orElseThrow();

    assertThat(second.id()).isEqualTo("mail");
    assertThat(cluster.ask("c", new Complete(first))).isFalse();
    assertThat(cluster.ask("b", new Complete(second))).isTrue();
    assertThat(cluster.ask("b", new Claim(10 * Tasks.CLAIM_MILLIS))).isEmpty();
  }

  @RaftTest(replicated = Tasks.class, seeds = 2)
  void a_task_that_is_enqueued_repeatedly_with_one_idempotency_key_is_added_once(Cluster cluster) {
    for (String member : cluster.members()) {
      var tasks = cluster.ref(member, new Tasks());
      cluster.await(tasks.askOnce("mail", Duration.ofMinutes(10), new Enqueue("mail")));
    }

    assertThat(cluster.await(cluster.ref("a", new Tasks()).state()).open()).hasSize(1);
  }
}
