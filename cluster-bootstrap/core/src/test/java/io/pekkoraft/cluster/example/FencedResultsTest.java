package io.pekkoraft.cluster.example;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Codec;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.structures.RaftMap;
import io.pekkoraft.structures.RaftStructures;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.junit.ApplicationTest;
import java.time.Duration;
import java.util.IdentityHashMap;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;

/** Runs the example of docs/locks.md in which a map checks the fencing token. */
class FencedResultsTest {
  private final IdentityHashMap<ActorSystem<?>, RaftStructures> shared = new IdentityHashMap<>();

  final ApplicationTestKit kit =
      ApplicationTestKit.of(system -> shared.put(system, Shared.start(system)));

  @ApplicationTest(seeds = 1)
  void an_earlier_holder_cannot_write_after_a_later_one_has_stored_its_token(
      ApplicationCluster cluster) {
    RaftStructures structures = Objects.requireNonNull(shared.get(cluster.system("a")));
    RaftMap<String> results = structures.map("results", Codec.text());
    FencedResults earlier = new FencedResults(results, 9);
    FencedResults later = new FencedResults(results, 10);

    answer(cluster, earlier::fence);
    assertThat(answer(cluster, () -> earlier.put("report", "first"))).isTrue();

    answer(cluster, later::fence);
    assertThat(answer(cluster, () -> later.put("report", "second"))).isTrue();

    answer(cluster, earlier::fence);
    assertThat(answer(cluster, () -> earlier.put("report", "late"))).isFalse();
    assertThat(answer(cluster, () -> results.get("result/report")).value()).isEqualTo("second");
  }

  private static <T> T answer(
      ApplicationCluster cluster, Supplier<CompletionStage<TypedOutcome<T>>> request) {
    CompletionStage<TypedOutcome<T>> stage = cluster.on("a", system -> request.get());
    return cluster.await("an answer", Duration.ofSeconds(30), stage).answer();
  }
}
