package io.pekkoraft.replicated.example;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.replicated.ReplicatedRef;
import io.pekkoraft.replicated.example.Tasks.Claim;
import io.pekkoraft.replicated.example.Tasks.Complete;
import io.pekkoraft.replicated.example.Tasks.CountOpen;
import io.pekkoraft.replicated.example.Tasks.Enqueue;
import io.pekkoraft.replicated.example.Tasks.Task;
import io.pekkoraft.testkit.Cluster;
import io.pekkoraft.testkit.RaftTestKit;
import io.pekkoraft.testkit.junit.RaftTest;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;

/** The work queue that docs/replicated-state.md describes. */
class TasksTest {
  private final Map<String, String> mails = new HashMap<>();
  private int bugs;
  private final Tasks definition =
      new Tasks((text, key) -> {
        if (bugs-- > 0) {
          throw new UnsupportedOperationException("no mail today");
        }
        mails.put(key, text);
        return CompletableFuture.completedFuture(Done.done());
      });

  final RaftTestKit kit = RaftTestKit.replicating(definition);

  @RaftTest(seeds = 2)
  void the_task_of_a_dead_worker_is_handed_out_again(Cluster cluster) {
    cluster.ask("a", new Enqueue("report"));
    Task first = cluster.ask("a", new Claim()).orElseThrow();
    cluster.crash("a");

    cluster.elapse(Tasks.CLAIM.minusSeconds(5));
    assertThat(cluster.ask("b", new Claim())).isEmpty();
    cluster.elapse(Duration.ofSeconds(15));
    Task second = cluster.ask("b", new Claim()).orElseThrow();

    assertThat(second.token()).isGreaterThan(first.token());
    assertThat(cluster.ask("c", new Complete(first))).isFalse();
    assertThat(cluster.ask("b", new Complete(second))).isTrue();
    cluster.elapse(Tasks.CLAIM.plusSeconds(5));
    assertThat(cluster.ask("b", new Claim())).isEmpty();
    assertThat(mails.values())
        .singleElement()
        .asString()
        .startsWith("report was done at 2026-01-01T00:01:");
  }

  @RaftTest(seeds = 1)
  void an_effect_that_throws_is_an_error_of_the_test_and_is_tried_again(Cluster cluster) {
    var errors = cluster.expectError(UnsupportedOperationException.class);
    bugs = 1;
    cluster.ask("a", new Enqueue("report"));
    cluster.ask("a", new Complete(cluster.ask("a", new Claim()).orElseThrow()));

    cluster.await("the mail", Duration.ofSeconds(1), () -> !mails.isEmpty());
    assertThat(errors).hasSize(1);
  }

  @RaftTest(seeds = 2)
  void a_worker_waits_for_work(Cluster cluster) {
    ReplicatedRef<Tasks.State> tasks = cluster.ref("c", definition);
    // docs: begin watch
    CompletionStage<Integer> work =
        tasks.await(new CountOpen(), open -> open > 0, Duration.ofHours(1));
    // docs: end
    cluster.elapse(Duration.ofSeconds(25));
    assertThat(work).isNotDone();

    cluster.ask("a", new Enqueue("report"));
    cluster.elapse(Duration.ofMillis(200));
    assertThat(work).isCompletedWithValue(1);
  }

  @RaftTest(seeds = 2)
  void a_task_that_is_enqueued_repeatedly_with_one_idempotency_key_is_added_once(Cluster cluster) {
    for (String member : cluster.members()) {
      var tasks = cluster.ref(member, definition);
      cluster.await(tasks.askOnce("report", Duration.ofMinutes(10), new Enqueue("report")));
    }

    assertThat(cluster.read("a", new CountOpen())).isOne();
  }
}
