package io.pekkoraft.time;

import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.setup.Setup;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * The clocks and the random generator that pekko-raft uses in an actor system. By default, these
 * are the real clocks and a {@link SecureRandom}. A simulation supplies its own when it creates the
 * system:
 *
 * <pre>{@code
 * ActorSystem.create(guardian, name, BootstrapSetup.create(config).and(new TimeAndChance(clock, random)));
 * }</pre>
 *
 * <p>Timers use Pekko's scheduler, so a test that replaces the clock must also set a matching
 * {@code pekko.scheduler.implementation}. An instance is thread-safe if its clocks and generator
 * are.
 */
public final class TimeAndChance extends Setup {
  private static final TimeAndChance OF_THE_PROCESS =
      new TimeAndChance(
          System::nanoTime,
          () -> TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis()),
          new SecureRandom());

  private final LongSupplier monotonicNanos;
  private final LongSupplier timeOfDayMicros;
  private final RandomGenerator random;

  /**
   * Creates an instance that derives its wall clock from the monotonic clock. The monotonic value 0
   * corresponds to the start of 1970.
   *
   * @param monotonicNanos a monotonic clock like {@link System#nanoTime}
   * @param random the source of identities and seeds; in production, its sequence must differ from
   *     that of every other process and run
   */
  public TimeAndChance(LongSupplier monotonicNanos, RandomGenerator random) {
    this(monotonicNanos, () -> monotonicNanos.getAsLong() / 1000, random);
  }

  /**
   * @param monotonicNanos a monotonic clock like {@link System#nanoTime}
   * @param timeOfDayMicros a wall clock, in microseconds since 1970
   * @param random the source of identities and seeds; in production, its sequence must differ from
   *     that of every other process and run
   */
  public TimeAndChance(
      LongSupplier monotonicNanos, LongSupplier timeOfDayMicros, RandomGenerator random) {
    this.monotonicNanos = monotonicNanos;
    this.timeOfDayMicros = timeOfDayMicros;
    this.random = random;
  }

  /**
   * Returns the actor system's instance. Store the result, because this lookup costs more than
   * reading a clock.
   */
  public static TimeAndChance of(ActorSystem<?> system) {
    return system.settings().setup().get(TimeAndChance.class).orElse(OF_THE_PROCESS);
  }

  /** Returns the clocks and random numbers of the process, for tools without an actor system. */
  public static TimeAndChance ofProcess() {
    return OF_THE_PROCESS;
  }

  /** Returns the nanoseconds since an arbitrary origin. The value may be negative. */
  public long monotonicNanos() {
    return monotonicNanos.getAsLong();
  }

  /**
   * Returns the wall clock in microseconds since 1970. It may jump, so never use it for timeouts.
   */
  public long timeOfDayMicros() {
    return timeOfDayMicros.getAsLong();
  }

  /** Returns the wall clock as a {@link Clock} in UTC. */
  public Clock clock() {
    InstantSource source = () -> Instant.EPOCH.plus(timeOfDayMicros(), ChronoUnit.MICROS);
    return source.withZone(ZoneOffset.UTC);
  }

  public RandomGenerator random() {
    return random;
  }

  /**
   * Returns a random id for one start of a process or member. It is never 0, because 0 stands for a
   * missing id.
   */
  public long newBootId() {
    long bootId;
    do {
      bootId = random.nextLong();
    } while (bootId == 0);
    return bootId;
  }
}
