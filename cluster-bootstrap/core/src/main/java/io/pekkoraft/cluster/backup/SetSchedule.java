package io.pekkoraft.cluster.backup;

import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.cluster.backup.BackupDriver.Tolerance;
import io.pekkoraft.cluster.backup.BackupSurvey.Holder;
import io.pekkoraft.cluster.remote.RemoteAdmin;
import io.pekkoraft.time.TimeAndChance;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the scheduled backup sets of an application that uses the journal. Only one process writes
 * them: the process that leads the journal's first partition. If that partition has no leader, the
 * leader of the next partition that has one writes them. The time of the last set is read from the
 * backup directory. The schedule checks periodically whether a set is due. Each check also asks the
 * processes for their groups, to verify that the last set belongs to the running journal.
 */
final class SetSchedule {
  private static final Logger LOG = LoggerFactory.getLogger(BackupSchedule.class);

  /** The name under which {@link BackupAge} tracks the age of the sets. No group has this name. */
  private static final String SETS = "";

  private final ActorSystem<?> system;
  private final String self;
  private final BackupSchedule.Settings settings;
  private final Supplier<? extends Map<String, ? extends RaftGroup>> groups;
  private final BackupSchedule.Listener listener;
  private final BackupAge age;
  private final Executor mayBlock;
  private final Executor checking;
  private final AtomicBoolean isLooking = new AtomicBoolean();

  // Checks never overlap, so these fields need no lock.
  private @Nullable Path ownSet;
  private @Nullable Long failingSinceNanos;
  private long pausedUntilNanos;
  private Duration pause = Duration.ZERO;

  // These fields are guarded by this object's lock, because another thread reports that a check is
  // taking too long while that check still runs.
  private String troubledGroup = "";
  private String reported = "";
  private @Nullable Attempt attempt;

  /** The part of a check that uses the backup directory. */
  private record Attempt(String group, long startNanos) {}

  /**
   * @param self the Artery address of this process
   */
  SetSchedule(
      ActorSystem<?> system,
      String self,
      BackupSchedule.Settings settings,
      Supplier<? extends Map<String, ? extends RaftGroup>> groups,
      BackupSchedule.Listener listener) {
    this.system = system;
    this.self = self;
    this.settings = settings;
    this.groups = groups;
    this.listener = listener;
    this.age = BackupAge.of(system);
    this.mayBlock = BackupDriver.mayBlock(system);
    this.checking = BackupSchedule.checking(system);
  }

  /** Begins a set if one is due and this process is responsible for writing it. */
  void look() {
    if (isLooking.compareAndSet(false, true)) {
      var unused =
          Steps.blocking(checking, this::lookOnce)
              .thenCompose(work -> work)
              .whenComplete((done, failure) -> {
                if (failure != null) {
                  age.due(SETS, BackupDriver.now(system)); // enables the alert for overdue backups
                  LOG.debug("the backup schedule could not ask its own process", failure);
                }
                endAttempt();
                isLooking.set(false);
              });
    } else {
      reportDelay();
    }
  }

  private synchronized void beginAttempt(Holder driver) {
    attempt = new Attempt(driver.group(), TimeAndChance.of(system).monotonicNanos());
  }

  private Optional<String> delayOf(Attempt running) {
    long nanos = TimeAndChance.of(system).monotonicNanos() - running.startNanos();
    return BackupSchedule.delay(settings, Duration.ofNanos(nanos));
  }

  private synchronized void reportDelay() {
    Attempt running = attempt;
    if (running != null) {
      delayOf(running).ifPresent(reason -> report(running.group(), reason));
    }
  }

  private synchronized void endAttempt() {
    if (attempt != null && delayOf(attempt).equals(Optional.of(reported))) {
      report("", "");
    }
    attempt = null;
  }

  private CompletionStage<?> lookOnce() {
    if (groups.get().values().stream().allMatch(group -> group.leadership() == null)) {
      return rest();
    }
    return BackupSurvey.from(RemoteAdmin.of(system), self).thenComposeAsync(this::act, checking);
  }

  /**
   * Returns the scheduled sets of the running journal, but not those of other or replaced journals.
   */
  private List<BackupSet> readSets(BackupSurvey survey) {
    try {
      return BackupSets.in(settings.directory()).finished().stream()
          .filter(set -> !BackupSets.isManual(set.directory()) && survey.isOfThisJournal(set))
          .toList();
    } catch (IOException unreadable) {
      return List.of(); // BackupDriver reports the error when it tries to write a set
    }
  }

  /** A set from the future does not count as recent, because the clock may have been set back. */
  private boolean isRecent(BackupSet set) {
    Duration passed = Duration.between(set.time(), BackupDriver.now(system));
    return !passed.isNegative() && passed.compareTo(settings.every()) < 0;
  }

  private CompletionStage<Done> rest() {
    age.retain(name -> !name.equals(SETS));
    failingSinceNanos = null;
    pause = Duration.ZERO;
    report("", "");
    return CompletableFuture.completedFuture(Done.done());
  }

  private CompletionStage<?> act(BackupSurvey survey) {
    Holder driver =
        Stream.concat(survey.partitions().stream(), survey.groups().stream())
            .flatMap(group -> survey.leader(group).stream())
            .findFirst()
            .orElse(null);
    if (driver == null || !driver.process().equals(self)) {
      return rest();
    }
    age.due(SETS, BackupDriver.now(system)); // Done before reading the directory, which may hang.
    beginAttempt(driver);
    return Steps.blocking(mayBlock, () -> writeIfDue(survey, driver)).thenCompose(work -> work);
  }

  private CompletionStage<Done> writeIfDue(BackupSurvey survey, Holder driver) {
    Optional<String> obstacle = survey.obstacle();
    List<BackupSet> sets = readSets(survey);
    BackupSet newest = sets.stream().filter(BackupSet::isComplete).findFirst().orElse(null);
    if (newest != null && isRecent(newest)) {
      if (!newest.directory().equals(ownSet)) {
        var unused = rest();
      }
      age.written(SETS, newest.time());
      return CompletableFuture.completedFuture(Done.done());
    }
    if (newest != null) {
      age.written(SETS, newest.time());
    }
    long now = TimeAndChance.of(system).monotonicNanos();
    long since = Objects.requireNonNullElse(failingSinceNanos, now);
    failingSinceNanos = since;
    // A set is incomplete if a partition has no leader. An incomplete set is better than none, but
    // an election may soon provide a leader. So an incomplete set is accepted only after attempts
    // have failed for half of the backup interval.
    boolean acceptsIncomplete =
        sets.stream().noneMatch(this::isRecent)
            && survey.partitions().stream()
                .anyMatch(group -> survey.fullest(group).isPresent() || newest != null)
            && Duration.ofNanos(now - since).compareTo(settings.every().dividedBy(2)) >= 0;
    Optional<String> hindrance = acceptsIncomplete ? obstacle : obstacle.or(survey::lackOfLeaders);
    if (hindrance.isPresent()) {
      failed(driver, hindrance.get());
    }
    if (hindrance.isPresent() || (!pause.isZero() && now - pausedUntilNanos < 0)) {
      return CompletableFuture.completedFuture(Done.done());
    }
    var order =
        new BackupDriver.Order(
            settings.directory(),
            false,
            acceptsIncomplete ? Tolerance.ALL_GROUPS : Tolerance.OTHER_GROUPS,
            settings.keep());
    return BackupDriver.write(system, self, order, new BackupProgress(), survey)
        .handle((written, failure) -> {
          if (failure == null) {
            succeeded(driver, written);
          } else {
            pauseLonger();
            failed(
                driver,
                Files.isDirectory(settings.directory())
                    ? Steps.text(failure)
                    : BackupSchedule.NO_DIRECTORY);
          }
          return Done.done();
        });
  }

  /**
   * Backs off exponentially, because each attempt pauses writes and makes members write snapshots.
   */
  private void pauseLonger() {
    Duration longer =
        pause.isZero() ? BackupSchedule.checkInterval(settings) : pause.multipliedBy(2);
    pause = Collections.min(List.of(longer, settings.every().dividedBy(2)));
    pausedUntilNanos =
        TimeAndChance.of(system).monotonicNanos() + TimeUnit.NANOSECONDS.convert(pause);
  }

  private void succeeded(Holder driver, BackupDriver.Written written) {
    BackupSet set = written.set();
    LOG.info("{} has backups of {} groups", set.directory(), set.groups().size());
    if (set.notes().contains(BackupSchedule.NO_LINKS)) {
      LOG.info("{}: {}", set.directory(), BackupSchedule.NO_LINKS);
    }
    ownSet = set.directory();
    if (set.isComplete()) {
      age.written(SETS, set.time());
      failingSinceNanos = null;
      pause = Duration.ZERO;
    } else {
      pauseLonger();
    }
    List<String> troubles = written.troubles();
    String more = troubles.size() > 1 ? ", and %d more remarks".formatted(troubles.size() - 1) : "";
    report(driver.group(), troubles.isEmpty() ? "" : "in the backups, " + troubles.get(0) + more);
  }

  private void failed(Holder driver, String why) {
    report(
        driver.group(),
        "no complete backup was written to %s: %s".formatted(settings.directory(), why));
  }

  private synchronized void report(String group, String reason) {
    if (!troubledGroup.isEmpty() && !troubledGroup.equals(group)) {
      listener.troubled(troubledGroup, "");
    }
    if (!reason.isEmpty() && !reason.equals(reported)) {
      LOG.warn("{}", reason);
    }
    if (!group.isEmpty()) {
      listener.troubled(group, reason);
    }
    troubledGroup = group;
    reported = reason;
  }
}
