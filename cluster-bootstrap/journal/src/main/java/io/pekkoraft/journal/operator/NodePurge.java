package io.pekkoraft.journal.operator;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.pekkoraft.client.ClientScheduler;
import io.pekkoraft.cluster.directory.DataDirectory;
import io.pekkoraft.cluster.member.LocalMember;
import io.pekkoraft.host.HostedMember;
import io.pekkoraft.journal.group.JournalPartition;
import io.pekkoraft.persistence.JournalEraser;
import io.pekkoraft.persistence.JournalSettings;
import io.pekkoraft.persistence.wal.WalStores;
import io.pekkoraft.persistence.wal.format.EventRecord;
import io.pekkoraft.persistence.wal.store.EventsLostException;
import io.pekkoraft.persistence.wal.store.WalStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.Done;

/** Physically removes the deleted data of the given partitions from this node's files. */
final class NodePurge {
  /**
   * The pause before and after log entries are dropped. The first pause lets followers receive the
   * entries, and the second lets the write-ahead log delete them.
   */
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private final RequestScope scope;
  private final TimeLimit limit;
  private final List<JournalPartition> partitions;
  private final List<String> leftovers = new CopyOnWriteArrayList<>();

  NodePurge(RequestScope scope, List<String> groups) {
    this.scope = scope;
    this.limit = scope.limit();
    this.partitions =
        groups.stream().map(name -> scope.journal().partition(name).orElseThrow()).toList();
  }

  CompletionStage<FieldTree> stores() {
    return scope
        .each(partitions, 1, partition -> partition.purge(limit.leftWithMargin()))
        .thenApplyAsync(
            purged -> {
              partitions.forEach(this::noteCopies);
              return result();
            },
            scope.mayBlock());
  }

  /**
   * Reports old copies of the partition's files that were kept for the operator, for example after
   * damage or a restore. They are not deleted, since they may hold the only copy of other data.
   */
  private void noteCopies(JournalPartition partition) {
    DataDirectory data = Objects.requireNonNull(scope.journal().localGroups().data());
    try {
      data.setAside(partition.name()).forEach(name -> noteCopy(data.path().resolve(name)));
      if (scope.journal().settings().usesRocksDb()) {
        noteCopies(data.store(partition.name()), "damaged-");
        // A restore or a recovery keeps the former directory inside or beside the new one.
        Path directory = data.path().toRealPath();
        noteCopies(directory, "kept-");
        Path parent = directory.resolve("..").normalize();
        noteCopies(parent, directory.getFileName() + ".kept-");
        // The manual tells the operator to add ".old" to the name of each data directory before a
        // restore or a recovery.
        noteCopies(parent, directory.getFileName() + ".old");
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private void noteCopies(Path directory, String prefix) throws IOException {
    if (Files.isReadable(directory)) {
      try (DirectoryStream<Path> copies =
          Files.newDirectoryStream(
              directory, file -> String.valueOf(file.getFileName()).startsWith(prefix))) {
        copies.forEach(this::noteCopy);
      }
    }
  }

  private void noteCopy(Object file) {
    leftovers.add(
        file
            + " was set aside, and may hold the data. Delete it when you need nothing else from"
            + " it.");
  }

  CompletionStage<FieldTree> log() {
    String plugin = scope.journal().here().configuration().journalPlugin();
    WalStore wal = WalStores.get(scope.system().classicSystem()).storeOrNull(plugin);
    if (wal == null) {
      throw new IllegalStateException(
          "The log cannot be purged, because the plugin "
              + plugin
              + " has no open write-ahead log.");
    }
    return scope
        .each(
            partitions,
            partitions.size(),
            partition -> drop(wal, partition, highestWritten(wal, partition)))
        .thenCompose(dropped -> limit.bound(wal.scrub()))
        .thenApply(setAside -> {
          setAside.forEach(name -> noteCopy("The log's file " + name));
          return result();
        });
  }

  /**
   * Returns the highest sequence number for each log that the write-ahead log holds for the
   * partition. This includes logs that a former member left behind.
   */
  private static Map<String, Long> highestWritten(WalStore wal, JournalPartition partition) {
    Map<String, Long> marks = new TreeMap<>();
    wal.forEachId((id, highest, deletedTo) -> {
      if (JournalSettings.isPersistenceId(id)
          && JournalSettings.groupOf(id).equals(partition.name())) {
        marks.put(id, highest);
      }
    });
    return marks;
  }

  /**
   * Compacts the member's log repeatedly, until the write-ahead log has deleted all records up to
   * the sequence numbers in {@code marks}.
   */
  private CompletionStage<Done> drop(
      WalStore wal, JournalPartition partition, Map<String, Long> marks) {
    limit.check();
    return partition
        .proposeNoOp(limit.left())
        .thenCompose(this::afterPause)
        .thenCompose(index -> cut(partition, index))
        .thenCompose(this::afterPause)
        .thenComposeAsync(
            wasCut -> {
              Map<String, Boolean> grows = new TreeMap<>();
              wal.forEachId((id, highest, deletedTo) -> {
                long mark = marks.getOrDefault(id, 0L);
                if (deletedTo < mark) {
                  grows.put(id, highest > mark);
                }
              });
              if (!wasCut || grows.containsValue(true)) {
                return drop(wal, partition, marks);
              }
              grows.keySet().stream()
                  .filter(id -> !isErased(wal, id))
                  .forEach(id ->
                      leftovers.add(
                          "Its write-ahead log keeps the entries of an earlier member ("
                              + id
                              + "). Replace the node's data directory."));
              return completedFuture(Done.done());
            },
            scope.mayBlock());
  }

  /**
   * Returns whether a log is empty or holds only a tombstone, the record that marks it as erased.
   * That is the case after its partition has moved to another node. Blocks.
   */
  private static boolean isErased(WalStore wal, String id) {
    List<EventRecord> first = new ArrayList<>();
    try {
      wal.replay(id, 0, Long.MAX_VALUE, 1, first::add);
    } catch (IOException | EventsLostException unreadable) {
      return false;
    }
    return first.stream().allMatch(event -> JournalEraser.isTombstone(event.payload().bytes()));
  }

  private CompletionStage<Boolean> cut(JournalPartition partition, long index) {
    LocalMember member = partition.hosted();
    HostedMember run = member == null ? null : member.run();
    if (run == null || index == 0) {
      return completedFuture(member == null);
    }
    return partition
        .proposeNoOp(limit.left())
        .thenCompose(later -> run.dropLogThrough(index, Math.max(index, later), limit.left()))
        .thenApply(done -> true);
  }

  private <T> CompletionStage<T> afterPause(T value) {
    return ClientScheduler.of(scope.system())
        .sleep(PAUSE)
        .thenCompose(slept ->
            slept
                ? completedFuture(value)
                : failedFuture(new IllegalStateException("The node is shutting down.")));
  }

  private FieldTree result() {
    return FieldTree.EMPTY.with("leftovers", leftovers);
  }
}
