package io.pekkoraft.product;

import io.pekkoraft.message.FlushNotice;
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

/**
 * Executes one {@link Mix} on a single thread, and holds the state shared by its workloads and
 * operations.
 */
final class Run {
  final Mix mix;
  final VirtualWorld world;
  final SplittableRandom random;
  final Story story;
  final History history;
  final History replicatedHistory;
  final Reminders reminders = new Reminders(this);
  final JournalHistory journal;
  final StateHistory states;
  final IdleGroups idle;
  private final IdleClients idleClients = new IdleClients(this);
  final EffectReceiver effects;
  final RealFiles files;
  final Deployment deployment;
  final Service service;
  final JournalOperator operator = new JournalOperator(this);
  final List<Workload> workloads = new ArrayList<>();

  /**
   * Additional checks, which operations register here. They run at the end of this round and of
   * every later one.
   */
  final List<Runnable> checksAtRest = new ArrayList<>();

  /** The nodes that are cut off, and whose addresses answer with resets as if they had crashed. */
  final Set<Node> behindResets = new HashSet<>();

  /** The ids of the commands of {@link ReplicatedWorkload} that make its state unserializable. */
  final Set<Long> spoilingCommands = new HashSet<>();

  /** Whether the round is in its fault phase, which follows its operation. */
  boolean isFaultPhase;

  /**
   * @param violated the name of the violated invariant, or null if the run passed
   * @param report the failure, the timeline of the run, and the command to replay it
   * @param exercised the features that had an effect; empty if the run failed
   * @param hash a hash of the trace, equal for identical runs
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
      super("a planned failure of user code");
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
    service = new Service(this);
    world
        .network()
        .onSend(flight -> {
          if (flight.is(FlushNotice.class)) {
            story.reached(Situation.FLUSH_ANNOUNCED);
          }
        });
  }

  static Result of(Mix mix) {
    try (RealFiles files = new RealFiles(mix)) {
      Run run = new Run(mix, files);
      try {
        run.play();
        return run.result(null, "passed");
      } catch (InvariantViolation violation) {
        return run.result(violation.invariant(), withoutTrace(violation));
      } catch (UserError escaped) { // Pekko would exit the JVM if this escaped from an actor.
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
      isFaultPhase = true;
      RandomFaults.inject(this);
      isFaultPhase = false;
      checkAtRest();
    }
    if (!files.scheduledBackups().isEmpty()) {
      story.reached(Situation.SCHEDULED_BACKUP_WRITTEN);
    }
  }

  private void checkAtRest() {
    Map<String, JournalHistory.Written> stored = journal.stored();
    service.await();
    journal.atRest(stored, isSecondVersionInForce());
    idleClients.check();
    EvenLeaders.check(this);
    idle.check();
    checksAtRest.forEach(Runnable::run);
    world.check(); // Violations otherwise surface only when time advances.
  }

  /** Queries the leaders of the partitions, which advances virtual time. */
  private boolean isSecondVersionInForce() {
    if (!mix.has(Mix.Feature.JOURNAL)) {
      return false;
    }
    for (Group partition : mix.partitions()) {
      Node leader = deployment.leader(partition);
      if (leader == null || leader.process().status(partition).version() < 2) {
        return false;
      }
    }
    return true;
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

  /**
   * Records a violation if the condition is false. Does not throw, so it is safe in actors and
   * callbacks.
   */
  void require(boolean holds, Invariant invariant, Supplier<String> otherwise) {
    if (!holds) {
      world.violation(invariant.title, otherwise.get());
    }
  }

  /** Fails the run immediately by throwing. Not for use in actors or callbacks. */
  void fail(Invariant invariant, String what) {
    world.violation(invariant.title, what);
    world.check();
  }

  long now() {
    return world.nowNanos();
  }

  /** Returns the wall-clock time on the operator's machine. */
  Instant timeOfDay() {
    return Instant.parse("2026-01-01T00:00:00Z").plusNanos(now());
  }

  void elapse(long millis) {
    world.elapse(Duration.ofMillis(millis));
  }

  /** Advances virtual time until the condition holds. Returns false on timeout. */
  boolean await(long millis, BooleanSupplier condition) {
    return world.await(condition, Duration.ofMillis(millis));
  }

  boolean chance(double probability) {
    return random.nextDouble() < probability;
  }

  <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** Simulates faulty user code by throwing occasionally, if {@code THROWING_CODE} is enabled. */
  void maybeThrow() {
    if (mix.has(Mix.Feature.THROWING_CODE) && chance(0.1)) {
      throwNow();
    }
  }

  /** Throws an error, or an undeclared checked exception as Scala, Kotlin and Lombok do. */
  void throwNow() {
    story.reached(Situation.USER_CODE_THREW);
    Run.<RuntimeException>undeclared(
        chance(0.8) ? new IOException("a planned failure of user code") : new UserError());
  }

  @SuppressWarnings("unchecked") // The erased cast hides the checked exception from the compiler.
  private static <T extends Throwable> void undeclared(Throwable checked) throws T {
    throw (T) checked;
  }
}
