package io.pekkoraft.cluster;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.node.Off;
import io.pekkoraft.node.TimeAndChance;
import io.pekkoraft.persistence.snapshot.BackupFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Backs up the groups that this process leads, as {@code pekko-raft.backup} says. When the last
 * backup was made is what the names in the directory say: so a leader goes on from there, whoever
 * led before.
 */
final class BackupSchedule {
  private static final Logger LOG = LoggerFactory.getLogger(BackupSchedule.class);
  private static final String ROOT = "pekko-raft.backup.";
  private static final Duration LEAST = Duration.ofSeconds(1);
  private static final Duration MOST_BETWEEN_LOOKS = Duration.ofMinutes(1);
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

  private final Settings settings;
  private final Supplier<? extends Map<String, ? extends RaftGroup>> groups;
  private final Listener listener;
  private final LongSupplier timeOfDayMicros;
  private final Set<String> underWay = ConcurrentHashMap.newKeySet();
  private final Map<String, Pause> pauses = new ConcurrentHashMap<>();

  private record Pause(long sinceMicros, long micros) {}

  /** Called by any thread, after each look at a group. */
  interface Listener {

    /**
     * @param reason why the backup that is due here was not written; empty if none has failed
     */
    void troubled(String group, String reason);
  }

  /**
   * What is configured.
   *
   * @param every zero: never
   */
  record Settings(String cluster, Duration every, Path directory, int keep) {

    /**
     * @throws OperatorException naming the key that is wrong
     */
    static Settings of(String cluster, Config config) {
      try {
        Duration every = Off.or(Config::getDuration, config, ROOT + "every");
        String directory = config.getString(ROOT + "directory");
        int keep = config.getInt(ROOT + "keep");
        if (every != null && every.compareTo(LEAST) < 0) {
          throw OperatorException.configuration(ROOT + "every must be a second or more, or off.");
        }
        if (every != null && directory.isBlank()) {
          throw OperatorException.configuration(
              ROOT + "directory is not set: it says where the backups go.");
        }
        if (keep < 1) {
          throw OperatorException.configuration(ROOT + "keep must be 1 or more.");
        }
        return new Settings(
            cluster, every == null ? Duration.ZERO : every, Path.of(directory), keep);
      } catch (ConfigException wrong) {
        throw OperatorException.configuration("configuration: " + wrong.getMessage());
      }
    }
  }

  /**
   * @param groups those that have a member here, by name
   */
  BackupSchedule(
      Settings settings,
      Supplier<? extends Map<String, ? extends RaftGroup>> groups,
      Listener listener,
      LongSupplier timeOfDayMicros) {
    this.settings = settings;
    this.groups = groups;
    this.listener = listener;
    this.timeOfDayMicros = timeOfDayMicros;
  }

  /** Goes on until the actor system ends. */
  static void start(
      ActorSystem<?> system,
      Settings settings,
      Supplier<? extends Map<String, ? extends RaftGroup>> groups,
      Listener listener) {
    if (settings.every().isZero()) {
      return;
    }
    BackupSchedule schedule =
        new BackupSchedule(settings, groups, listener, TimeAndChance.of(system)::timeOfDayMicros);
    Duration between = betweenLooks(settings);
    system
        .scheduler()
        .scheduleWithFixedDelay(
            between,
            between,
            schedule::look,
            system.dispatchers().lookup(DispatcherSelector.blocking()));
  }

  /**
   * Begins the backups that are due. Blocks.
   *
   * @return completed when they are done, or have failed
   */
  CompletionStage<?> look() {
    List<CompletableFuture<?>> begun = new ArrayList<>();
    groups
        .get()
        .forEach(
            (name, group) -> {
              if (group.leadership() == null) {
                listener.troubled(name, "");
              } else if (!isPaused(name) && underWay.add(name)) {
                begun.add(
                    backUp(name, group)
                        .handle((done, failure) -> ended(name, failure))
                        .toCompletableFuture());
              }
            });
    return CompletableFuture.allOf(begun.toArray(CompletableFuture[]::new));
  }

  private boolean isPaused(String group) {
    Pause pause = pauses.get(group);
    if (pause == null) {
      return false;
    }
    long passed = timeOfDayMicros.getAsLong() - pause.sinceMicros();
    return passed >= 0 && passed < pause.micros(); // the clock may have been set back
  }

  /** Each try has the group write a snapshot: after a failure the next one waits, ever longer. */
  private void tried(String group, boolean written) {
    if (written) {
      pauses.remove(group);
      return;
    }
    Pause before = pauses.get(group);
    long micros = before == null ? micros(betweenLooks(settings)) : 2 * before.micros();
    pauses.put(
        group, new Pause(timeOfDayMicros.getAsLong(), Math.min(micros, micros(settings.every()))));
  }

  private static long micros(Duration time) {
    return TimeUnit.MICROSECONDS.convert(time);
  }

  private static Duration betweenLooks(Settings settings) {
    Duration tenth = settings.every().dividedBy(10);
    return tenth.compareTo(MOST_BETWEEN_LOOKS) < 0 ? tenth : MOST_BETWEEN_LOOKS;
  }

  private boolean ended(String group, @Nullable Throwable failure) {
    String reason = "";
    if (failure != null) {
      reason = "no backup was written to " + settings.directory() + ": " + text(failure);
      LOG.warn("{}: {}", group, reason);
    }
    listener.troubled(group, reason);
    return underWay.remove(group);
  }

  private static String text(Throwable failure) {
    Throwable cause = failure.getCause();
    return String.valueOf((cause == null ? failure : cause).getMessage());
  }

  private CompletionStage<?> backUp(String name, RaftGroup group) {
    try {
      Instant now = Instant.EPOCH.plus(timeOfDayMicros.getAsLong(), ChronoUnit.MICROS);
      Path file = file(name, now);
      Path before = file(name, now.minus(settings.every()));
      List<Path> present = files(name);
      requireOwn(present);
      boolean isThere =
          present.stream().anyMatch(one -> one.compareTo(before) > 0 && one.compareTo(file) <= 0);
      if (isThere) {
        return CompletableFuture.completedFuture(null);
      }
      BackupFile.deleteUnfinished(settings.directory(), names(name));
      return group
          .backup(file, settings.every())
          .whenComplete((index, failure) -> tried(name, failure == null))
          .thenAccept(
              index -> {
                LOG.info("{}: {} has all up to entry {}", name, file, index);
                deleteOld(name);
              });
    } catch (IOException failed) {
      return CompletableFuture.failedFuture(failed);
    }
  }

  /** Two clusters in one directory would delete, and restore, each other's backups. */
  private void requireOwn(List<Path> backups) throws IOException {
    for (int i = backups.size() - 1; i >= 0; i--) {
      String cluster;
      try {
        cluster = BackupFile.header(backups.get(i)).group().cluster();
      } catch (IOException unreadable) {
        continue; // the one before says whose they are
      }
      if (cluster.equals(settings.cluster())) {
        return;
      }
      throw new IOException(
          "it has the backups of the cluster '%s': give '%s' another %sdirectory"
              .formatted(cluster, settings.cluster(), ROOT));
    }
  }

  /** Their order is that of the times. */
  private Path file(String group, Instant time) {
    return settings.directory().resolve(group + "-" + TIME.format(time) + BackedUpGroups.SUFFIX);
  }

  /** Of the files of a group, as a regular expression. */
  private static String names(String group) {
    return Pattern.quote(group) + "-\\d{8}T\\d{6}Z" + Pattern.quote(BackedUpGroups.SUFFIX);
  }

  /** Those of a group that were written by a schedule, the newest last. */
  private List<Path> files(String group) throws IOException {
    Pattern ofGroup = Pattern.compile(names(group));
    try (Stream<Path> files = Files.list(settings.directory())) {
      return files
          .filter(file -> ofGroup.matcher(file.getFileName().toString()).matches())
          .sorted()
          .toList();
    } catch (NoSuchFileException missing) {
      throw new IOException("there is no such directory: create or mount it");
    }
  }

  private void deleteOld(String group) {
    try {
      List<Path> present = files(group);
      for (Path old : present.subList(0, Math.max(0, present.size() - settings.keep()))) {
        Files.deleteIfExists(old);
      }
    } catch (IOException failed) {
      LOG.warn("{}: an old backup stays: {}", group, failed.toString());
    }
  }
}
