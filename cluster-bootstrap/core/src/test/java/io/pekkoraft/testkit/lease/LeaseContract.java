package io.pekkoraft.testkit.lease;

import static io.pekkoraft.testkit.lease.LeaseHarness.Side.LEFT;
import static io.pekkoraft.testkit.lease.LeaseHarness.Side.RIGHT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.pekkoraft.testkit.lease.LeaseHarness.Side;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.apache.pekko.coordination.lease.LeaseException;
import org.apache.pekko.coordination.lease.javadsl.Lease;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests an implementation of {@code org.apache.pekko.coordination.lease.javadsl.Lease} against
 * Pekko's requirements and the guarantees that users of leases rely on. To use this class, write a
 * subclass that provides a {@link LeaseHarness}. The harness has two <em>sides</em>, which are
 * actor systems that get leases from the same backend.
 *
 * <p>The rules come from Pekko's documentation on implementing a lease. {@code acquire} completes
 * with true if the lease is acquired, completes with false if it is certainly not acquired, and
 * fails if the result is unknown. {@code checkLease} does not block, and returns true only if the
 * lease is certainly held. The callback for a lost lease is called only after the acquisition has
 * completed.
 */
@SuppressWarnings("MemberName") // test names are sentences in snake_case
public abstract class LeaseContract {
  private static final AtomicInteger NAMES = new AtomicInteger();
  private static final CountDownLatch NEVER = new CountDownLatch(1);
  private static final int CHECKING_THREADS = 8;

  private final List<LossCallback> allLosses = new ArrayList<>();
  private final String name = "contract-" + NAMES.incrementAndGet();

  /** The constructor for subclasses. */
  protected LeaseContract() {}

  /**
   * Returns the implementation under test, ready for use and with both sides connected. All tests
   * may share one harness.
   */
  protected abstract LeaseHarness harness();

  /** Returns how long a test waits for something that must happen eventually. */
  protected Duration patience() {
    return Duration.ofSeconds(40);
  }

  /** Returns how often each owner acquires the lease in the test in which two owners compete. */
  protected int rounds() {
    return 30;
  }

  /**
   * Waits until both sides can acquire a lease. A side needs time to recover if the previous test
   * has cut it off.
   */
  @BeforeEach
  protected final void bothAreServed() {
    reconnectAndUse(LEFT);
    reconnectAndUse(RIGHT);
  }

  @AfterEach
  protected final void reconnectBoth() {
    reconnect(LEFT);
    reconnect(RIGHT);
  }

  /** Checks that no callback for a lost lease was called before its acquisition, or twice. */
  @AfterEach
  protected final void nobodyWasToldOfALossOutOfOrder() {
    synchronized (allLosses) {
      for (LossCallback losses : allLosses) {
        assertEquals(
            0, losses.callsBeforeAcquisition(), "leaseLost was called before the acquisition");
        assertTrue(losses.calls() <= 1, "leaseLost was called " + losses.calls() + " times");
      }
    }
  }

  @Test
  public void a_free_lease_is_granted() {
    Lease lease = left("a");
    assertFalse(lease.checkLease());
    assertTrue(acquire(lease));
    assertTrue(lease.checkLease());
  }

  /** Checks that the owner of a lease can acquire the lease again while holding it. */
  @Test
  public void its_owner_gets_it_again() {
    Lease lease = left("a");
    assertTrue(acquire(lease));
    assertTrue(acquire(lease));
    assertTrue(result(lease.acquire().toCompletableFuture()));
    assertTrue(lease.checkLease());
  }

  /** Checks that other owners cannot acquire a lease while it is held. */
  @Test
  public void nobody_else_gets_it() {
    assertTrue(acquire(left("a")));
    for (Lease other : List.of(left("b"), right("c"))) {
      LossCallback losses = losses();
      assertFalse(result(losses.acquire(other)));
      assertFalse(other.checkLease());
      assertEquals(0, losses.calls(), "leaseLost was called after a refused acquisition");
    }
    assertTrue(left("a").checkLease());
  }

  @Test
  public void leases_of_different_names_are_independent() {
    assertTrue(acquire(left("a")));
    Lease other = harness().lease(RIGHT, name + "-other", "b");
    assertTrue(acquire(other));
    assertTrue(result(other.release().toCompletableFuture()));
    assertTrue(left("a").checkLease());
  }

  /** Checks that another owner can acquire a lease after its holder has released it. */
  @Test
  public void what_is_released_can_be_taken_over() {
    Lease lease = left("a");
    LossCallback losses = losses();
    assertTrue(result(losses.acquire(lease)));
    CompletableFuture<Boolean> released = lease.release().toCompletableFuture();
    assertTrue(result(released));
    assertFalse(lease.checkLease());
    assertTrue(acquire(right("b")));
    assertFalse(acquire(lease));
    assertEquals(0, losses.calls(), "leaseLost was called after a release");
  }

  /** Checks that a release has no effect if the caller does not hold the lease. */
  @Test
  public void releasing_what_is_not_held_takes_it_from_nobody() {
    assertTrue(acquire(left("a")));
    resultOrFalse(right("b").release().toCompletableFuture());
    assertTrue(left("a").checkLease());
    assertFalse(acquire(right("b")));

    Lease unknown = harness().lease(RIGHT, name + "-never-acquired", "b");
    resultOrFalse(unknown.release().toCompletableFuture());
    assertFalse(unknown.checkLease());
    assertTrue(acquire(unknown));
  }

  /** Checks that a holder that is cut off loses its lease, and that its callback is called once. */
  @Test
  public void a_silent_holder_loses_it_and_is_told_once() {
    LossCallback losses = losses();
    assertTrue(result(losses.acquire(left("a"))));
    harness().cutOff(LEFT);
    acquireEventually(right("b"));
    assertFalse(left("a").checkLease(), "two owners hold the lease");
    until("the holder is told", () -> losses.calls() > 0);
    reconnectAndUse(LEFT);
    assertFalse(left("a").checkLease());
    assertTrue(right("b").checkLease());
    assertFalse(acquire(left("a")));
    assertEquals(1, losses.calls());
  }

  @Test
  public void a_lost_lease_can_be_had_again() {
    Lease lease = left("a");
    LossCallback first = losses();
    assertTrue(result(first.acquire(lease)));
    harness().cutOff(LEFT);
    until("the holder is told", () -> first.calls() > 0);
    assertFalse(lease.checkLease());
    reconnectAndUse(LEFT);

    LossCallback second = acquireEventually(lease);
    assertTrue(lease.checkLease());
    harness().cutOff(LEFT);
    until("the holder is told again", () -> second.calls() > 0);
    assertEquals(1, first.calls());
  }

  /**
   * Cuts an owner off during {@code acquire}. The callback for a lost lease must then be called
   * only if the acquisition has succeeded.
   */
  @Test
  public void cut_off_while_acquiring_it_is_told_of_a_loss_only_if_it_was_acquired() {
    LossCallback losses = losses();
    CompletableFuture<Boolean> acquisition = losses.acquire(left("a"));
    harness().cutOff(LEFT);
    if (resultOrFalse(acquisition)) {
      until("the holder is told", () -> losses.calls() > 0);
    }
    acquireEventually(right("b"));
    assertFalse(left("a").checkLease());
    reconnectAndUse(LEFT);
    assertTrue(right("b").checkLease());
    assertEquals(resultOrFalse(acquisition) ? 1 : 0, losses.calls());
  }

  /** Checks that {@code acquire} fails with an exception if the backend does not answer. */
  @Test
  public void no_answer_is_neither_yes_nor_no() {
    Lease lease = left("a");
    harness().cutOff(LEFT);
    LossCallback losses = losses();
    assertInstanceOf(LeaseException.class, failure(losses.acquire(lease)));
    assertFalse(lease.checkLease());
    reconnectAndUse(LEFT);
    assertEquals(0, losses.calls());
    acquireEventually(lease);
    assertTrue(lease.checkLease());
  }

  /** Checks that {@code release} does not report success if the backend does not answer. */
  @Test
  public void a_release_without_an_answer_is_no_success() {
    Lease lease = left("a");
    LossCallback losses = losses();
    assertTrue(result(losses.acquire(lease)));
    harness().cutOff(LEFT);
    assertFalse(
        resultOrFalse(lease.release().toCompletableFuture()),
        "the release succeeded without a backend");
    acquireEventually(right("b"));
    assertFalse(lease.checkLease());
    reconnectAndUse(LEFT);
    assertTrue(right("b").checkLease());
  }

  @Test
  public void checking_never_blocks() throws InterruptedException {
    Lease held = left("a");
    assertTrue(acquire(held));
    harness().cutOff(LEFT);
    long limit = Math.min(TimeUnit.SECONDS.toNanos(1), harness().operationTimeout().toNanos() / 2);
    long nanos = slowestCheck(held);
    if (nanos >= limit) {
      nanos = slowestCheck(held); // Retry once, in case the machine was only busy.
    }
    assertTrue(nanos < limit, "checkLease blocked for " + nanos / 1_000_000 + " ms");
  }

  private long slowestCheck(Lease held) throws InterruptedException {
    Lease asking = harness().lease(LEFT, name + "-asking", "a");
    CompletableFuture<Boolean> acquisition = losses().acquire(asking);
    ExecutorService threads = Executors.newFixedThreadPool(CHECKING_THREADS, this::daemon);
    try {
      List<Future<Long>> all = new ArrayList<>();
      for (int i = 0; i < CHECKING_THREADS; i++) {
        all.add(threads.submit(() -> slowestCheck(List.of(held, asking), acquisition)));
      }
      long slowest = 0;
      for (Future<Long> one : all) {
        slowest = Math.max(slowest, value(one));
      }
      return slowest;
    } finally {
      threads.shutdownNow();
    }
  }

  /** Returns the duration of the slowest check while an operation is pending. */
  private static long slowestCheck(List<Lease> leases, CompletableFuture<?> pending) {
    long slowest = 0;
    while (!pending.isDone()) {
      for (Lease lease : leases) {
        long begin = System.nanoTime();
        boolean unused = lease.checkLease();
        slowest = Math.max(slowest, System.nanoTime() - begin);
      }
      pause();
    }
    return slowest;
  }

  @Test
  public void two_owners_never_hold_it_at_once() throws InterruptedException {
    HoldingIntervals intervals = new HoldingIntervals();
    ExecutorService threads = Executors.newFixedThreadPool(2, this::daemon);
    try {
      Future<?> one = threads.submit(() -> contend(LEFT, "a", intervals));
      Future<?> other = threads.submit(() -> contend(RIGHT, "b", intervals));
      value(one);
      value(other);
    } finally {
      threads.shutdownNow();
    }
    intervals.overlap().ifPresent(overlap -> fail(overlap));
    assertTrue(
        intervals.count("a") > 0 && intervals.count("b") > 0, "one owner never held the lease");
  }

  /** Acquires the lease repeatedly and holds it briefly. In some rounds the holder is cut off. */
  private void contend(Side side, String owner, HoldingIntervals intervals) {
    Lease lease = harness().lease(side, name, owner);
    for (int round = 0; round < rounds(); round++) {
      LossCallback losses = acquireEventually(lease);
      HoldingIntervals.Observed observed = intervals.observe(owner);
      if (round % (rounds() / 2 + 1) == rounds() / 3) {
        harness().cutOff(side);
        hold(lease, observed, harness().timeToLive().multipliedBy(2));
        until("the holder is told", () -> losses.calls() > 0);
        reconnectAndUse(side);
      } else {
        hold(lease, observed, Duration.ofMillis(5L * (round % 5)));
        boolean unused = resultOrFalse(lease.release().toCompletableFuture());
      }
    }
  }

  private static void hold(Lease lease, HoldingIntervals.Observed observed, Duration time) {
    long end = System.nanoTime() + time.toNanos();
    while (observed.check(lease) && System.nanoTime() < end) {
      pause();
    }
    observed.end();
  }

  // --- helpers

  private Lease left(String owner) {
    return harness().lease(LEFT, name, owner);
  }

  private Lease right(String owner) {
    return harness().lease(RIGHT, name, owner);
  }

  private LossCallback losses() {
    LossCallback losses = new LossCallback();
    synchronized (allLosses) {
      allLosses.add(losses);
    }
    return losses;
  }

  private boolean acquire(Lease lease) {
    return result(losses().acquire(lease));
  }

  /** Retries until the lease is acquired, and returns the loss callback of that acquisition. */
  private LossCallback acquireEventually(Lease lease) {
    LossCallback[] latest = {losses()};
    until(
        "it is acquired",
        () -> {
          latest[0] = losses();
          return resultOrFalse(latest[0].acquire(lease));
        });
    return latest[0];
  }

  private void reconnect(Side side) {
    harness().reconnect(side);
  }

  /** Reconnects a side, and waits until it can acquire a lease again. */
  private void reconnectAndUse(Side side) {
    reconnect(side);
    acquireEventually(harness().lease(side, "probe-" + NAMES.incrementAndGet(), "probe"));
  }

  private boolean result(CompletableFuture<Boolean> operation) {
    try {
      return operation.get(patience().toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw new AssertionError(
          "the operation failed although the backend is reachable", e.getCause());
    } catch (InterruptedException | TimeoutException e) {
      throw new AssertionError("the operation did not complete in time", e);
    }
  }

  /** Returns the operation's result, or false if it failed. */
  private boolean resultOrFalse(CompletableFuture<Boolean> operation) {
    try {
      return operation.get(patience().toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      return false;
    } catch (InterruptedException | TimeoutException e) {
      throw new AssertionError("the operation did not complete in time", e);
    }
  }

  private Throwable failure(CompletableFuture<Boolean> operation) {
    try {
      boolean result = operation.get(patience().toMillis(), TimeUnit.MILLISECONDS);
      throw new AssertionError("the operation must fail without a backend, but returned " + result);
    } catch (ExecutionException e) {
      return e.getCause() == null ? e : e.getCause();
    } catch (InterruptedException | TimeoutException e) {
      throw new AssertionError("the operation did not complete in time", e);
    }
  }

  private <T> T value(Future<T> task) throws InterruptedException {
    try {
      return task.get(2 * patience().toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw new AssertionError(e.getCause());
    } catch (TimeoutException e) {
      throw new AssertionError("the task did not complete in time", e);
    }
  }

  private void until(String what, BooleanSupplier condition) {
    long end = System.nanoTime() + patience().toNanos();
    while (!condition.getAsBoolean()) {
      assertTrue(System.nanoTime() < end, "not within " + patience().toSeconds() + " s: " + what);
      pause();
    }
  }

  private static void pause() {
    try {
      boolean unused = NEVER.await(5, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      throw new AssertionError("interrupted", e);
    }
  }

  private Thread daemon(Runnable task) {
    Thread thread = new Thread(task, "lease-contract");
    thread.setDaemon(true);
    return thread;
  }
}
