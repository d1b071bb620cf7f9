package io.pekkoraft.journal.group;

import io.pekkoraft.cluster.directory.DiskSpace;
import io.pekkoraft.cluster.member.LocalMember;
import io.pekkoraft.cluster.member.ProcessContext;
import io.pekkoraft.journal.protocol.JournalBatch;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import scala.concurrent.ExecutionContext;

/**
 * Commits a partition's store although its log is not full. The last commit keeps the files that
 * RocksDB has replaced since. They have deleted data, and they can fill the disk, because RocksDB
 * rewrites all files of the same age in one go, even in a journal that takes no writes.
 */
final class StoreCommits {
  private static final Duration LONGEST_TIMER = Duration.ofDays(30);
  private static final Duration LOOK_EVERY = Duration.ofSeconds(1);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** About one of RocksDB's files. */
  private static final long LEAST_LOSS_BYTES = 64 << 20;

  private final ProcessContext here;
  private final DiskSpace disk;
  private final Supplier<@Nullable LocalMember> hosted;

  /** The most free space since it last caused a commit. */
  private long mostFreeBytes;

  StoreCommits(ProcessContext here, DiskSpace disk, Supplier<@Nullable LocalMember> hosted) {
    this.here = here;
    this.disk = disk;
    this.hosted = hosted;
  }

  /** Returns a command that changes nothing, but gives the next commit an entry of its own. */
  static byte[] emptyBatch() {
    return new JournalBatch(1, 0, 0, 0, List.of()).encode();
  }

  /** Goes on until the actor system ends. */
  void start(Duration interval) {
    Duration every = interval.compareTo(LONGEST_TIMER) < 0 ? interval : LONGEST_TIMER;
    repeat(every, () -> commit(every));
    repeat(LOOK_EVERY, this::commitIfRoomHasShrunk);
  }

  private void repeat(Duration every, Runnable task) {
    var unused =
        here.system()
            .scheduler()
            .scheduleWithFixedDelay(
                every, every, task, ExecutionContext.fromExecutor(here.mayBlock()));
  }

  /** Commits when half of the room above a low disk has gone, so old files never make it low. */
  private void commitIfRoomHasShrunk() {
    DiskSpace.Reading now = disk.recent();
    mostFreeBytes = Math.max(mostFreeBytes, now.freeBytes());
    long tolerated = Math.max(LEAST_LOSS_BYTES, (mostFreeBytes - now.neededBytes()) / 2);
    LocalMember member = hosted.get();
    if (member != null && mostFreeBytes - now.freeBytes() >= tolerated) {
      mostFreeBytes = now.freeBytes();
      var unused = member.propose(emptyBatch(), TIMEOUT).thenRun(() -> commit(TIMEOUT));
    }
  }

  private void commit(Duration timeout) {
    LocalMember member = hosted.get();
    if (member != null) {
      var unused = member.snapshot(timeout);
    }
  }
}
