package io.pekkoraft.testkit.fullstack.process;

import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import scala.concurrent.BlockContext;
import scala.concurrent.CanAwait;

/**
 * The single-threaded event loop of a simulated world. Ready tasks run in a seeded random order,
 * which imitates concurrent threads. When no task is ready, time jumps to the next scheduled event.
 */
public final class VirtualTime {
  /** More steps than this at one instant indicate an endless loop. */
  private static final long MOST_AT_ONE_INSTANT = 2_000_000;

  /** A scheduled event. Events for the same instant run in the order of scheduling. */
  private record Due(long nanos, long sequence, Runnable what) {}

  private final SplittableRandom random;
  private final List<Runnable> ready = new ArrayList<>();
  private final Queue<Runnable> logging = new ConcurrentLinkedQueue<>();
  private final PriorityQueue<Due> due =
      new PriorityQueue<>((one, other) ->
          one.nanos != other.nanos
              ? Long.compare(one.nanos, other.nanos)
              : Long.compare(one.sequence, other.sequence));
  private BooleanSupplier stopped = () -> false;
  private boolean anyOrder = true;
  private long overtaken;
  private final Thread creator = Thread.currentThread();
  private Thread thread = creator;
  private final RealThreads realThreads = new RealThreads();
  private int processes;
  private long nowNanos;
  private long sequence;
  private long steps;
  private long stepsAtThisInstant;

  public VirtualTime(SplittableRandom random) {
    this.random = random;
  }

  /**
   * Runs the given code. Whenever the code is about to block on a Scala future, all ready tasks run
   * first, so that they can complete the future.
   */
  public <T> T pumping(Supplier<T> code) {
    takeOver();
    return BlockContext.withBlockContext(new Pumping(), code::get);
  }

  private void takeOver() {
    thread = Thread.currentThread();
    if (processes > 0) {
      Injection.enterThread(MachineBoot::injectedOrNull);
      RealThreads.watchThisThread();
    }
  }

  private final class Pumping implements BlockContext {
    @Override
    public <T> T blockOn(scala.Function0<T> thunk, CanAwait permission) {
      runAllReady();
      return thunk.apply();
    }
  }

  /** Runs tasks until none is ready. No time passes. */
  void runAllReady() {
    runLogging();
    while (!ready.isEmpty()) {
      runOneReady();
    }
  }

  void processStarted() {
    processes++;
  }

  /** After its last process, a simulation leaves the thread as it was for other tests. */
  void processEnded() {
    if (--processes == 0) {
      Injection.leaveThread();
    }
  }

  /**
   * Returns whether the caller may use the simulation. To enforce a timeout, JUnit moves a test to
   * a thread of its own and back, and the simulation follows.
   */
  boolean isSimulationThread() {
    Thread caller = Thread.currentThread();
    if (caller != thread && (isForTimeout(caller) || (caller == creator && isForTimeout(thread)))) {
      takeOver();
    }
    return caller == thread;
  }

  private static boolean isForTimeout(Thread thread) {
    return thread.getName().startsWith("junit-timeout-thread");
  }

  /** Returns whether the caller is on the simulation's thread. If not, the run will fail. */
  boolean admitsCaller() {
    boolean admitted = isSimulationThread();
    if (!admitted) {
      realThreads.intruded();
    }
    return admitted;
  }

  /** Fails the run if a real thread completes this stage. */
  public void watch(CompletableFuture<?> stage) {
    // allOf gives a plain stage, whose callbacks run on the thread that completes it.
    var unused = CompletableFuture.allOf(stage).handle((nothing, failure) -> admitsCaller());
  }

  RealThreads realThreads() {
    return realThreads;
  }

  /** Throws an {@link AssertionError} if work has escaped to a real thread and has come back. */
  public void checkThreads() {
    realThreads.check();
  }

  /** Sets a condition that stops the event loop. */
  public void stopWhen(BooleanSupplier somethingIsWrong) {
    stopped = somethingIsWrong;
  }

  boolean isStopped() {
    return stopped.getAsBoolean();
  }

  public long nowNanos() {
    return nowNanos;
  }

  /** Sets whether ready tasks run in random order or in FIFO order. */
  public void setAnyOrder(boolean any) {
    anyOrder = any;
  }

  /** Returns how many tasks ran ahead of an older ready task. */
  public long overtaken() {
    return overtaken;
  }

  /** Returns how many tasks and scheduled events have run. */
  public long steps() {
    return steps;
  }

  void ready(Runnable task) {
    if (admitsCaller()) {
      ready.add(task);
    }
  }

  /**
   * Runs a task of Pekko's logging before the next step. The task is not a step and uses no random
   * number, so the log level does not change a run. Any thread may call this method.
   */
  void betweenSteps(Runnable task) {
    logging.add(task);
  }

  private void runLogging() {
    for (Runnable task = logging.poll(); task != null; task = logging.poll()) {
      task.run();
    }
  }

  public void at(long nanos, Runnable what) {
    due.add(new Due(Math.max(nanos, nowNanos), sequence++, what));
  }

  public void after(long nanos, Runnable what) {
    at(nowNanos + Math.max(0, nanos), what);
  }

  /**
   * Runs the next task or event that is due by {@code endNanos}. Returns false if there is none, or
   * if the event loop is stopped.
   */
  boolean step(long endNanos) {
    runLogging();
    realThreads.checkQuickly();
    if (stopped.getAsBoolean()) {
      return false;
    }
    if (!ready.isEmpty()) {
      runOneReady();
      return true;
    }
    Due next = due.peek();
    if (next == null || next.nanos > endNanos) {
      return false;
    }
    due.remove();
    if (next.nanos > nowNanos) {
      nowNanos = next.nanos;
      stepsAtThisInstant = 0;
    }
    count();
    next.what.run();
    return true;
  }

  public void elapse(long nanos) {
    long end = nowNanos + nanos;
    pumping(() -> {
      runTo(end);
      return end;
    });
    goTo(end);
  }

  /** Blocks the current task for this much virtual time, while other tasks run. */
  void takeTime(long nanos) {
    long end = nowNanos + nanos;
    runTo(end);
    goTo(end);
  }

  /**
   * Advances the time to {@code nanos}, unless a nested {@link #takeTime} has already advanced it
   * further.
   */
  private void goTo(long nanos) {
    nowNanos = Math.max(nowNanos, nanos);
  }

  private void runTo(long end) {
    while (step(end)) {
      // step() does the work
    }
  }

  /** Runs until the condition is true or the time is up. The condition is tested at every step. */
  public boolean await(BooleanSupplier condition, long atMostNanos) {
    long end = nowNanos + atMostNanos;
    return pumping(() -> awaitUntil(condition, end));
  }

  boolean awaitUntil(BooleanSupplier condition, long end) {
    while (!condition.getAsBoolean()) {
      if (!step(end)) {
        goTo(end);
        return condition.getAsBoolean();
      }
    }
    return true;
  }

  private void runOneReady() {
    int which = ready.size() == 1 || !anyOrder ? 0 : random.nextInt(ready.size());
    overtaken += which == 0 ? 0 : 1;
    Runnable task = ready.remove(which);
    count();
    task.run();
    runLogging();
  }

  private void count() {
    steps++;
    stepsAtThisInstant++;
    if (stepsAtThisInstant > MOST_AT_ONE_INSTANT) {
      throw new AssertionError(
          "endless loop: " + MOST_AT_ONE_INSTANT + " steps, and no time has passed");
    }
  }
}
