package io.pekkoraft.testkit.search;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The faults and the message delivery orders that the test kit chooses in one run of a test. They
 * are recorded as steps. A later run can be given some of those steps, and then takes them in place
 * of its own choices.
 */
public final class Choices {
  /**
   * The instructions for one run.
   *
   * @param orders the delivery orders that earlier runs have tried
   * @param steps the steps to take, or null to choose them
   * @param abandoned takes the virtual time, and returns true when the run should end
   */
  public record Plan(
      long seed, OrderTree orders, @Nullable List<Choice> steps, LongPredicate abandoned) {
    public static Plan first(long seed) {
      return new Plan(seed, new OrderTree(seed), null, nanos -> false);
    }

    /** Returns this plan with a further reason to end the run. */
    public Plan abandonedWhen(LongPredicate reason) {
      return new Plan(seed, orders, steps, reason.or(abandoned));
    }
  }

  /**
   * A method call, such as {@code faults}, with which the test leaves choices to the kit.
   *
   * @param code the start of the Java code that repeats this call with fixed steps; it ends just
   *     before the argument that lists the steps
   */
  private record Call(String code, Supplier<List<Choice>> taken) {}

  private final Story story;
  private final Oversights oversights;
  private final Supplier<List<String>> members;
  private final List<Call> calls = new ArrayList<>();
  private final List<Choice> alternatives = new ArrayList<>();
  private @Nullable Plan plan;
  private boolean ordersPending;

  public Choices(Story story, Oversights oversights, Supplier<List<String>> members) {
    this.story = story;
    this.oversights = oversights;
    this.members = members;
  }

  /** Makes this run part of a search, which runs the test many times with different plans. */
  public void follow(Plan instructions) {
    plan = instructions;
    story.reportSeparately();
  }

  public Story story() {
    return story;
  }

  Oversights oversights() {
    return oversights;
  }

  List<String> members() {
    return members.get();
  }

  /** Returns the members, with the winner of the latest election first. */
  List<String> ranking() {
    return members().stream()
        .sorted(Comparator.comparing(name -> !name.equals(story.leader())))
        .toList();
  }

  /**
   * Replaces the role names in a step, such as "leader" or "follower1", with the members that have
   * those roles now.
   */
  ScriptStep byName(ScriptStep step) {
    return step.renamed(Choice.roles(members().size()), ranking());
  }

  /** Registers a call, and returns its number. */
  int call(String code, Supplier<List<Choice>> taken) {
    calls.add(new Call(code, taken));
    return calls.size() - 1;
  }

  /**
   * Records a simple step that the kit could have chosen with another seed. {@link FailureShrinker}
   * checks whether that step alone causes the failure.
   */
  void offer(int call, ScriptStep step) {
    alternatives.add(new Choice(call, step, ranking()));
  }

  /** Returns the steps that a call has to take, or null if it is free to choose. */
  @Nullable List<ScriptStep> given(int call) {
    List<Choice> steps = plan == null ? null : plan.steps();
    return steps == null ? null : stepsOf(call, steps);
  }

  static List<ScriptStep> stepsOf(int call, List<Choice> steps) {
    return steps.stream().filter(choice -> choice.call() == call).map(Choice::step).toList();
  }

  OrderTree orders() {
    if (plan == null) {
      throw new IllegalStateException(
          "inEveryOrder has to run the test many times, so the cluster must be a parameter of the"
              + " test method; annotate the method with @RaftTest or @ApplicationTest");
    }
    return plan.orders();
  }

  void setOrdersPending(boolean pending) {
    ordersPending = pending;
  }

  /**
   * Aborts the run if its plan says so. This is needed because a test may wait for ever after some
   * of its steps have been removed.
   */
  public void checkTime() {
    if (plan != null && plan.abandoned().test(story.nowNanos())) {
      throw new CancellationException("the time for this run is up");
    }
  }

  /**
   * Fails an otherwise passing test if it called {@code inEveryOrder} but never ran the result. It
   * also fails a test that is not deterministic, because it ended at a point where an earlier run
   * still had a choice to make.
   */
  public void checkComplete() {
    if (ordersPending) {
      throw new AssertionError("The test called inEveryOrder, but not run() on its result.");
    }
    orders().checkEnd();
    orders().passed(oversights);
  }

  /** Returns the result of the run so far. */
  public RunResult result(long seed, @Nullable Throwable failure) {
    return new RunResult(
        seed,
        failure,
        story.nowNanos(),
        failure == null ? "" : story.text(),
        calls.stream().map(Call::code).toList(),
        calls.stream().flatMap(call -> call.taken().get().stream()).toList(),
        List.copyOf(alternatives));
  }
}
