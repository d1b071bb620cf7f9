package io.pekkoraft.host;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.observe.GroupLogs;
import io.pekkoraft.persistence.snapshot.BackupFile;
import io.pekkoraft.persistence.snapshot.BackupHeader;
import io.pekkoraft.persistence.snapshot.SnapshotDamagedException;
import io.pekkoraft.persistence.snapshot.SnapshotFile;
import io.pekkoraft.persistence.snapshot.SnapshotFiles;
import io.pekkoraft.time.TimeAndChance;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Creates backups from a member's snapshots, on the dispatcher for backups. */
final class Backups {
  private static final Logger LOG = LoggerFactory.getLogger(Backups.class);

  /**
   * How many times to try opening a snapshot. An attempt fails if a newer snapshot has just
   * replaced the file.
   */
  private static final int ATTEMPTS = 5;

  /** Takes snapshots of the member. */
  interface Snapshots {

    /**
     * @param leastIndex the index of an entry that the snapshot must include
     * @param unreadable the snapshot of the previous attempt, if its file was damaged or missing
     */
    CompletionStage<SnapshotDescriptor> take(
        long leastIndex, @Nullable SnapshotDescriptor unreadable);
  }

  private final ActorSystem<?> system;
  private final GroupIdentity group;
  private final SnapshotFiles files;

  Backups(ActorSystem<?> system, GroupIdentity group, SnapshotFiles files) {
    this.system = system;
    this.group = group;
    this.files = files;
  }

  SnapshotFiles files() {
    return files;
  }

  private Executor blockingExecutor() {
    return system
        .dispatchers()
        .lookup(DispatcherSelector.fromConfig("pekko-raft.backup-dispatcher"));
  }

  /**
   * Opens a backup that includes all writes confirmed before this call.
   *
   * @param barrier a linearizable read that has just begun. The backup includes all entries up to
   *     the index of that read
   */
  CompletionStage<InputStream> open(CompletionStage<ReadOutcome> barrier, Snapshots snapshots) {
    Instant now = now();
    return barrier.thenCompose(read ->
        read instanceof ReadOutcome.Answered done
            ? open(snapshots, done.index(), now, null, ATTEMPTS)
            : CompletableFuture.failedFuture(
                new IOException(whyNotCurrent(((ReadOutcome.Refused) read).why()))));
  }

  /** Opens a backup that includes the given entry. */
  CompletionStage<InputStream> openThrough(long leastIndex, Snapshots snapshots) {
    return open(snapshots, leastIndex, now(), null, ATTEMPTS);
  }

  private Instant now() {
    return Instant.EPOCH
        .plus(TimeAndChance.of(system).timeOfDayMicros(), ChronoUnit.MICROS)
        .truncatedTo(ChronoUnit.SECONDS);
  }

  private static String whyNotCurrent(Outcome read) {
    return read instanceof Outcome.MemberFailed failed
        ? "no backup: " + failed.reason()
        : "no backup: a majority has not confirmed that this member has all writes (%s). For a possibly stale backup, use bin/raft backup --stale or RaftGroup.staleBackup"
            .formatted(read);
  }

  /** Opens a backup of this member's applied state, marked as possibly stale. */
  CompletionStage<InputStream> openStale(Snapshots snapshots) {
    return open(snapshots, 0, BackupHeader.STALE, null, ATTEMPTS);
  }

  private CompletionStage<InputStream> open(
      Snapshots snapshots,
      long leastIndex,
      Instant time,
      @Nullable SnapshotDescriptor unreadable,
      int attempts) {
    return snapshots
        .take(leastIndex, unreadable)
        .thenComposeAsync(
            snapshot -> {
              try {
                InputStream backup =
                    BackupFile.of(BackupHeader.of(group, snapshot, time), state(snapshot));
                log(snapshot);
                return CompletableFuture.completedFuture(backup);
              } catch (SnapshotDamagedException gone) {
                return attempts > 1
                    ? open(snapshots, leastIndex, time, snapshot, attempts - 1)
                    : CompletableFuture.failedFuture(gone);
              } catch (IOException failed) {
                return CompletableFuture.failedFuture(failed);
              }
            },
            blockingExecutor());
  }

  private void log(SnapshotDescriptor snapshot) {
    String line =
        "%s: this member hands out a backup of %d bytes, up to entry %d"
            .formatted(group.group(), snapshot.length(), snapshot.index());
    GroupLogs.of(system).log(LOG, Level.INFO, group.group(), line);
  }

  private InputStream state(SnapshotDescriptor snapshot) throws IOException {
    return files.openVerified(
        new SnapshotFile(snapshot.file(), snapshot.length(), snapshot.contentHash()));
  }

  /** One of the ways in which {@link BackupFile} saves a backup. */
  interface Saver {
    BackupHeader save(InputStream backup, Path file) throws IOException;
  }

  CompletionStage<Long> save(CompletionStage<InputStream> backup, Path file, Saver saver) {
    return backup.thenApplyAsync(
        bytes -> {
          try (bytes) {
            return saver.save(bytes, file).last().index();
          } catch (IOException failed) {
            throw new CompletionException(failed);
          }
        },
        blockingExecutor());
  }
}
