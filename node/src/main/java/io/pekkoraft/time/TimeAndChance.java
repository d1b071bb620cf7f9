package io.pekkoraft.time;

import java.security.SecureRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.setup.Setup;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * The clocks and the random numbers of all that pekko-raft runs in an actor system: those of the
 * process, unless the system was created with others, as a simulation does:
 *
 * <pre>{@code
 * ActorSystem.create(guardian, name, BootstrapSetup.create(config).and(new TimeAndChance(clock, random)));
 * }</pre>
 *
 * <p>Timers are Pekko's: a test that gives another clock also gives a scheduler ({@code
 * pekko.scheduler.implementation}) that keeps the same time. Safe to use from any thread, as far as
 * what it was made of is.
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
   * Without a time of day: 1970 begins where the clock does.
   *
   * @param monotonicNanos as {@link System#nanoTime}: not a wall clock, which may jump
   * @param random from which identities and seeds are drawn; in production nobody else's
   */
  public TimeAndChance(LongSupplier monotonicNanos, RandomGenerator random) {
    this(monotonicNanos, () -> monotonicNanos.getAsLong() / 1000, random);
  }

  /**
   * @param monotonicNanos as {@link System#nanoTime}: not a wall clock, which may jump
   * @param timeOfDayMicros a wall clock, in microseconds since 1970
   * @param random from which identities and seeds are drawn; in production nobody else's
   */
  public TimeAndChance(
      LongSupplier monotonicNanos, LongSupplier timeOfDayMicros, RandomGenerator random) {
    this.monotonicNanos = monotonicNanos;
    this.timeOfDayMicros = timeOfDayMicros;
    this.random = random;
  }

  /** What {@code system} was created with. Look it up once, it costs more than asking the clock. */
  public static TimeAndChance of(ActorSystem<?> system) {
    return system.settings().setup().get(TimeAndChance.class).orElse(OF_THE_PROCESS);
  }

  /** Returns the clocks and random numbers of the process, for tools without an actor system. */
  public static TimeAndChance ofProcess() {
    return OF_THE_PROCESS;
  }

  /** Nanoseconds since some instant, which may be negative. */
  public long monotonicNanos() {
    return monotonicNanos.getAsLong();
  }

  /**
   * Microseconds since 1970, as people set them: they may jump, also back. No timeout is made so.
   */
  public long timeOfDayMicros() {
    return timeOfDayMicros.getAsLong();
  }

  public RandomGenerator random() {
    return random;
  }

  /** A random number for one start of a process or a member. Never 0, which stands for none. */
  public long newBootId() {
    long bootId;
    do {
      bootId = random.nextLong();
    } while (bootId == 0);
    return bootId;
  }
}
