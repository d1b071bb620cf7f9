package io.pekkoraft.cluster.backup;

import io.pekkoraft.time.TimeAndChance;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/** Tracks the age of the scheduled backups for which this process is responsible. Thread-safe. */
public final class BackupAge implements Extension {
  private static final Id ID = new Id();

  private static final class Id extends ExtensionId<BackupAge> {
    @Override
    public BackupAge createExtension(ActorSystem<?> system) {
      return new BackupAge(TimeAndChance.of(system)::timeOfDayMicros);
    }
  }

  private final LongSupplier timeOfDayMicros;
  private final Map<String, Instant> times = new ConcurrentHashMap<>();

  BackupAge(LongSupplier timeOfDayMicros) {
    this.timeOfDayMicros = timeOfDayMicros;
  }

  public static BackupAge of(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /**
   * Records the time of the newest backup of a group, or of the newest complete {@link BackupSet}.
   */
  void written(String name, Instant time) {
    times.put(name, time);
  }

  /** Records that a backup is due. Until one exists, the age counts from the first such call. */
  void due(String name, Instant now) {
    times.putIfAbsent(name, now);
  }

  /**
   * Keeps only the backups whose names match the predicate. This process is no longer responsible
   * for the other backups.
   */
  void retain(Predicate<String> names) {
    times.keySet().removeIf(names.negate());
  }

  /** Returns the greatest age, or NaN if this process is responsible for no backup. */
  public double seconds() {
    long now = TimeUnit.MICROSECONDS.toSeconds(timeOfDayMicros.getAsLong());
    return times.values().stream()
        .mapToDouble(time -> (double) Math.max(0, now - time.getEpochSecond()))
        .max()
        .orElse(Double.NaN);
  }
}
