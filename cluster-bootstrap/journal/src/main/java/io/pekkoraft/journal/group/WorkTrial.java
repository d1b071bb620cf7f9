package io.pekkoraft.journal.group;

import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.client.ClientScheduler;
import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.client.JournalRequestException.Reason;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * Finds out whether the entities of this process can use a partition. Thread-safe.
 *
 * <p>A failed request proves little, because the entity may be at fault, or the trouble may have
 * passed. So a failure only starts a trial, which consists of a read of the store and a command
 * that stores no data. Both go through the entities' client, with the same retries and timeout as
 * an entity's requests. A failed trial is repeated until one succeeds, so a node becomes ready
 * again even if it gets no traffic. Nothing is sent while requests succeed, which lets an idle
 * partition sleep.
 */
final class WorkTrial {
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final String ID = "(health)";

  /** The number of intervals after which failed requests are forgotten. */
  private static final int MEMORY_INTERVALS = 15;

  /**
   * If requests fail in this many intervals although the trials succeed, the partition counts as
   * overloaded.
   */
  private static final int OVERLOAD_INTERVALS = 5;

  private final String partition;
  private final JournalClient client;
  private long failures;
  private final Streak refusals = new Streak();
  private final Streak overloads = new Streak();
  private volatile boolean isUnderWay;
  private volatile RaftHealth result = RaftHealth.GOOD;

  WorkTrial(String partition, JournalClient client) {
    this.partition = partition;
    this.client = client;
  }

  /** Drives the trials with one timer, until the actor system ends. */
  static void drive(ClientScheduler scheduler, List<WorkTrial> trials) {
    scheduler.schedule(
        INTERVAL,
        () -> {
          trials.forEach(WorkTrial::tick);
          drive(scheduler, trials);
        });
  }

  private void tick() {
    refusals.sample(client.failures(Reason.FULL) + client.failures(Reason.LOCKED));
    if (isUnderWay) {
      return;
    }
    boolean hasPassed = result.equals(RaftHealth.GOOD);
    if (hasPassed) {
      overloads.sample(client.failures(Reason.UNAVAILABLE) + client.failures(Reason.OVERLOADED));
    }

    // Only these two kinds of failure start a trial. Any other kind means that the partition has
    // answered, or that the request was never sent.
    long failed = client.failures(Reason.UNAVAILABLE) + client.failures(Reason.INVALID);
    if (failed > failures || !hasPassed) {
      failures = failed;
      isUnderWay = true;
      var unused =
          client
              .getState(ID)
              .thenCompose(none -> write())
              .exceptionally(this::afterFailedRead)
              .thenAccept(this::end);
    }
  }

  /**
   * Sends the trial's command, but only if this process has tried to write. Otherwise the journal
   * may still be waiting for an import. Any command starts the clock from which the partition
   * assigns offsets, and after that an import can no longer keep the original offsets of its
   * events.
   */
  private CompletableFuture<RaftHealth> write() {
    return client.hasTriedToWrite()
        ? client
            .advanceClockPast(0)
            .thenApply(done -> RaftHealth.GOOD)
            .exceptionally(this::afterFailedWrite)
        : CompletableFuture.completedFuture(RaftHealth.GOOD);
  }

  private RaftHealth afterFailedRead(Throwable thrown) {
    return new RaftHealth(
        true, false, partition + ": entities cannot recover or persist. " + messageOf(thrown));
  }

  /**
   * Reports this node as ready although the trial's command has failed. The trial's read has
   * reached the leader, so the fault is not in this node, and writes would fail on other nodes too.
   */
  private RaftHealth afterFailedWrite(Throwable thrown) {
    return readyBut("answers reads, but writes fail. It may be overloaded. " + messageOf(thrown));
  }

  private static String messageOf(Throwable thrown) {
    return String.valueOf(Objects.requireNonNullElse(thrown.getCause(), thrown).getMessage());
  }

  private void end(RaftHealth found) {
    result = found;
    isUnderWay = false;
  }

  /**
   * Returns the result of the latest trial. A full, locked or overloaded partition affects all
   * nodes alike and still serves some requests, so the node stays ready.
   */
  RaftHealth health() {
    RaftHealth latest = result;
    if (!latest.equals(RaftHealth.GOOD)) {
      return latest;
    }
    if (refusals.length() > 0) {
      return readyBut("refuses writes, because its disks are full or a migration has locked it");
    }
    return overloads.length() >= OVERLOAD_INTERVALS
        ? readyBut("answers, but requests keep failing. It may be overloaded: see this node's log")
        : RaftHealth.GOOD;
  }

  private RaftHealth readyBut(String problem) {
    return new RaftHealth(true, true, partition + " " + problem);
  }

  /** Counts the intervals in which a counter has grown, and starts again after a quiet period. */
  private static final class Streak {
    private long last;
    private int intervalsLeft;
    private int length;

    synchronized void sample(long counter) {
      if (counter > last) {
        length++;
        intervalsLeft = MEMORY_INTERVALS;
      } else if (length > 0 && --intervalsLeft == 0) {
        length = 0;
      }
      last = counter;
    }

    synchronized int length() {
      return length;
    }
  }
}
