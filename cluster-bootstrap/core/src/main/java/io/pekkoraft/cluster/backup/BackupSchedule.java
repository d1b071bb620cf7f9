package io.pekkoraft.cluster.backup;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.cluster.config.ConfigurationReader;
import io.pekkoraft.host.OptionalSetting;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.observe.GroupLogs;
import io.pekkoraft.persistence.snapshot.BackupFile;
import io.pekkoraft.persistence.snapshot.BackupHeader;
import io.pekkoraft.time.TimeAndChance;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import scala.concurrent.ExecutionContextExecutor;

/**
 * Periodically backs up the groups that this process leads, as configured in {@code
 * pekko-raft.backup}. The time of the last backup is read from the file names, so a new leader
 * continues the schedule. A group that is restored, recovered or formed again begins a new epoch.
 * Backups from other epochs are never deleted, because they may hold the only copy of lost writes.
 *
 * <p>Each leader backs up its own group, because the groups need no common point in time. The
 * journal's partitions do need one, so an application with the journal uses {@link SetSchedule}
 * instead.
 */
public final class BackupSchedule {
  private static final Logger LOG = LoggerFactory.getLogger(BackupSchedule.class);
  private static final String ROOT = "pekko-raft.backup.";
  private static final Duration MIN_INTERVAL = Duration.ofSeconds(1);
  private static final Duration MAX_CHECK_INTERVAL = Duration.ofMinutes(1);
  static final String NO_DIRECTORY = "there is no such directory: create or mount it";
  static final String NO_LINKS =
      "the directory's file system has no hard links, so each backup takes as much space as a full"
          + " copy";
  private static final String ENDING = "-\\d{8}T\\d{6}Z" + Pattern.quote(StoredBackup.SUFFIX);
  private static final Pattern SCHEDULED = Pattern.compile(".+" + ENDING);

  private final GroupLogs logs;
  private final Settings settings;
  private final Executor mayBlock;
  private final Map<String, String> reported = new ConcurrentHashMap<>();
  private final Supplier<? extends Map<String, ? extends RaftGroup>> groups;
  private final Listener listener;
  private final LongSupplier timeOfDayMicros;
  private final BackupAge age;

  /** The start time of each running attempt, by group name. */
  private final Map<String, Instant> underWay = new ConcurrentHashMap<>();

  private final Map<String, Pause> pauses = new ConcurrentHashMap<>();

  private record Pause(long sinceMicros, long micros) {}

  /** Called on any thread, after each check of a group. */
  public interface Listener {

    /**
     * @param reason why a backup that was due has failed or is overdue; empty if there is no
     *     problem
     */
    void troubled(String group, String reason);
  }

  /**
   * The settings below {@code pekko-raft.backup}.
   *
   * @param every the interval between backups; zero disables them
   */
  public record Settings(Duration every, Path directory, int keep) {

    /**
     * @throws OperatorException naming the key that is wrong
     */
    public static Settings of(Config config) {
      try {
        Duration every = OptionalSetting.or(Config::getDuration, config, ROOT + "every");
        String directory = config.getString(ROOT + "directory");
        int keep = config.getInt(ROOT + "keep");
        if (every != null && every.compareTo(MIN_INTERVAL) < 0) {
          throw OperatorException.configuration(ROOT + "every must be a second or more, or off.");
        }
        if (every != null && directory.isBlank()) {
          throw OperatorException.configuration(
              ROOT + "directory is not set: it says where the backups go.");
        }
        if (keep < 1) {
          throw OperatorException.configuration(ROOT + "keep must be 1 or more.");
        }
        Path path =
            directory.isBlank()
                ? Path.of("")
                : ConfigurationReader.directory(config, ROOT + "directory");
        return new Settings(every == null ? Duration.ZERO : every, path, keep);
      } catch (ConfigException wrong) {
        throw OperatorException.configuration("configuration: " + wrong.getMessage());
      }
    }
  }

  /**
   * @param groups the local members, by group name
   */
  BackupSchedule(
      GroupLogs logs,
      Settings settings,
      Supplier<? extends Map<String, ? extends RaftGroup>> groups,
      Listener listener,
      LongSupplier timeOfDayMicros,
      Executor mayBlock) {
    this(
        logs,
        settings,
        groups,
        listener,
        timeOfDayMicros,
        mayBlock,
        new BackupAge(timeOfDayMicros));
  }

  private BackupSchedule(
      GroupLogs logs,
      Settings settings,
      Supplier<? extends Map<String, ? extends RaftGroup>> groups,
      Listener listener,
      LongSupplier timeOfDayMicros,
      Executor mayBlock,
      BackupAge age) {
    this.age = age;
    this.mayBlock = mayBlock;
    this.logs = logs;
    this.settings = settings;
    this.groups = groups;
    this.listener = listener;
    this.timeOfDayMicros = timeOfDayMicros;
  }

  /**
   * Starts the schedule, which runs until the actor system terminates.
   *
   * @param self the Artery address of this process
   */
  public static void start(
      ActorSystem<?> system,
      String self,
      boolean hasJournal,
      Settings settings,
      Supplier<? extends Map<String, ? extends RaftGroup>> groups,
      Listener listener) {
    if (settings.every().isZero()) {
      return;
    }
    Runnable look;
    if (hasJournal) {
      look = new SetSchedule(system, self, settings, groups, listener)::look;
    } else {
      var schedule =
          new BackupSchedule(
              GroupLogs.of(system),
              settings,
              groups,
              listener,
              TimeAndChance.of(system)::timeOfDayMicros,
              BackupDriver.mayBlock(system),
              BackupAge.of(system));
      look = schedule::look;
    }
    Duration between = checkInterval(settings);
    system.scheduler().scheduleWithFixedDelay(between, between, look, checking(system));
  }

  /**
   * Returns the executor for the periodic checks of whether a backup is due. The checks must keep
   * running even if access to the backup directory hangs, so code on this executor must not touch
   * that directory.
   */
  static ExecutionContextExecutor checking(ActorSystem<?> system) {
    return system
        .dispatchers()
        .lookup(DispatcherSelector.fromConfig("pekko-raft.blocking-dispatcher"));
  }

  /** Returns the problem to report if an attempt has run for so long that its backup is overdue. */
  static Optional<String> delay(Settings settings, Duration running) {
    return running.dividedBy(2).compareTo(settings.every()) > 0
            && running.compareTo(MAX_CHECK_INTERVAL) > 0
        ? Optional.of(
            "a backup to %s has not finished in two intervals. Check whether that directory hangs"
                .formatted(settings.directory()))
        : Optional.empty();
  }

  /**
   * Begins the backups that are due.
   *
   * @return a stage that completes when all of them have finished or failed
   */
  CompletionStage<?> look() {
    age.retain(name -> {
      RaftGroup group = groups.get().get(name);
      return group != null && group.leadership() != null;
    });
    List<CompletableFuture<?>> begun = new ArrayList<>();
    groups
        .get()
        .forEach((name, group) -> {
          if (group.leadership() == null) {
            listener.troubled(name, "");
          } else if (underWay.containsKey(name)) {
            reportDelay(name);
          } else if (!isPaused(name) && underWay.putIfAbsent(name, now()) == null) {
            age.due(name, now());
            begun.add(
                group
                    .status()
                    .thenComposeAsync(status -> backUp(status.group(), group), mayBlock)
                    .handle((warning, failure) ->
                        ended(name, failure == null ? warning.orElse(null) : null, failure))
                    .toCompletableFuture());
          }
        });
    return CompletableFuture.allOf(begun.toArray(CompletableFuture[]::new));
  }

  private Instant now() {
    return Instant.EPOCH.plus(timeOfDayMicros.getAsLong(), ChronoUnit.MICROS);
  }

  private void reportDelay(String group) {
    delay(settings, Duration.between(underWay.getOrDefault(group, now()), now()))
        .ifPresent(reason -> {
          if (!reason.equals(reported.put(group, reason))) {
            logs.log(LOG, Level.WARN, group, group + ": " + reason);
          }
          listener.troubled(group, reason);
        });
  }

  private boolean isPaused(String group) {
    Pause pause = pauses.get(group);
    if (pause == null) {
      return false;
    }
    long passed = timeOfDayMicros.getAsLong() - pause.sinceMicros();
    return passed >= 0 && passed < pause.micros(); // the clock may have been set back
  }

  /**
   * Backs off exponentially after failures, because each attempt makes the group write a snapshot.
   */
  private void updateBackoff(String group, boolean written) {
    if (written) {
      pauses.remove(group);
      return;
    }
    Pause before = pauses.get(group);
    long micros = before == null ? micros(checkInterval(settings)) : 2 * before.micros();
    pauses.put(
        group, new Pause(timeOfDayMicros.getAsLong(), Math.min(micros, micros(settings.every()))));
  }

  private static long micros(Duration time) {
    return TimeUnit.MICROSECONDS.convert(time);
  }

  static Duration checkInterval(Settings settings) {
    Duration tenth = settings.every().dividedBy(10);
    return tenth.compareTo(MAX_CHECK_INTERVAL) < 0 ? tenth : MAX_CHECK_INTERVAL;
  }

  private boolean ended(String group, @Nullable String warning, @Nullable Throwable failure) {
    String reason =
        failure == null
            ? warning
            : "no backup was written to " + settings.directory() + ": " + text(failure);
    String before = reason == null ? reported.remove(group) : reported.put(group, reason);
    if (reason != null && (failure != null || !reason.equals(before))) {
      logs.log(LOG, Level.WARN, group, group + ": " + reason);
    }
    listener.troubled(group, reason == null || failure == null ? "" : reason);
    return underWay.remove(group) != null;
  }

  private static String text(Throwable failure) {
    Throwable cause = failure.getCause();
    return String.valueOf((cause == null ? failure : cause).getMessage());
  }

  /** Writes a backup if one is due. The stage completes with any warning about the directory. */
  private CompletionStage<Optional<String>> backUp(GroupIdentity identity, RaftGroup group) {
    String name = identity.group();
    try {
      Instant now = now();
      Path file = file(name, now);
      Path before = file(name, now.minus(settings.every()));

      List<StoredBackup> present = backups(name);
      present.stream()
          .map(StoredBackup::header)
          .filter(header -> header.group().equals(identity))
          .map(BackupHeader::time)
          .filter(time -> !time.equals(BackupHeader.STALE))
          .max(Comparator.naturalOrder())
          .ifPresent(time -> age.written(name, time));
      Optional<String> warning = checkOthers(identity, present);
      boolean isThere =
          own(identity, present).stream()
              .anyMatch(one -> one.compareTo(before) > 0 && one.compareTo(file) <= 0);
      if (isThere) {
        return CompletableFuture.completedFuture(warning);
      }
      BackupFile.deleteUnfinished(settings.directory(), names(name));
      return group
          .incrementalBackup(file, settings.every())
          .whenComplete((index, failure) -> updateBackoff(name, failure == null))
          .thenApplyAsync(
              index -> {
                logs.log(
                    LOG, Level.INFO, name, name + ": " + file + " has all up to entry " + index);
                age.written(name, now);
                if (BackupFile.lacksHardLinks(file)) {
                  logs.log(LOG, Level.INFO, name, file + ": " + NO_LINKS);
                }
                deleteOld(identity);
                return warning;
              },
              mayBlock);
    } catch (IOException failed) {
      return CompletableFuture.failedFuture(failed);
    }
  }

  /**
   * Checks that all existing backups belong to this group or to a group that it has replaced.
   * Otherwise a restore could confuse the backups of unrelated groups.
   *
   * @return a warning if there are backups of a replaced group
   * @throws IOException if there are backups of another group
   */
  private Optional<String> checkOthers(GroupIdentity own, List<StoredBackup> present)
      throws IOException {
    String warning = null;
    for (StoredBackup backup : present) {
      GroupIdentity other = backup.group();
      if (!other.cluster().equals(own.cluster())) {
        throw new IOException(
            "it has the backups of the cluster '%s': give '%s' another %sdirectory"
                .formatted(other.cluster(), own.cluster(), ROOT));
      }
      if (!other.equals(own) && !other.isReplacedBy(own)) {
        throw new IOException(
            "the running group is %s, but the directory has backups of another group of this name, such as %s. If the running group was formed or started by mistake, stop it and restore those backups. Otherwise move them to another directory"
                .formatted(own, backup));
      }
      if (!other.equals(own) && warning == null) {
        warning =
            "%s has backups from before a restore or recovery, such as %s. They are never deleted: move them to another directory"
                .formatted(settings.directory(), backup);
      }
    }
    return Optional.ofNullable(warning);
  }

  /** Returns the path for a backup. The file names sort chronologically. */
  private Path file(String group, Instant time) {
    return settings
        .directory()
        .resolve(group + "-" + StoredBackup.TIME.format(time) + StoredBackup.SUFFIX);
  }

  /** Returns a regular expression for the file names of a group's scheduled backups. */
  private static String names(String group) {
    return Pattern.quote(group) + ENDING;
  }

  /** Returns the scheduled and manual backups with this group name, highest log position first. */
  private List<StoredBackup> backups(String group) throws IOException {
    Predicate<String> ofGroup = Pattern.compile(names(group)).asMatchPredicate();
    try {
      return StoredBackup.in(
              settings.directory(),
              name -> ofGroup.test(name) || !SCHEDULED.matcher(name).matches(),
              why -> LOG.debug("{}: passed over: {}", group, why))
          .stream()
          .filter(backup -> backup.group().group().equals(group))
          .toList();
    } catch (NoSuchFileException missing) {
      throw new IOException(NO_DIRECTORY);
    }
  }

  /** Selects the scheduled backups from this epoch of the group, and keeps their order. */
  private static List<Path> own(GroupIdentity identity, List<StoredBackup> backups) {
    return backups.stream()
        .filter(backup -> backup.group().equals(identity))
        .map(StoredBackup::file)
        .filter(file -> SCHEDULED.matcher(String.valueOf(file.getFileName())).matches())
        .toList();
  }

  private void deleteOld(GroupIdentity identity) {
    try {
      List<Path> present = own(identity, backups(identity.group()));
      for (Path old : present.subList(Math.min(settings.keep(), present.size()), present.size())) {
        BackupFile.delete(old);
      }
    } catch (IOException failed) {
      LOG.warn("{}: an old backup could not be deleted: {}", identity.group(), failed.toString());
    }
  }
}
