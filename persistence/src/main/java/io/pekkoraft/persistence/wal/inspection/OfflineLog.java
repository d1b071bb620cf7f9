package io.pekkoraft.persistence.wal.inspection;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.layout.Pieces;
import io.pekkoraft.persistence.file.DirectoryStorage;
import io.pekkoraft.persistence.file.DirectoryStorageProvider;
import io.pekkoraft.persistence.wal.format.EventRecord;
import io.pekkoraft.persistence.wal.format.Payload;
import io.pekkoraft.persistence.wal.format.RecordFormat;
import io.pekkoraft.persistence.wal.format.WalDamagedException;
import io.pekkoraft.persistence.wal.store.WalCallback;
import io.pekkoraft.persistence.wal.store.WalExecutors;
import io.pekkoraft.persistence.wal.store.WalSettings;
import io.pekkoraft.persistence.wal.store.WalStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.pekko.serialization.SerializerWithStringManifest;
import org.jspecify.annotations.Nullable;

/**
 * Writes a new write-ahead log without an actor system, for a node to open later. All work runs on
 * the caller's thread.
 */
public final class OfflineLog implements AutoCloseable {
  /**
   * The size of the segments that this class writes, which is the default of the setting {@code
   * segment-size}. Segments that a node adds later have the size that is configured on that node.
   */
  public static final int SEGMENT_SIZE = 64 << 20;

  private static final int BATCH_BYTES = 1 << 20;

  private final Deque<Runnable> tasks = new ArrayDeque<>();
  private final String writer = UUID.randomUUID().toString();
  private final WalStore store;

  private OfflineLog(Path directory) throws IOException {
    WalSettings settings =
        new WalSettings(directory, "", SEGMENT_SIZE, BATCH_BYTES, Duration.ofSeconds(1), 0, 2);
    store =
        WalStore.open(
            settings,
            new DirectoryStorageProvider(),
            new WalExecutors(tasks::add, tasks::add, (delay, task) -> {}));
  }

  /**
   * @param directory a directory that is empty or does not exist yet
   */
  public static OfflineLog create(Path directory) throws IOException {
    return new OfflineLog(directory);
  }

  /**
   * Writes the next event of a persistence id. The event is durable when this method returns.
   *
   * @param sequenceNr the event's sequence number. An id's numbers must start at 1 and have no gaps
   * @throws IOException if the write fails
   */
  public void write(
      String persistenceId, long sequenceNr, SerializerWithStringManifest serializer, Object event)
      throws IOException {
    Payload payload =
        new Payload(
            serializer.identifier(),
            serializer.manifest(event).getBytes(UTF_8),
            Pieces.of(serializer.toBinary(event)));
    write(EventRecord.of(persistenceId, sequenceNr, 0, "", writer, payload, null));
  }

  void write(EventRecord event) throws IOException {
    await(outcome -> store.write(List.of(event), outcome));
  }

  /** Preserves the highest sequence number of an id whose events are all deleted. */
  void keepHighest(String persistenceId, long highest) throws IOException {
    Payload none = Payload.of(0, "", RecordFormat.NO_BYTES);
    write(EventRecord.of(persistenceId, highest, 0, "", writer, none, null));
    await(outcome -> store.deleteTo(persistenceId, highest, outcome));
  }

  /**
   * Copies the events of the selected ids from another log. If an id may have lost events in the
   * source log, the new log records that too.
   *
   * @param directory the directory of the source log, which must not be in use
   */
  public void copyFrom(Path directory, Predicate<String> ids) throws IOException {
    try (DirectoryStorage files = DirectoryStorage.openExisting(directory)) {
      LogInspection log = LogInspection.of(files);
      List<LogInspection.PersistenceId> found;
      Set<String> lost;
      try {
        LogInspection.Contents contents = log.verify();
        found = contents.ids();
        lost = contents.lost();
      } catch (WalDamagedException damage) {
        LogInspection.Salvage salvage = log.salvageAll(damage);
        found = salvage.ids();
        lost = salvage.lost();
      }
      for (LogInspection.PersistenceId id : found) {
        if (ids.test(id.id())) {
          log.copy(id, this);
          if (lost.contains(id.id())) {
            await(outcome -> store.lose(id.id(), outcome));
          }
        }
      }
    }
  }

  private void await(Consumer<WalCallback> operation) throws IOException {
    boolean[] done = {false};
    @Nullable Throwable[] failure = {null};
    operation.accept(failed -> {
      failure[0] = failed;
      done[0] = true;
    });
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
    if (!done[0] || failure[0] != null) {
      throw new IOException("the log could not be written", failure[0]);
    }
  }

  @Override
  public void close() throws IOException {
    store.close();
  }
}
