package io.pekkoraft.journal.client;

import static io.pekkoraft.api.ReadConsistency.linearizable;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.journal.client.JournalProcesses.Caller;
import io.pekkoraft.journal.protocol.EntityEvent;
import io.pekkoraft.journal.protocol.JournalPage;
import io.pekkoraft.journal.protocol.SerializedValue;
import io.pekkoraft.journal.protocol.Topic;
import io.pekkoraft.simulated.Backup;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * A waiting live query wakes up when an event that it selects is written, or when the epoch
 * changes.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class NewsAcrossRestoreTest {
  private static final JournalClientSettings SETTINGS =
      JournalClientSettings.of(Duration.ofSeconds(10), 1 << 20);
  private static final SerializedValue VALUE = new SerializedValue(1, "", new byte[0]);

  private final JournalProcesses group = new JournalProcesses();
  private final Caller client = group.new Caller("d", SETTINGS);

  @AfterEach
  void stop() {
    group.cluster.close();
  }

  private static List<EntityEvent> event(long number) {
    return List.of(new EntityEvent(number, "w", "", VALUE, null, List.of(), 0));
  }

  private JournalPage<?> read() {
    return client.call(it -> it.persistenceIds(0, 0, 1, linearizable()));
  }

  private CompletableFuture<Void> await(String id, JournalPage<?> page) {
    return client.start(it -> it.awaitWrite(Topic.eventsOf(id), page.index(), page.epoch()));
  }

  @Test
  void a_query_from_the_old_epoch_wakes_although_a_write_detected_the_restore_first(
      @TempDir Path files) {
    client.call(it -> it.write("x", 0, event(1)));
    Backup backup = group.backUp(files);
    for (long n = 2; n < 30; n++) {
      long number = n;
      client.call(it -> it.write("x", number - 1, event(number)));
    }
    JournalPage<?> page = read();
    group.restore(backup);
    client.failure(it -> it.write("x", 29, event(30)));

    CompletableFuture<Void> news = await("x", page);
    group.cluster.elapse(Duration.ofSeconds(30));
    assertThat(news).isDone();
  }

  @Test
  void each_write_wakes_its_query_although_the_leader_restarts_during_the_write() {
    List<CompletableFuture<Void>> waits = new ArrayList<>();
    JournalPage<?> page = read();
    for (int i = 0; i < 4; i++) {
      waits.add(await("id" + i, page));
    }
    for (int i = 0; i < 4; i++) {
      String id = "id" + i;
      String leader = group.leader();
      CompletableFuture<Void> written = client.start(it -> it.write(id, 0, event(1)));
      group.cluster.elapse(Duration.ofMillis(i));
      group.cluster.crash(leader);
      group.cluster.start(leader);
      group.cluster.await("the write", JournalProcesses.PATIENCE, written::isDone);
      written.join();
      group.cluster.await("the query wakes", JournalProcesses.PATIENCE, waits.get(i)::isDone);
    }
  }
}
