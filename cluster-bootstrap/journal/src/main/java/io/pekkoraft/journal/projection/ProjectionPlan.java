package io.pekkoraft.journal.projection;

import com.typesafe.config.Config;
import io.pekkoraft.journal.protocol.ProjectionName;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.javadsl.Handler;
import org.apache.pekko.projection.javadsl.MergeableOffsetSourceProvider;
import org.apache.pekko.projection.javadsl.SourceProvider;
import org.apache.pekko.projection.javadsl.VerifiableSourceProvider;

/**
 * The parts and options of a projection. If an option is empty, its value comes from the
 * configuration.
 */
public record ProjectionPlan<O, E>(
    ProjectionId id,
    SourceProvider<O, E> source,
    Supplier<? extends Handler<E>> handlers,
    Optional<Saving> saving,
    Optional<Backoff> backoff) {

  /** The thresholds at which the offset is saved. */
  public record Saving(int afterEnvelopes, Duration afterDuration) {
    public Saving {
      if (afterEnvelopes < 1 || afterDuration.compareTo(Duration.ZERO) <= 0) {
        throw new IllegalArgumentException(
            "the number of envelopes and the time before an offset is stored must be positive, but"
                + " are %d and %s".formatted(afterEnvelopes, afterDuration));
      }
      afterDuration = schedulable(afterDuration);
    }

    static Saving of(Config config) {
      Config section = config.getConfig("pekko.projection.at-least-once");
      return new Saving(
          section.getInt("save-offset-after-envelopes"),
          section.getDuration("save-offset-after-duration"));
    }
  }

  /** The delays before restarts. */
  public record Backoff(Duration min, Duration max, double randomFactor) {
    public Backoff {
      if (min.compareTo(Duration.ZERO) <= 0
          || max.compareTo(min) < 0
          || !(randomFactor >= 0 && randomFactor <= 1)) {
        throw new IllegalArgumentException(
            "a backoff needs 0 < min <= max and a random factor from 0 to 1, but has %s, %s and %s"
                .formatted(min, max, randomFactor));
      }
      min = schedulable(min);
      max = schedulable(max);
    }

    static Backoff of(Config config) {
      Config section = config.getConfig("pekko.projection.restart-backoff");
      return new Backoff(
          section.getDuration("min-backoff"),
          section.getDuration("max-backoff"),
          section.getDouble("random-factor"));
    }

    /**
     * Returns the delay before a restart, which doubles with each earlier failure. {@code random}
     * is between 0 and 1.
     */
    Duration delay(int earlierFailures, double random) {
      double nanos = Math.min((double) max.toNanos(), min.toNanos() * Math.pow(2, earlierFailures));
      return Duration.ofNanos((long) (nanos * (1 + random * randomFactor)));
    }
  }

  /** Limits a duration to one day, because Pekko's scheduler refuses delays of several months. */
  private static Duration schedulable(Duration duration) {
    Duration longest = Duration.ofDays(1);
    return duration.compareTo(longest) > 0 ? longest : duration;
  }

  public static <O, E> ProjectionPlan<O, E> of(
      ProjectionId id, SourceProvider<O, E> source, Supplier<? extends Handler<E>> handlers) {
    if (source instanceof VerifiableSourceProvider
        || source instanceof MergeableOffsetSourceProvider) {
      throw unsupported(source);
    }
    return new ProjectionPlan<>(
        Objects.requireNonNull(id, "id"),
        Objects.requireNonNull(source, "source"),
        Objects.requireNonNull(handlers, "handler"),
        Optional.empty(),
        Optional.empty());
  }

  static IllegalArgumentException unsupported(Object source) {
    return new IllegalArgumentException(
        "RaftProjection stores a single offset, but %s has mergeable or verifiable offsets. Run it"
                .formatted(source.getClass().getName())
            + " with one of Pekko's own projections");
  }

  public ProjectionPlan<O, E> with(Saving other) {
    return new ProjectionPlan<>(id, source, handlers, Optional.of(other), backoff);
  }

  public ProjectionPlan<O, E> with(Backoff other) {
    return new ProjectionPlan<>(id, source, handlers, saving, Optional.of(other));
  }

  ProjectionName name() {
    return new ProjectionName(id.name(), id.key());
  }
}
