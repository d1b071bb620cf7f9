package io.pekkoraft.testkit.fullstack.process;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Notices work that leaves one simulation for a real thread. Such work is certain to be noticed
 * when it comes back, with a message, a task or a timer. Virtual time is so fast that a test could
 * end before then, so {@link #check} first waits for the threads that may have such work. The
 * creation of a thread is noticed at once, and is an error of the application.
 */
final class RealThreads {
  private static final String ESCAPED =
      "a process got a message or a task from a thread outside the simulation, so the seed cannot"
          + " repeat this run. The cause below shows that thread. ";

  private static final String REMEDY =
      "Start no threads, pass system.executionContext() to supplyAsync and the other ...Async"
          + " methods of a CompletableFuture, and take delays from system.scheduler()";

  private static final String NOT_INSTALLED =
      ". Pekko's ask and its other Java stages have the same effect in this JVM, because the test"
          + " kit could not adapt them: %s. Run the tests with JUnit 5.8 or newer, or call"
          + " VirtualWorld.install() before anything uses Pekko. In sbt, also set Test / fork :="
          + " true";

  private static final List<String> HARMLESS =
      List.of(
          "java.util.stream.AbstractTask",
          "java.util.stream.ForEachOps$ForEachTask",
          "org.slf4j.",
          "ch.qos.logback.",
          "org.apache.logging.");

  /** The real time that one simulation waits in all, because a thread may be another test's. */
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final long LOOK_AGAIN_NANOS = 200_000;

  /** The JDK asks this variable for the value of each new thread, on the thread that creates it. */
  private static final ThreadLocal<Boolean> CREATIONS =
      new InheritableThreadLocal<>() {
        @Override
        protected Boolean childValue(Boolean parent) {
          MachineBoot creator = MachineBoot.currentOrNull();
          if (creator != null) {
            creator.time().realThreads().created(creator);
          }
          return parent;
        }
      };

  private final boolean poolWasIdle = ForkJoinPool.commonPool().isQuiescent();
  private long patienceNanos = PATIENCE_NANOS;

  /** The threads that were alive when a process first created one, or null if none has. */
  private @Nullable List<Thread> older;

  private volatile @Nullable Throwable intruder;

  /** Watches for threads that simulated processes create on the calling thread. */
  static void watchThisThread() {
    CREATIONS.set(true);
  }

  private void created(MachineBoot creator) {
    if (StackWalker.getInstance().walk(frames -> frames.anyMatch(RealThreads::isHarmless))) {
      return;
    }
    if (older == null) {
      older = alive();
    }
    creator.errors().error("the application created a thread", new IllegalStateException(remedy()));
  }

  /**
   * Recognizes the threads that a JVM creates only once, for all tests, or waits for at once, and
   * Pekko's shutdown hooks, which start only after all tests.
   */
  private static boolean isHarmless(StackWalker.StackFrame frame) {
    return frame.getMethodName().equals("<clinit>")
        || frame.getMethodName().equals("addCancellableJvmShutdownHook")
        || HARMLESS.stream().anyMatch(frame.getClassName()::startsWith);
  }

  private static String remedy() {
    Throwable obstacle = Injection.obstacle();
    return REMEDY + (obstacle == null ? "" : NOT_INSTALLED.formatted(obstacle));
  }

  /** Records that the calling thread, which is not the simulation's, has called the simulation. */
  void intruded() {
    if (intruder == null) {
      intruder = new Throwable("the call on the thread " + Thread.currentThread().getName());
    }
  }

  /** Throws if a real thread has called the simulation. */
  void checkQuickly() {
    Throwable call = intruder;
    if (call != null) {
      throw new AssertionError(ESCAPED + remedy(), call);
    }
  }

  /** Like {@link #checkQuickly}, but first lets real threads finish their present work. */
  void check() {
    while (intruder == null && patienceNanos > 0 && isAnyBusy()) {
      long before = System.nanoTime();
      LockSupport.parkNanos(LOOK_AGAIN_NANOS);
      patienceNanos -= System.nanoTime() - before;
    }
    checkQuickly();
  }

  private boolean isAnyBusy() {
    // The pool's own awaitQuiescence would run its tasks on this thread, and so hide them.
    if (poolWasIdle && !ForkJoinPool.commonPool().isQuiescent()) {
      return true;
    }
    List<Thread> known = older;
    return known != null
        && alive().stream().anyMatch(thread -> !known.contains(thread) && isBusy(thread));
  }

  private static boolean isBusy(Thread thread) {
    Thread.State state = thread.getState();
    return state != Thread.State.WAITING && state != Thread.State.TERMINATED;
  }

  private static List<Thread> alive() {
    Thread[] threads = new Thread[2 * Thread.activeCount() + 16];
    Thread.enumerate(threads);
    return Arrays.stream(threads).filter(Objects::nonNull).toList();
  }
}
