package io.pekkoraft.client;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.Outcome.Cause;
import io.pekkoraft.api.RaftSession;
import io.pekkoraft.machine.SessionTable;
import io.pekkoraft.message.Refusals;
import io.pekkoraft.message.RequestTracer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The sessions that the library opens for itself. The pool opens as many as the outstanding
 * commands need, and replaces one that has ended. Thread-safe.
 *
 * <p>The pool can also close an idle session, because each keep-alive is a write that wakes a group
 * that has gone to sleep for lack of work. Closing it cannot make a command take effect twice,
 * because an idle session has nothing to retry.
 *
 * @param <S> the type of the sessions
 */
final class SessionPool<S extends RaftSession> {
  /**
   * The maximum number of pending commands per session. It is half the number of answers that the
   * group stores per session, so that later commands still have room while one answer is late.
   */
  private static final int COMMANDS_PER_SESSION = SessionTable.MAX_ANSWERS / 2;

  private final class Slot {
    final S session = open.get();
    final AtomicInteger outstanding = new AtomicInteger();

    /** Whether the session has had a pending command since the last check for idleness. */
    boolean wasUsed;

    boolean hasRoom() {
      return outstanding.get() < COMMANDS_PER_SESSION && !isHeldUp.test(session);
    }
  }

  private final Supplier<S> open;
  private final Predicate<S> isHeldUp;
  private final ClientScheduler scheduler;
  private final RequestTracer tracer;
  private final @Nullable Duration idleCheckEvery;
  private final List<Slot> slots = new ArrayList<>();
  private boolean closed;

  /**
   * @param isHeldUp whether to pass over a session, although it has few pending commands
   * @param closesIdle whether to close a session that was unused between two of its keep-alives
   */
  SessionPool(
      Supplier<S> open,
      Predicate<S> isHeldUp,
      Duration timeToLive,
      boolean closesIdle,
      ClientScheduler scheduler,
      RequestTracer tracer) {
    this.open = open;
    this.isHeldUp = isHeldUp;
    this.idleCheckEvery = closesIdle ? timeToLive.dividedBy(ClientSession.KEEP_ALIVES) : null;
    this.scheduler = scheduler;
    this.tracer = tracer;
  }

  /**
   * @param send proposes the command in the given session, with the given timeout
   */
  CompletionStage<Outcome> propose(
      Duration timeout, BiFunction<S, Duration, CompletionStage<Outcome>> send) {
    long endNanos = scheduler.monotonicNanos() + RequestQueue.bounded(timeout).toNanos();
    Slot slot = take();
    if (slot == null) {
      return CompletableFuture.completedFuture(Refusals.HANDLE_CLOSED);
    }
    CompletionStage<Outcome> sent = send.apply(slot.session, timeout);
    return sent.thenCompose(
        tracer.carried(outcome -> {
          slot.outstanding.decrementAndGet();
          if (outcome.cause() != Cause.SESSION_ENDED) {
            return sent;
          }
          retire(slot);
          return propose(Duration.ofNanos(endNanos - scheduler.monotonicNanos()), send);
        }));
  }

  private synchronized @Nullable Slot take() {
    if (closed) {
      return null;
    }
    Slot slot = withRoom();
    slot.outstanding.incrementAndGet();
    slot.wasUsed = true;
    return slot;
  }

  private Slot withRoom() {
    for (Slot slot : slots) {
      if (slot.hasRoom()) {
        return slot;
      }
    }
    Slot another = new Slot();
    slots.add(another);
    checkLater(another);
    return another;
  }

  private void checkLater(Slot slot) {
    if (idleCheckEvery != null) {
      scheduler.schedule(idleCheckEvery, () -> closeIfIdle(slot));
    }
  }

  private void closeIfIdle(Slot slot) {
    synchronized (this) {
      if (slot.wasUsed) {
        slot.wasUsed = slot.outstanding.get() > 0;
        checkLater(slot);
        return;
      }
      slots.remove(slot);
    }
    slot.session.close();
  }

  private void retire(Slot slot) {
    synchronized (this) {
      slots.remove(slot);
    }
    slot.session.close();
  }

  /** Closes all sessions. Each one ends when its pending commands have been answered. */
  void close() {
    List<Slot> all;
    synchronized (this) {
      closed = true;
      all = List.copyOf(slots);
      slots.clear();
    }
    all.forEach(slot -> slot.session.close());
  }
}
