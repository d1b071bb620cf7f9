package io.pekkoraft.simulated;

import static io.pekkoraft.simulated.SharedProcesses.LIMIT;
import static io.pekkoraft.simulated.SharedProcesses.why;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Codec;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.cluster.DistantGroup;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.structures.RaftStructures;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests a {@code RaftStructures} that has been closed, or whose remote client has been closed, or
 * whose member has stopped.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
final class ClosedStructuresTest {
  private static final Duration AT_ONCE = Duration.ofMillis(300);

  private final SharedProcesses all = new SharedProcesses();
  private final ApplicationCluster cluster = all.cluster;

  @AfterEach
  void stop() {
    cluster.close();
  }

  private List<CompletionStage<? extends TypedOutcome<?>>> calls(RaftStructures own) {
    return all.on(
        "b",
        any ->
            List.of(
                own.map("m", Codec.text()).put("k", "v"),
                own.map("m", Codec.text()).get("k"),
                own.map("m", Codec.text()).update("k", value -> "w"),
                own.map("m", Codec.text()).register("free", "v"),
                own.counter("c").add(1),
                own.lock("free").tryAcquire(),
                own.lock("free").withLock(CompletableFuture::completedFuture)));
  }

  private List<CompletionStage<? extends TypedOutcome<?>>> waits(RaftStructures own) {
    all.done("a", one -> one.lock("taken").acquire());
    all.done("a", one -> one.map("m", Codec.text()).register("taken", "v"));
    List<CompletionStage<? extends TypedOutcome<?>>> waits =
        all.on(
            "b",
            any ->
                List.of(
                    own.lock("taken").acquire(LIMIT),
                    own.map("m", Codec.text()).register("taken", "w", LIMIT)));
    cluster.elapse(Duration.ofSeconds(1));
    return waits;
  }

  private void failAtOnce(List<CompletionStage<? extends TypedOutcome<?>>> stages, String reason) {
    for (CompletionStage<? extends TypedOutcome<?>> stage : stages) {
      TypedOutcome<?> outcome = cluster.await("the refusal", AT_ONCE, stage);
      assertThat(why(outcome).toString()).contains(reason);
      assertThat(outcome.mayBeDone()).isFalse();
    }
  }

  private void close(Runnable close) {
    cluster.machine("b").run(close);
  }

  @Test
  void new_and_waiting_calls_fail_at_once_when_the_structures_are_closed() {
    RaftStructures own = all.on("b", one -> one);
    var waits = waits(own);

    close(own::close);

    failAtOnce(waits, "this RaftStructures was closed");
    failAtOnce(calls(own), "this RaftStructures was closed");
    assertThat(waits)
        .allMatch(one -> why(one.toCompletableFuture().join()).cause() == Outcome.Cause.CLOSED);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void close_reports_whether_the_group_has_released_the_locks(boolean byMember) {
    RaftStructures own = byMember ? all.on("b", one -> one) : all.remote("b");
    RaftStructures cutOff = byMember ? all.on("c", one -> one) : all.remote("c");
    all.done("b", any -> own.lock("one").acquire());
    all.done("c", any -> cutOff.lock("other").acquire());

    boolean isFreed = all.await(all.ask("b", any -> own.closeAsync()));
    List<String> owners = all.done("a", one -> one.lock("one").owners());
    assertThat(isFreed).isTrue();
    assertThat(owners).isEmpty();

    cluster.isolate("a");
    cluster.isolate("c");
    boolean isFreedInOutage = all.await(all.ask("c", any -> cutOff.closeAsync()));
    assertThat(isFreedInOutage).isFalse();
  }

  @Test
  void a_watch_ends_at_once_when_the_structures_are_closed() {
    RaftStructures own = all.on("b", one -> one);
    all.done("b", one -> one.counter("c").add(1));
    var watch =
        cluster.on(
            "b", system -> own.map("m", Codec.text()).watch("").runWith(Sink.ignore(), system));
    cluster.elapse(AT_ONCE);

    close(own::close);

    cluster.await("the end", AT_ONCE, watch.toCompletableFuture()::isCompletedExceptionally);
  }

  @Test
  void new_and_waiting_calls_fail_at_once_when_the_remote_client_is_closed() {
    DistantGroup client =
        cluster.on("b", system -> DistantGroup.at(system, "shared", "pekko://application@a:2551"));
    RaftStructures own = cluster.on("b", system -> RaftStructures.of(system, client, LIMIT));
    var waits = waits(own);

    close(client::close);

    failAtOnce(waits, "this client was closed");
    failAtOnce(calls(own), "this client was closed");
  }

  @Test
  void new_and_waiting_calls_fail_at_once_when_the_member_is_stopped() {
    RaftStructures own = all.on("b", one -> one);
    var waits = waits(own);

    all.await(
        cluster.on("b", system -> PekkoRaft.get(system).group("shared").orElseThrow().stop(LIMIT)));

    failAtOnce(calls(own), "stopped");
    failAtOnce(waits, "stopped");
  }
}
