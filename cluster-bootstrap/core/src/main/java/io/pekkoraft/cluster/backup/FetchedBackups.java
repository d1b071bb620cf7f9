package io.pekkoraft.cluster.backup;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.host.OptionalSetting;
import io.pekkoraft.persistence.file.KeyValueText;
import io.pekkoraft.persistence.file.KeyValueText.Line;
import io.pekkoraft.persistence.file.Storage;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers when {@code raft backup} last fetched a complete {@link BackupSet}. This process cannot
 * see the directory to which the set was written, so the command reports each set to it. The time
 * is kept in the data directory, so that monitoring still notices missing backups after a restart.
 * Safe to use from any thread.
 */
public final class FetchedBackups implements Extension {
  private static final Logger LOG = LoggerFactory.getLogger(FetchedBackups.class);
  private static final String EVERY = "pekko-raft.backup.fetched-every";
  private static final String FILE = "LAST-BACKUP";
  private static final KeyValueText LAYOUT = new KeyValueText("last backup");
  private static final String FETCHED = "fetched";
  private static final String AWAITED = "awaited";

  private static final ExtensionId<FetchedBackups> ID =
      new ExtensionId<>() {
        @Override
        public FetchedBackups createExtension(ActorSystem<?> system) {
          return new FetchedBackups(system);
        }
      };

  /**
   * The time of the last fetched set. If no set has been fetched yet, it is the time at which this
   * node began to wait for one.
   */
  private record Mark(boolean isFetched, Instant time) {}

  private final ActorSystem<?> system;
  private @Nullable Storage directory;
  private volatile Optional<Mark> mark = Optional.empty();

  private FetchedBackups(ActorSystem<?> system) {
    this.system = system;
  }

  public static FetchedBackups of(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /**
   * Returns the configured interval at which sets are expected to be fetched. The interval is not
   * derived from past backups, because monitoring must also raise an alert if the backup job has
   * never succeeded.
   *
   * @throws OperatorException if the setting is wrong
   */
  public static Optional<Duration> interval(Config config) {
    try {
      Duration every = OptionalSetting.or(Config::getDuration, config, EVERY);
      if (every != null && every.toSeconds() < 1) {
        throw OperatorException.configuration(EVERY + " must be a second or more, or off.");
      }
      return Optional.ofNullable(every);
    } catch (ConfigException wrong) {
      throw OperatorException.configuration("configuration: " + wrong.getMessage());
    }
  }

  /**
   * Loads the stored time from the data directory. Blocks.
   *
   * @param areExpected whether sets are expected, which is the case if an {@link #interval} is
   *     configured
   */
  public synchronized void open(Storage dataDirectory, boolean areExpected) {
    directory = dataDirectory;
    try {
      mark =
          LAYOUT.read(dataDirectory, FILE).stream()
              .findFirst()
              .map(line -> new Mark(line.key().equals(FETCHED), Instant.parse(line.value())));
    } catch (IOException | IllegalArgumentException | DateTimeException damaged) {
      LOG.warn("{} in {} is ignored: {}", FILE, dataDirectory.describe(), damaged.toString());
    }
    if (areExpected && mark.isEmpty()) {
      remember(new Mark(false, BackupDriver.now(system)));
    }
  }

  /**
   * Records the time of a fetched set. Clocks can be wrong, so the new time replaces the stored one
   * even if it is earlier. A time in the future is replaced by the present time, because it would
   * delay the alert about missing backups. Blocks.
   */
  void fetched(Instant time) {
    Instant now = BackupDriver.now(system);
    remember(new Mark(true, time.isAfter(now) ? now : time));
  }

  private synchronized void remember(Mark next) {
    mark = Optional.of(next);
    Line line = new Line(next.isFetched() ? FETCHED : AWAITED, next.time().toString());
    try {
      LAYOUT.write(Objects.requireNonNull(directory), FILE, List.of(line));
    } catch (IOException failed) {
      LOG.warn("A restart will lose the time of the last backup: {}", failed.toString());
    }
  }

  /** Returns the time of the last set that was reported to this node. */
  public Optional<Instant> last() {
    return mark.filter(Mark::isFetched).map(Mark::time);
  }

  /** Returns the age of the last set, or NaN if none was reported. */
  public double ageSeconds() {
    return last().map(this::secondsSince).orElse(Double.NaN);
  }

  /**
   * Returns how long this node has waited for its first set, or NaN if it already has one or
   * expects none.
   */
  public double awaitedSeconds() {
    return mark.filter(known -> !known.isFetched())
        .map(known -> secondsSince(known.time()))
        .orElse(Double.NaN);
  }

  private double secondsSince(Instant time) {
    return (double) Math.max(0, Duration.between(time, BackupDriver.now(system)).toSeconds());
  }
}
