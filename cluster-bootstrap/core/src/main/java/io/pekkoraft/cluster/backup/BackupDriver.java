package io.pekkoraft.cluster.backup;

import io.pekkoraft.cluster.backup.BackupRun.Begun;
import io.pekkoraft.cluster.backup.BackupSet.Entry;
import io.pekkoraft.cluster.backup.BackupSurvey.Holder;
import io.pekkoraft.cluster.remote.RemoteAdmin;
import io.pekkoraft.cluster.remote.RemoteQuestion.Backup.Step;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.persistence.snapshot.BackupFile;
import io.pekkoraft.persistence.snapshot.BackupHeader;
import io.pekkoraft.persistence.snapshot.IncomingBackup;
import io.pekkoraft.persistence.snapshot.SnapshotDamagedException;
import io.pekkoraft.time.TimeAndChance;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.IntFunction;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;

/**
 * Fetches a backup of each of an application's groups, and writes them as one {@link BackupSet}
 * into a directory on this machine. It needs no member in its own process, so the command line and
 * the schedule both use it.
 */
public final class BackupDriver {
  private static final int ATTEMPTS = 4;
  private static final Duration PAUSE = Duration.ofSeconds(1);

  /**
   * Determines which groups may fall back if no current backup can be made. Falling back means
   * using a member's possibly stale state or the group's previous backup.
   */
  public enum Tolerance {
    /** Only groups that the application has stopped may lack a current backup. */
    NONE,
    /**
     * The journal must be complete. Other groups may fall back, so that they cannot block the
     * journal's backup.
     */
    OTHER_GROUPS,
    /** The journal's partitions may fall back too, in which case the set is incomplete. */
    ALL_GROUPS
  }

  /**
   * @param keep see {@link BackupSets#deleteOld}
   */
  public record Order(Path directory, boolean isManual, Tolerance tolerance, int keep) {}

  /**
   * @param troubles problems that need the operator's attention
   */
  public record Written(BackupSet set, List<String> troubles) {}

  private final ActorSystem<?> system;
  private final String contact;
  private final Order order;
  private final BackupProgress progress;
  private final Executor mayBlock;
  private final BackupSets sets;
  private final Instant time;
  private final Path directory;
  private final BackupRun run;

  // The steps run one after another, so these fields need no lock.
  private final Map<String, Entry> entries = new TreeMap<>();
  private final List<String> notes = new ArrayList<>();
  private final List<String> troubles = new ArrayList<>();
  private BackupSurvey survey;

  /** The partitions' backups from one point in time, by group name; see {@link JournalCut}. */
  private Map<String, Begun> cut = Map.of();

  private boolean isComplete = true;

  /**
   * Checks that the processes in the {@link BackupSurvey} can supply a set, and creates the
   * directory of the new set. Blocks.
   */
  private BackupDriver(
      ActorSystem<?> system,
      String contact,
      Order order,
      BackupProgress progress,
      BackupSurvey survey)
      throws IOException {
    this.system = system;
    this.contact = contact;
    this.order = order;
    this.progress = progress;
    this.survey = survey;
    this.mayBlock = mayBlock(system);
    Optional<String> obstacle = survey.obstacle();
    if (obstacle.isPresent()) {
      throw new IOException(obstacle.get());
    }
    this.sets = BackupSets.in(order.directory());
    sets.requireSameHistory(survey.identities(), survey.partitions());
    this.time = now(system);
    this.directory = sets.begin(time, order.isManual());
    this.run = new BackupRun(system, mayBlock);
  }

  static Executor mayBlock(ActorSystem<?> system) {
    return system
        .dispatchers()
        .lookup(DispatcherSelector.fromConfig("pekko-raft.backup-dispatcher"));
  }

  static Instant now(ActorSystem<?> system) {
    return Instant.EPOCH
        .plus(TimeAndChance.of(system).timeOfDayMicros(), ChronoUnit.MICROS)
        .truncatedTo(ChronoUnit.SECONDS);
  }

  /**
   * Writes a set. If that fails, no set is added to the directory or removed from it.
   *
   * @param contact the Artery address of any process with a member
   */
  public static CompletionStage<Written> write(
      ActorSystem<?> system, String contact, Order order, BackupProgress progress) {
    return BackupSurvey.from(RemoteAdmin.of(system), contact)
        .thenCompose(survey -> write(system, contact, order, progress, survey));
  }

  static CompletionStage<Written> write(
      ActorSystem<?> system,
      String contact,
      Order order,
      BackupProgress progress,
      BackupSurvey survey) {
    return Steps.blocking(
            mayBlock(system), () -> new BackupDriver(system, contact, order, progress, survey))
        .thenCompose(BackupDriver::write)
        .exceptionallyCompose(failure -> Steps.failed(Steps.text(failure)));
  }

  private CompletionStage<Written> write() {
    return makeCut()
        .thenCompose(made -> fetchAll())
        .thenCompose(fetched -> Steps.blocking(mayBlock, this::finish))
        .whenCompleteAsync(
            (written, failure) -> {
              if (failure != null) {
                BackupSets.delete(directory);
              }
              // Unfinished sets are deleted last, because the new set can reuse their files through
              // hard links.
              sets.deleteUnfinished(directory, failure == null);
            },
            mayBlock)
        .handle((written, failure) ->
            run.end()
                .thenCompose(ended ->
                    failure == null
                        ? announce(written)
                        : CompletableFuture.<Written>failedFuture(failure)))
        .thenCompose(result -> result);
  }

  private CompletionStage<Written> announce(Written written) {
    return order.isManual() && isComplete
        ? run.announce(time, survey.processes().values()).thenApply(told -> written)
        : CompletableFuture.completedFuture(written);
  }

  /** Runs a step up to {@link #ATTEMPTS} times, and refreshes the survey before each retry. */
  private <T> CompletionStage<T> attempt(int number, IntFunction<CompletionStage<T>> step) {
    return step.apply(number)
        .exceptionallyCompose(failure ->
            number == ATTEMPTS
                ? CompletableFuture.failedFuture(failure)
                : Steps.pause(system, PAUSE)
                    .thenCompose(paused -> BackupSurvey.from(RemoteAdmin.of(system), contact))
                    .thenCompose(fresh -> {
                      survey = fresh;
                      return attempt(number + 1, step);
                    }));
  }

  // --- the journal

  private CompletionStage<Done> makeCut() {
    progress.begins("beginning the backups");
    return attempt(1, this::tryCut)
        .exceptionallyCompose(failure -> {
          if (order.tolerance() != Tolerance.ALL_GROUPS || survey.obstacle().isPresent()) {
            return CompletableFuture.failedFuture(failure);
          }
          isComplete = false;
          trouble(
              "the journal's partitions were not backed up at the same point in time, because "
                  + Steps.text(failure));
          return CompletableFuture.completedFuture(Done.done());
        });
  }

  private CompletionStage<Done> tryCut(int number) {
    Optional<String> obstacle = survey.obstacle().or(survey::lackOfLeaders);
    if (obstacle.isPresent()) {
      return Steps.failed(obstacle.get());
    }
    List<Holder> leaders =
        survey.partitions().stream().map(group -> survey.leader(group).orElseThrow()).toList();
    return new JournalCut(run, leaders, leader -> source(leader, number))
        .make()
        .thenApply(begun -> {
          cut = begun;
          return Done.done();
        });
  }

  /**
   * Chooses the member to fetch from. The first attempts use the member that supplied the last set,
   * because most of its files are in that set and need not be fetched again. That member may lag,
   * so later attempts use the leader.
   */
  private Holder source(Holder leader, int attempt) {
    Optional<NodeId> before =
        earlier(leader.group()).map(Entry::source).filter(node -> attempt <= ATTEMPTS / 2);
    return survey.holders(leader.group()).stream()
        .filter(one ->
            one.replica().hasState() && one.replica().group().equals(leader.replica().group()))
        .filter(one -> before.equals(Optional.of(one.node())))
        .findFirst()
        .orElse(leader);
  }

  private Optional<BackupSet> lastSet() {
    return sets.finished().stream().findFirst();
  }

  private Optional<Entry> earlier(String group) {
    return lastSet().map(set -> set.groups().get(group));
  }

  // --- fetching

  /**
   * Fetches all groups, the journal last. The journal's snapshots have already begun, so this order
   * keeps the other groups' backups close to them in time.
   */
  private CompletionStage<Done> fetchAll() {
    Set<String> names = survey.groups();
    lastSet().ifPresent(set -> names.addAll(set.groups().keySet()));
    Deque<String> left =
        new ArrayDeque<>(names.stream().sorted(Comparator.comparing(cut::containsKey)).toList());
    return Steps.repeat(
        mayBlock,
        () -> {
          if (CoordinatedShutdown.get(system).getShutdownReason().isPresent()) {
            // No process would answer any more, so every group would fall back to its last backup.
            return Steps.failed("the actor system is terminating");
          }
          String group = left.poll();
          if (group == null) {
            return CompletableFuture.completedFuture(false);
          }
          progress.begins(
              "%s (%d of %d groups)".formatted(group, names.size() - left.size(), names.size()));
          Begun ofCut = cut.get(group);
          return (ofCut == null ? fetchAlone(group) : fetchOfCut(ofCut)).thenApply(done -> true);
        });
  }

  private CompletionStage<Done> fetchOfCut(Begun backup) {
    return fetch(backup)
        .thenCompose(entry ->
            entry.index() == backup.index() || cut.size() == 1
                ? CompletableFuture.completedFuture(Done.done())
                : Steps.failed(backup.source().group() + " had to write its snapshot again"));
  }

  private CompletionStage<Entry> fetch(Begun backup) {
    Holder source = backup.source();
    String group = source.group();
    return run.fetch(backup, BackupSet.file(directory, group), sets.filesOf(group), progress)
        .thenCompose(header -> {
          if (!header.group().equals(source.replica().group())) {
            return Steps.failed(group + " was replaced during its backup");
          }
          Entry entry = Entry.of(header, source.node(), survey.partitions().contains(group));
          entries.put(group, entry);
          return CompletableFuture.completedFuture(entry);
        });
  }

  private CompletionStage<Done> fetchAlone(String group) {
    // Many groups can lack a leader at once, so only the first group with a problem is retried.
    // Those retries also give the later groups time to elect a leader, so each of them gets a
    // single attempt.
    return attempt(troubles.isEmpty() ? 1 : ATTEMPTS, number -> fetchCurrent(group, number))
        .exceptionallyCompose(failure ->
            order.tolerance() == Tolerance.NONE
                ? CompletableFuture.failedFuture(failure)
                : fetchSubstitute(group, Steps.text(failure)));
  }

  private CompletionStage<Done> fetchCurrent(String group, int number) {
    Holder leader = survey.leader(group).orElse(null);
    if (leader != null) {
      int attempt = run.nextAttempt();
      return run.ask(Step.CONFIRM, leader, attempt)
          .thenCompose(index -> run.begin(source(leader, number), attempt, index))
          .thenCompose(this::fetch)
          .thenApply(entry -> Done.done());
    }
    if (!survey.holders(group).isEmpty() || survey.partitions().contains(group)) {
      return Steps.failed("no leader answers for " + group);
    }
    if (!survey.groups().contains(group)) {
      return keepVanished(group);
    }
    return carryOver(group)
        .thenApply(outcome -> {
          notes.add(group + " does not run, and " + outcome);
          return Done.done();
        });
  }

  /**
   * Handles a group that is in the last set, but that no process has now. The group's disks may be
   * lost, so its last backup is copied into the new set. The group is left out in only two cases:
   * it is known to be deleted, or the last set is from before a restore, a recovery or a new
   * formation. In the second case the backup is not lost, because {@link BackupSets#deleteOld}
   * keeps such a set.
   */
  private CompletionStage<Done> keepVanished(String group) {
    BackupSet last = lastSet().orElseThrow();
    if (survey.hasReplaced(last)) {
      notes.add(
          "%s is left out: %s has it, but no process does".formatted(group, last.directory()));
      return CompletableFuture.completedFuture(Done.done());
    }
    String advice = ". If it is no longer needed, call PekkoRaft.delete for it on any node";
    NodeId source = earlier(group).orElseThrow().source();
    Duration age = Duration.between(last.time(), now(system)).abs(); // a clock may be wrong
    return run.wasDeleted(group, survey.processes(), source, age)
        .thenCompose(isDeleted -> {
          if (isDeleted) {
            return CompletableFuture.completedFuture(Done.done());
          }
          if (!survey.answers(source)) {
            return Steps.failed("no reachable process has " + group + advice);
          }
          return carryOver(group)
              .thenApply(outcome -> {
                trouble("no process has %s, which %s%s".formatted(group, outcome, advice));
                return Done.done();
              });
        });
  }

  /**
   * Falls back to a member's possibly stale state or to the group's last backup, whichever is
   * newer.
   */
  private CompletionStage<Done> fetchSubstitute(String group, String why) {
    Holder fullest = survey.fullest(group).orElse(null);
    boolean isNewer =
        fullest != null
            && earlier(group)
                .filter(entry -> entry.group().equals(fullest.replica().group()))
                .filter(entry -> entry.index() >= fullest.replica().appliedIndex())
                .isEmpty();
    CompletionStage<String> outcome =
        fullest != null && isNewer
            ? run.begin(fullest, run.nextAttempt(), 0)
                .thenCompose(this::fetch)
                .thenApply(entry -> "has a possibly stale backup")
                .exceptionallyCompose(failure -> carryOver(group))
            : carryOver(group);
    return outcome.thenApply(text -> {
      trouble("%s %s (%s)".formatted(group, text, why));
      return Done.done();
    });
  }

  /**
   * Copies a group's last backup into the new set, so that it is not deleted with the old set.
   * Returns a description of the result.
   */
  private CompletionStage<String> carryOver(String group) {
    Entry entry = earlier(group).orElse(null);
    if (entry == null) {
      return CompletableFuture.completedFuture("has no backup");
    }
    return Steps.blocking(
        mayBlock,
        () -> {
          Path from = BackupSet.file(lastSet().orElseThrow().directory(), group);
          BackupHeader header;
          try {
            header = IncomingBackup.copy(from, BackupSet.file(directory, group));
          } catch (IOException failed) {
            if (!(failed instanceof SnapshotDamagedException) && Files.exists(from)) {
              throw failed;
            }
            return "has no backup, since the last one is damaged or gone";
          }
          entries.put(group, Entry.of(header, entry.source(), entry.isPartition()));
          return "keeps its backup from " + header.when();
        });
  }

  private void trouble(String text) {
    notes.add(text);
    troubles.add(text);
  }

  private Written finish() throws IOException {
    if (entries.isEmpty()) {
      throw new IOException(
          "no group could be backed up" + (notes.isEmpty() ? "" : ": " + notes.get(0)));
    }
    if (entries.keySet().stream()
        .anyMatch(group -> BackupFile.lacksHardLinks(BackupSet.file(directory, group)))) {
      notes.add(BackupSchedule.NO_LINKS);
    }
    BackupSet set = new BackupSet(directory, time, isComplete, entries, notes);
    set.writeManifest();
    troubles.addAll(sets.deleteOld(set, order.keep()));
    return new Written(set, troubles);
  }
}
