package io.pekkoraft.observe;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.pekkoraft.log.Printable;
import io.pekkoraft.time.Deadlines;
import io.pekkoraft.time.TimeAndChance;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Keeps the log output readable when the same thing happens to many groups at once. In each period,
 * the first few groups log as usual. The lines of the others are lowered to DEBUG, and a summary at
 * the end of the period says how many lines were lowered. Each level has its own limit, so routine
 * lines never hide an error. A line with a stack trace is never lowered. Safe to use from any
 * thread.
 */
public final class GroupLogs implements Extension {
  private static final Logger LOG = LoggerFactory.getLogger("io.pekkoraft.node");
  private static final String LIMIT = "pekko-raft.max-logged-groups";
  private static final Duration PERIOD = Duration.ofSeconds(10);

  private static final ExtensionId<GroupLogs> ID =
      new ExtensionId<>() {
        @Override
        public GroupLogs createExtension(ActorSystem<?> system) {
          return new GroupLogs(
              limit(system.settings().config()),
              TimeAndChance.of(system)::monotonicNanos,
              delay -> Deadlines.complete(system, new CompletableFuture<>(), delay, Done::done));
        }
      };

  private static final class Period {
    final long endNanos;
    final Set<String> shown = new HashSet<>();
    final Set<String> lowered = new LinkedHashSet<>();
    long loweredLines;
    String lastLine = "";

    Period(long endNanos) {
      this.endNanos = endNanos;
    }
  }

  private final int limit;
  private final LongSupplier clock;
  private final Function<Duration, CompletionStage<Done>> timer;
  private final Map<Level, Period> periods = new EnumMap<>(Level.class);

  GroupLogs(int limit, LongSupplier clock, Function<Duration, CompletionStage<Done>> timer) {
    this.limit = limit;
    this.clock = clock;
    this.timer = timer;
  }

  /** Returns an instance that lowers no line, for code without an actor system. */
  public static GroupLogs unlimited() {
    return new GroupLogs(Integer.MAX_VALUE, () -> 0, delay -> new CompletableFuture<>());
  }

  public static GroupLogs of(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /**
   * Returns how many groups may log at one level in a period.
   *
   * @throws ConfigException if the setting has the wrong type or is out of range. The message names
   *     the setting
   */
  public static int limit(Config config) {
    int limit = config.getString(LIMIT).equals("off") ? Integer.MAX_VALUE : config.getInt(LIMIT);
    if (limit < 1) {
      throw new ConfigException.BadValue(
          config.getValue(LIMIT).origin(), LIMIT, "must be at least 1, or off");
    }
    return limit;
  }

  public void log(Logger logger, Level level, String group, String line) {
    log(logger, level, group, line, null);
  }

  public void log(
      Logger logger, Level level, String group, String line, @Nullable Throwable cause) {
    logger
        .atLevel(cause != null || admits(level, group, line) ? level : Level.DEBUG)
        .setCause(cause)
        .log("{}", Printable.of(line));
  }

  private synchronized boolean admits(Level level, String group, String line) {
    long now = clock.getAsLong();
    Period period =
        periods.compute(
            level,
            (same, last) ->
                last == null || now - last.endNanos >= 0
                    ? new Period(now + PERIOD.toNanos())
                    : last);
    if (period.shown.size() < limit || period.shown.contains(group)) {
      period.shown.add(group);
      return true;
    }
    period.lowered.add(group);
    period.lastLine = line;
    if (++period.loweredLines == 1) {
      var unused =
          timer
              .apply(Duration.ofNanos(period.endNanos - now))
              .thenRun(() -> LOG.atLevel(level).log("{}", summary(period)));
    }
    return false;
  }

  private synchronized String summary(Period period) {
    return "%s more lines of %s groups (%s) were logged at DEBUG because of %s. The last one was: %s"
        .formatted(
            period.loweredLines,
            period.lowered.size(),
            GroupNames.brief(period.lowered),
            LIMIT,
            Printable.of(period.lastLine));
  }
}
