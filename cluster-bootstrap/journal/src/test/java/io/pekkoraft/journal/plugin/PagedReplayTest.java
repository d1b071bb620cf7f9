package io.pekkoraft.journal.plugin;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.group.JournalGroup;
import io.pekkoraft.journal.protocol.EntityEvent;
import io.pekkoraft.journal.protocol.SerializedValue;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Between two pages of an entity's replay, another instance of the entity, which still owns the
 * persistence id, deletes events.
 */
class PagedReplayTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final long EVENTS = 1010;

  private final ApplicationCluster cluster =
      ApplicationTestKit.of(system -> {})
          .config("include classpath(\"pekko-raft-journal.conf\")")
          .processes(1)
          .start();
  private final JournalClient client = JournalGroup.of(cluster.system("a")).clients().all().get(0);
  private final List<EntityEvent> replayed = new ArrayList<>();

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void a_replay_fails_if_a_deletion_overtakes_it() {
    replayWithDeletion("behind", 1000);
    assertThat(replayed).hasSize((int) EVENTS);
    assertThatThrownBy(() -> replayWithDeletion("ahead", 1001)).hasMessageContaining("deleted");
    assertThatThrownBy(() -> replayWithDeletion("all", EVENTS)).hasMessageContaining("deleted");
  }

  private void replayWithDeletion(String id, long deletedTo) {
    SerializedValue payload = new SerializedValue(1, "", new byte[0]);
    List<EntityEvent> events =
        LongStream.rangeClosed(1, EVENTS)
            .mapToObj(number -> new EntityEvent(number, "w", "", payload, null, List.of(), 0))
            .toList();
    await(() -> client.write(id, 0, events));

    List<Runnable> deliveries = new ArrayList<>();
    PagedReplay replay =
        new PagedReplay(
            client,
            deliveries::add,
            id,
            EVENTS,
            null,
            event -> completedFuture(replayed.add(event)),
            PagedReplay.Pace.UNLIMITED);
    CompletionStage<Void> done = cluster.on("a", system -> replay.start(1, Long.MAX_VALUE));
    cluster.await("the first page", LIMIT, () -> deliveries.size() == 1);
    await(() -> client.deleteTo(id, deletedTo));
    cluster.machine("a").run(deliveries.get(0));
    cluster.elapse(Duration.ofSeconds(1));
    deliveries.stream().skip(1).forEach(cluster.machine("a")::run);
    await(() -> done);
  }

  private void await(Supplier<CompletionStage<Void>> request) {
    CompletionStage<Boolean> answer = cluster.on("a", any -> request.get().thenApply(no -> true));
    cluster.await("an answer", LIMIT, answer);
  }
}
