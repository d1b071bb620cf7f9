package io.pekkoraft.client;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.RaftSession;
import io.pekkoraft.machine.SessionTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Sends commands through sessions of any {@link RaftClient}. It opens as many sessions as the
 * outstanding commands need, replaces a session that has ended, and closes one that is {@linkplain
 * IdleCheck idle}. Thread-safe.
 */
final class SessionPool {
  private static final Duration TIME_TO_LIVE = Duration.ofMinutes(1);

  /** Half of the limit, so that one late answer does not hold up the commands behind it. */
  private static final int COMMANDS_PER_SESSION = SessionTable.MAX_ANSWERS / 2;

  private static final class Slot {
    final RaftSession session;
    final AtomicInteger outstanding = new AtomicInteger();
    final IdleCheck idleCheck = new IdleCheck();

    Slot(RaftSession session) {
      this.session = session;
    }
  }

  private final RaftClient client;
  private final ClientScheduler scheduler;
  private final byte[] probe;
  private final List<Slot> slots = new ArrayList<>();
  private boolean closed;

  /**
   * @param probe a command that changes nothing
   */
  SessionPool(RaftClient client, ClientScheduler scheduler, byte[] probe) {
    this.client = client;
    this.scheduler = scheduler;
    this.probe = probe;
  }

  CompletionStage<Outcome> propose(byte[] command, Duration timeout) {
    long endNanos = scheduler.monotonicNanos() + timeout.toNanos();
    Slot slot = take();
    if (slot == null) {
      return CompletableFuture.completedFuture(PatientClient.CLOSED);
    }
    return slot.session
        .propose(command, timeout)
        .thenCompose(
            outcome -> {
              if (outcome instanceof Outcome.Rejected) {
                return afterRejection(slot, outcome, command, endNanos);
              }
              release(slot);
              return CompletableFuture.completedFuture(outcome);
            });
  }

  /**
   * A rejected command is certainly not done. It is sent again only if the session was the reason,
   * and that is so if the session rejects the probe too.
   */
  private CompletionStage<Outcome> afterRejection(
      Slot slot, Outcome rejection, byte[] command, long endNanos) {
    boolean wasOpened = slot.session.id() != 0;
    return slot.session
        .propose(probe, left(endNanos))
        .thenCompose(
            probed -> {
              release(slot);
              if (!(probed instanceof Outcome.Rejected)) {
                return CompletableFuture.completedFuture(rejection);
              }
              retire(slot);
              return wasOpened
                  ? propose(command, left(endNanos))
                  : CompletableFuture.completedFuture(rejection);
            });
  }

  private Duration left(long endNanos) {
    return Duration.ofNanos(endNanos - scheduler.monotonicNanos());
  }

  private synchronized @Nullable Slot take() {
    if (closed) {
      return null;
    }
    for (Slot slot : slots) {
      if (slot.outstanding.get() < COMMANDS_PER_SESSION) {
        slot.outstanding.incrementAndGet();
        slot.idleCheck.used();
        return slot;
      }
    }
    Slot another = new Slot(client.session(TIME_TO_LIVE));
    another.outstanding.incrementAndGet();
    slots.add(another);
    IdleCheck.repeat(scheduler, TIME_TO_LIVE, () -> closeIfIdle(another));
    return another;
  }

  private boolean closeIfIdle(Slot slot) {
    synchronized (this) {
      if (!slot.idleCheck.isIdle(slot.outstanding.get() > 0)) {
        return false;
      }
      slots.remove(slot);
    }
    slot.session.close();
    return true;
  }

  private static void release(Slot slot) {
    slot.outstanding.decrementAndGet();
  }

  private void retire(Slot slot) {
    synchronized (this) {
      slots.remove(slot);
    }
    slot.session.close();
  }

  /** Each session ends when its outstanding commands have their answers. */
  void close() {
    List<Slot> open;
    synchronized (this) {
      closed = true;
      open = List.copyOf(slots);
      slots.clear();
    }
    open.forEach(slot -> slot.session.close());
  }
}
