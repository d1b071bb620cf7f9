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
 * Tells a partition this node's time of day and whether its disk is low, while its member votes. It
 * does so three times a minute, and as soon as the disk or the epoch changes.
 */
final class VoterReporter {
  private static final long PERIOD_MICROS = JournalLimits.LEAD_MICROS / 3;
  private static final Duration LOOK_EVERY = Duration.ofSeconds(1);

  /** After an outage, stamps lag behind the time of day until most voters have reported. */
  private static final Duration WHILE_NOT_READY = Duration.ofMillis(100);

  /** Also the pause after an unknown outcome, since many copies would displace other reports. */
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final ProcessContext here;
  private final DiskSpace disk;
  private final Supplier<@Nullable LocalMember> hosted;
  private final TimeAndChance time;
  private final ClientScheduler scheduler;
  private volatile @Nullable Report confirmed;

  VoterReporter(ProcessContext here, DiskSpace disk, Supplier<@Nullable LocalMember> hosted) {
    this.here = here;
    this.disk = disk;
    this.hosted = hosted;
    this.time = TimeAndChance.of(here.system());
    this.scheduler = ClientScheduler.of(here.system());
  }

  /** Goes on until the actor system ends. */
  void start() {
    LocalMember member = hosted.get();
    CompletionStage<Duration> pause =
        member == null || member.isReleased()
            ? CompletableFuture.completedFuture(LOOK_EVERY)
            : look(member);
    var unused =
        pause
            .exceptionally(failed -> LOOK_EVERY)
            .thenAccept(delay -> scheduler.schedule(delay, this::start));
  }

  private CompletionStage<Duration> look(LocalMember member) {
    long epoch = member.epoch(); // first, because the next epoch can have a lower version
    return member
        .status()
        .thenComposeAsync(status -> reportIfDue(member, epoch, status), here.mayBlock());
  }

  private CompletionStage<Duration> reportIfDue(LocalMember member, long epoch, RaftStatus status) {
    Duration pause = RaftHealth.of(status).ready() ? LOOK_EVERY : WHILE_NOT_READY;
    Report report = reportOf(epoch, status);
    if (report == null || !isDue(report)) {
      return CompletableFuture.completedFuture(pause);
    }
    byte[] command = new JournalBatch(1, 0, 0, 0, List.of(report)).encode();
    return member
        .inEpoch(report.epoch())
        .propose(command, TIMEOUT)
        .thenApply(
            outcome -> {
              if (outcome instanceof Outcome.Committed) {
                confirmed = report;
                return LOOK_EVERY;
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

  /** How many of the voters with a store make a majority together with the witnesses. */
  private static int neededOf(List<NodeId> stores, Configuration members) {
    return IntStream.range(1, stores.size())
        .filter(
            count ->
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
