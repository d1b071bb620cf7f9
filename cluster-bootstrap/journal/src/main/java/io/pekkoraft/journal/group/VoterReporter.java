package io.pekkoraft.journal.group;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.client.ClientScheduler;
import io.pekkoraft.cluster.directory.DiskSpace;
import io.pekkoraft.cluster.member.LocalMember;
import io.pekkoraft.cluster.member.ProcessContext;
import io.pekkoraft.journal.protocol.JournalBatch;
import io.pekkoraft.journal.protocol.JournalLimits;
import io.pekkoraft.journal.protocol.JournalOperation.Report;
import io.pekkoraft.journal.protocol.Stamps;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.time.TimeAndChance;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reports this node's time of day and low-disk flag to a partition, while the local member is a
 * voter. A report is sent three times a minute, and as soon as the flag or the epoch changes.
 */
final class VoterReporter {
  private static final long PERIOD_MICROS = JournalLimits.LEAD_MICROS / 3;
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  /**
   * The check interval while the member is not ready. It is short because after an outage, the
   * journal's clock lags until most voters have reported.
   */
  private static final Duration WHILE_NOT_READY = Duration.ofMillis(100);

  /**
   * The timeout of a report, and the delay before a retry if the report's outcome is unknown. The
   * state machine keeps only the last few reports, so faster retries could displace the other
   * voters' reports with duplicates.
   */
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /**
   * How often the disk is checked while one log segment's worth of data is stored. When the disk is
   * too full for the log's next segment, about an eighth of the current segment is still free. The
   * partition must learn that the disk is low before that space is used up. Otherwise the log has
   * no room even for the commands that recover entities or delete data.
   */
  private static final int CHECKS_PER_SEGMENT = 32;

  private final ProcessContext here;
  private final DiskSpace disk;
  private final Supplier<@Nullable LocalMember> hosted;
  private final TimeAndChance time;
  private final ClientScheduler scheduler;
  private volatile @Nullable Report confirmed;
  private final long checkAfterBytes;

  // Used only by the thread that runs the state machine.
  private long uncheckedBytes;
  private boolean wasLow;

  VoterReporter(ProcessContext here, DiskSpace disk, Supplier<@Nullable LocalMember> hosted) {
    this.here = here;
    this.disk = disk;
    this.hosted = hosted;
    this.time = TimeAndChance.of(here.system());
    this.scheduler = ClientScheduler.of(here.system());
    this.checkAfterBytes =
        here.system().settings().config().getBytes("pekko-raft.persistence.journal.segment-size")
            / CHECKS_PER_SEGMENT;
  }

  /**
   * Counts the stored bytes, and checks the disk after every {@code checkAfterBytes}. The periodic
   * checks are not enough, because a burst of writes can fill the disk between two of them.
   */
  void stored(int bytes) {
    uncheckedBytes += bytes;
    if (uncheckedBytes < checkAfterBytes) {
      return;
    }
    uncheckedBytes = 0;
    boolean isLow = disk.isLow();
    if (isLow && !wasLow) {
      here.mayBlock().execute(this::checkOnce);
    }
    wasLow = isLow;
  }

  private void checkOnce() {
    LocalMember member = hosted.get();
    if (member != null) {
      var unused = check(member);
    }
  }

  /** Starts reporting, which continues until the actor system terminates. */
  void start() {
    LocalMember member = hosted.get();
    CompletionStage<Duration> pause =
        member == null || member.isReleased()
            ? CompletableFuture.completedFuture(CHECK_INTERVAL)
            : check(member);
    var unused =
        pause
            .exceptionally(failed -> CHECK_INTERVAL)
            .thenAccept(delay -> scheduler.schedule(delay, this::start));
  }

  private CompletionStage<Duration> check(LocalMember member) {
    long epoch = member.epoch(); // read first: a new epoch can lower the state machine version
    return member
        .status()
        .thenComposeAsync(status -> reportIfDue(member, epoch, status), here.mayBlock());
  }

  private CompletionStage<Duration> reportIfDue(LocalMember member, long epoch, RaftStatus status) {
    Duration pause = RaftHealth.of(status).ready() ? CHECK_INTERVAL : WHILE_NOT_READY;
    Report report = reportOf(epoch, status);
    if (report == null || !isDue(report)) {
      return CompletableFuture.completedFuture(pause);
    }
    byte[] command = new JournalBatch(1, 0, 0, 0, List.of(report)).encode();
    return member
        .inEpoch(report.epoch())
        .propose(command, TIMEOUT)
        .thenApply(outcome -> {
          if (outcome instanceof Outcome.Committed) {
            confirmed = report;
            return CHECK_INTERVAL;
          }
          return outcome.mayBeDone() ? TIMEOUT : pause;
        });
  }

  private @Nullable Report reportOf(long epoch, RaftStatus status) {
    Configuration members = status.configuration();
    if (status.version() < 2 || epoch == 0 || !members.isStayingVoter(status.node())) {
      return null;
    }
    List<NodeId> stores =
        members.members().stream()
            .map(Member::id)
            .filter(id -> members.isVoter(id) && !members.isWitness(id))
            .toList();
    return new Report(
        status.node().value(),
        epoch,
        Math.max(0, Math.min(time.timeOfDayMicros(), Stamps.LATEST_MICROS)),
        disk.isLow(),
        stores.size(),
        neededOf(stores, members));
  }

  /**
   * Returns how many of the voters that have a store are needed to form a majority together with
   * all witnesses.
   */
  private static int neededOf(List<NodeId> stores, Configuration members) {
    return IntStream.range(1, stores.size())
        .filter(count ->
            members.isMajority(
                id -> members.isWitness(id) || stores.subList(0, count).contains(id)))
        .findFirst()
        .orElse(stores.size());
  }

  private boolean isDue(Report report) {
    Report last = confirmed;
    return last == null
        || Math.abs(report.micros() - last.micros()) >= PERIOD_MICROS
        || report.epoch() != last.epoch()
        || report.isDiskLow() != last.isDiskLow()
        || report.voters() != last.voters();
  }
}
