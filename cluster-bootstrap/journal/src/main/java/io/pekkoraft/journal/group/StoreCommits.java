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
 * Commits a partition's store, that is, makes its current state durable. This happens periodically
 * and when free disk space shrinks. Files that RocksDB has replaced stay on disk until the next
 * commit, and still contain deleted data. Such files can fill the disk even without writes, because
 * RocksDB rewrites each file at a certain age, and many files reach that age together. This class
 * does not track the replaced files, but watches the free space instead.
 */
final class StoreCommits {
  private static final Duration LONGEST_TIMER = Duration.ofDays(30);
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** The smallest drop in free space that triggers a commit: about the size of one RocksDB file. */
  private static final long LEAST_LOSS_BYTES = 64 << 20;

  private final ProcessContext here;
  private final DiskSpace disk;
  private final Supplier<@Nullable LocalMember> hosted;

  /** The peak free space since {@link #commitIfRoomHasShrunk} last triggered a commit. */
  private long mostFreeBytes;

  StoreCommits(ProcessContext here, DiskSpace disk, Supplier<@Nullable LocalMember> hosted) {
    this.here = here;
    this.disk = disk;
    this.hosted = hosted;
  }

  /**
   * Returns a no-op command. Proposing it advances the log, so that the store can be committed
   * again at a new log index.
   */
  static byte[] emptyBatch() {
    return new JournalBatch(1, 0, 0, 0, List.of()).encode();
  }

  /** Starts the timers, which run until the actor system terminates. */
  void start(Duration interval) {
    Duration every = interval.compareTo(LONGEST_TIMER) < 0 ? interval : LONGEST_TIMER;
    repeat(every, () -> commit(every));
    repeat(CHECK_INTERVAL, this::commitIfRoomHasShrunk);
  }

  private void repeat(Duration every, Runnable task) {
    var unused =
        here.system()
            .scheduler()
            .scheduleWithFixedDelay(
                every, every, task, ExecutionContext.fromExecutor(here.mayBlock()));
  }

  /**
   * Commits when half of the free space above the low-disk threshold is used up, so that replaced
   * files never push the free space below that threshold.
   */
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
