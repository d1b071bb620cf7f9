package io.pekkoraft.product;

import io.pekkoraft.testkit.InvariantViolation;
import io.pekkoraft.testkit.fullstack.VirtualWorld;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The run of one {@link Mix}, and what its parts share. All of it happens on one thread. */
final class Run {
  final Mix mix;
  final VirtualWorld world;
  final SplittableRandom random;
  final Story story;
  final History history;
  final History replicatedHistory;
  final JournalHistory journal;
  final StateHistory states;
  final IdleGroups idle;
  private final IdleClients idleClients = new IdleClients(this);
  final EffectReceiver effects;
  final RealFiles files;
  final Deployment deployment;
  final OldRelease oldRelease;
  final Service service;
  final JournalOperator operator = new JournalOperator(this);
  final List<Workload> workloads = new ArrayList<>();

  /** What operations want to have checked at the end of each later round. */
  final List<Runnable> checksAtRest = new ArrayList<>();

  /** The typed commands that leave a state which cannot be written. */
  final Set<Long> spoilingCommands = new HashSet<>();

  /** Whether faults strike at present. No operation is under way then. */
  boolean isStormy;

  /**
   * @param violated the name of the invariant; null if the run has passed
   * @param report what went wrong, the story, and how to replay it
   * @param exercised the features that have had an effect; empty if the run has failed
   * @param hash equal in two runs that did the same
   */
  record Result(
      long seed,
      @Nullable String violated,
      String report,
      Map<String, Integer> counts,
      List<String> exercised,
      long steps,
      long hash) {}

  private static final class UserError extends NoClassDefFoundError {
    private static final long serialVersionUID = 1;

    UserError() {
      super("of user code");
    }
  }

  private Run(Mix mix, RealFiles files) {
    this.files = files;
    this.mix = mix;
    world = VirtualWorld.of(mix.seed);
    random = mix.stream("run");
    story = new Story(world);
    history = new History(this);
    replicatedHistory = new History(this);
    journal = new JournalHistory(this);
    states = new StateHistory(this);
    idle = new IdleGroups(this);
    effects = new EffectReceiver(this);
    deployment = new Deployment(this);
    oldRelease = new OldRelease(this);
    service = new Service(this);
  }

  static Result of(Mix mix) {
    try (RealFiles files = new RealFiles()) {
      Run run = new Run(mix, files);
      try {
        run.play();
        return run.result(null, "passed");
      } catch (InvariantViolation violation) {
        return run.result(violation.invariant(), withoutTrace(violation));
      } catch (UserError escaped) { // it has left an actor, and Pekko would end the JVM
        return run.result(Invariant.USER_CODE_IS_CONTAINED.title, escaped + " was not caught");
      } catch (AssertionError | IOException | RuntimeException thrown) {
        List<StackTraceElement> stack = Stream.of(thrown.getStackTrace()).limit(12).toList();
        return run.result(
            "threw " + thrown.getClass().getSimpleName(), withoutTrace(thrown) + "\n" + stack);
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private void play() throws IOException {
    mix.workloads.forEach(kind -> workloads.add(kind.factory().apply(this)));
    deployment.nodes.forEach(deployment::start);
    deployment.formIfExplicit();
    checkAtRest();
    for (Operation operation : mix.operations) {
      story.tell("--- " + operation.name());
      story.count(operation.name());
      operation.perform(this);
      oldRelease.goOnWithUpgrade();
      isStormy = true;
      Storm.blow(this);
      isStormy = false;
      checkAtRest();
    }
    if (!files.scheduledBackups().isEmpty()) {
      story.reached(Situation.SCHEDULED_BACKUP_WRITTEN);
    }
  }

  private void checkAtRest() {
    Map<String, JournalHistory.Written> stored = journal.stored();
    service.await();
    journal.atRest(stored, oldRelease.isSecondVersionInForce());
    idleClients.check();
    EvenLeaders.check(this);
    idle.check();
    checksAtRest.forEach(Runnable::run);
    world.check(); // after the last round, no time passes that would report a violation
  }

  private static String withoutTrace(Throwable failure) {
    return String.valueOf(failure.getMessage()).split("\nwhat led to it", 2)[0];
  }

  private Result result(@Nullable String violated, String what) {
    String report =
        """
        seed %1$d: %2$s
        %3$s
        replay: mvn -pl :system-tests -am test -Dtest=ProductSwarmTest#replay -Draft.seed=%1$d \
        -Draft.features='%4$s'
        """
            .formatted(mix.seed, what, story, mix);
    if (Boolean.getBoolean("raft.fullstack.log")) {
      report += String.join("\n", world.lines());
    }
    List<String> exercised = violated == null ? Coverage.exercised(mix, story.counts()) : List.of();
    return new Result(
        mix.seed, violated, report, story.counts(), exercised, world.steps(), world.traceHash());
  }

  // --- invariants

  /** Ends the run unless it holds. Safe to call in an actor or a callback: it does not throw. */
  void require(boolean holds, Invariant invariant, Supplier<String> otherwise) {
    if (!holds) {
      world.violation(invariant.title, otherwise.get());
    }
  }

  /** For the test's own thread: ends the run at once. */
  void fail(Invariant invariant, String what) {
    world.violation(invariant.title, what);
    world.check();
  }

  // --- time

  long now() {
    return world.nowNanos();
  }

  /** What the operator's clock shows. */
  Instant timeOfDay() {
    return Instant.parse("2026-01-01T00:00:00Z").plusNanos(now());
  }

  void elapse(long millis) {
    world.elapse(Duration.ofMillis(millis));
  }

  /** Lets time pass until the condition holds, and returns false if it does not in time. */
  boolean await(long millis, BooleanSupplier condition) {
    return world.await(condition, Duration.ofMillis(millis));
  }

  // --- chance

  boolean chance(double probability) {
    return random.nextDouble() < probability;
  }

  <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** Called by user code: in some mixes it throws now and then. */
  void maybeThrow() {
    if (mix.has(Mix.Feature.THROWING_CODE) && chance(0.1)) {
      throwNow();
    }
  }

  /** Throws an error, or an undeclared checked exception as Scala, Kotlin and Lombok do. */
  void throwNow() {
    story.reached(Situation.USER_CODE_THREW);
    Run.<RuntimeException>undeclared(
        chance(0.8) ? new IOException("of user code") : new UserError());
  }

  @SuppressWarnings("unchecked") // the point of it
  private static <T extends Throwable> void undeclared(Throwable checked) throws T {
    throw (T) checked;
  }
}
