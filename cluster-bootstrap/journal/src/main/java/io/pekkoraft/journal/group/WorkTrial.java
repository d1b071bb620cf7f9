package io.pekkoraft.journal.group;

import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.client.ClientScheduler;
import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.client.JournalRequestException.Reason;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether the entities of this process can use a partition. Thread-safe.
 *
 * <p>A failed request proves little, because the entity may be at fault, or the trouble may have
 * passed. So it only starts a trial: a read of the store and a command that stores no data, sent
 * through the entities' client with their retries and their timeout. A failed trial is repeated
 * until one succeeds, so a node that gets no traffic recovers too. Nothing is sent while requests
 * succeed, which lets an idle partition sleep.
 */
final class WorkTrial {
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final String ID = "(health)";

  /** The number of intervals for which a refusal is reported. */
  private static final int REFUSAL_INTERVALS = 15;

  private final String partition;
  private final JournalClient client;
  private long failures;
  private long refusals;
  private int refusalIntervalsLeft;
  private volatile boolean isUnderWay;
  private volatile String failure = "";
  private volatile boolean isRefused;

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
    long refused = client.failures(Reason.FULL) + client.failures(Reason.LOCKED);
    refusalIntervalsLeft =
        refused > refusals ? REFUSAL_INTERVALS : Math.max(0, refusalIntervalsLeft - 1);
    refusals = refused;
    isRefused = refusalIntervalsLeft > 0;

    // With any other reason, the partition has answered, or the request was never sent.
    long failed = client.failures(Reason.UNAVAILABLE) + client.failures(Reason.INVALID);
    if (!isUnderWay && (failed > failures || !failure.isEmpty())) {
      failures = failed;
      isUnderWay = true;
      var unused =
          client
              .getState(ID)
              .thenCompose(none -> client.advanceClockPast(0))
              .whenComplete((done, thrown) -> end(thrown));
    }
  }

  private void end(@Nullable Throwable thrown) {
    failure =
        thrown == null
            ? ""
            : String.valueOf(Objects.requireNonNullElse(thrown.getCause(), thrown).getMessage());
    isUnderWay = false;
  }

  /**
   * Returns the result of the latest trial. A full or locked partition refuses all nodes alike and
   * still serves reads, so it only gives a reason.
   */
  RaftHealth health() {
    String why = failure;
    if (!why.isEmpty()) {
      return new RaftHealth(
          true, false, partition + ": entities cannot recover or persist. " + why);
    }
    return isRefused
        ? new RaftHealth(
            true,
            true,
            partition + " refuses writes, because its disks are full or a migration has locked it")
        : RaftHealth.GOOD;
  }
}
