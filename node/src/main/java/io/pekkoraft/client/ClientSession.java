package io.pekkoraft.client;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.Outcome.Cause;
import io.pekkoraft.api.RaftSession;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.machine.SessionTable;
import io.pekkoraft.message.Refusals;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The client's side of a session (Raft thesis 6.3). It numbers its commands, so that they can be
 * retried without taking effect twice. The first command opens it, and it then sends keep-alives
 * until it is closed. Thread-safe.
 *
 * <p>The group stores a limited number of answers per session. Commands beyond that limit wait in a
 * backlog, and are numbered when they leave it. Only one thread at a time sends commands from the
 * backlog, which preserves their order.
 *
 * <p>A node has no member until its group is formed, and has a new one after it has rejoined. So
 * the session follows its client's channel until it is open. After that it ends with its member. It
 * is never reopened, because the caller would not notice that the first session had ended.
 */
final class ClientSession implements RaftSession {
  /** How many keep-alives are sent within the time to live. */
  static final int KEEP_ALIVES = 3;

  private static final Outcome READY = new Outcome.Committed(0, new byte[0]);

  private final ClientScheduler scheduler;
  private final Supplier<RequestChannel> channels;
  private final @Nullable RemoteLimits limits;
  private final Duration timeToLive;
  private final EpochBinding viewEpoch;
  private final SessionWindow window = new SessionWindow();

  /** One future per waiting command. It yields the command's number, or 0 on timeout. */
  @SuppressWarnings("UndefinedEquals") // by identity
  private final Set<CompletableFuture<Long>> backlog = new LinkedHashSet<>();

  private final CompletableFuture<Boolean> endConfirmed = new CompletableFuture<>();
  private boolean isSendingBacklog;

  /** The channel of the latest command; null before the first. It is fixed once {@link #id} is. */
  private volatile @Nullable RequestChannel bound;

  /** The index of the entry that opened the session, or 0 if it is not open yet. */
  private long id;

  /** The epoch in which the session was opened. */
  private volatile EpochBinding epoch = EpochBinding.NONE;

  private @Nullable CompletableFuture<Outcome> opening;
  private boolean closed;

  /** Whether the request to close the session has been sent. */
  private boolean closeSent;

  /** Why the group no longer has this session, or null if it is not known to have ended. */
  private volatile @Nullable Outcome endReason;

  /**
   * @param channels returns the client's present channel
   * @param limits those of a remote client, or null at a member
   * @param viewEpoch the only epoch in which this session may be opened, or {@code
   *     EpochBinding.NONE} for any epoch; see {@code RaftClient.inEpoch}
   */
  ClientSession(
      ClientScheduler scheduler,
      Supplier<RequestChannel> channels,
      @Nullable RemoteLimits limits,
      Duration timeToLive,
      EpochBinding viewEpoch) {
    if (timeToLive.isNegative() || timeToLive.isZero()) {
      throw new IllegalArgumentException(
          "a session's time to live must be positive, not " + timeToLive);
    }
    this.scheduler = scheduler;
    this.channels = channels;
    this.limits = limits;
    this.timeToLive = RequestQueue.bounded(timeToLive);
    this.viewEpoch = viewEpoch;
  }

  /** Whether a further command would have to wait for the answer to an earlier one. */
  synchronized boolean isHeldUp() {
    return !window.hasRoom() || isSendingBacklog || !backlog.isEmpty();
  }

  @Override
  public synchronized long id() {
    return id;
  }

  @Override
  public synchronized long epoch() {
    return epoch.epoch();
  }

  @Override
  public CompletionStage<Outcome> propose(byte[] command, Duration timeout) {
    return propose(command.clone(), timeout, () -> {});
  }

  @Override
  public CompletionStage<Outcome> propose(byte[] command, Duration timeout, Runnable afterWait) {
    if (isClientClosed()) {
      return CompletableFuture.completedFuture(Refusals.CLIENT_OF_SESSION_CLOSED);
    }
    // Return a dependent stage. If the caller could cancel the original stage, the session would
    // never record the command as answered.
    return scheduler.handOver(
        propose(command, timeout, viewEpoch, afterWait)
            .thenApply(limits == null ? outcome -> outcome : limits::explained));
  }

  private boolean isClientClosed() {
    return limits != null && limits.isClosed();
  }

  /**
   * Proposes a command for internal callers. The stage is completed on the library's own threads.
   *
   * @param commandEpoch the only epoch in which the command may take effect, or {@code
   *     EpochBinding.NONE} for any epoch
   */
  CompletionStage<Outcome> propose(
      byte[] command, Duration timeout, EpochBinding commandEpoch, Runnable afterWait) {
    Objects.requireNonNull(command, "command");
    Objects.requireNonNull(timeout, "timeout");
    long number = 0;
    CompletableFuture<Long> turn = null;
    synchronized (this) {
      Outcome refusal = closed ? Refusals.SESSION_CLOSED : bindTo(channels.get());
      if (refusal != null) {
        return CompletableFuture.completedFuture(refusal);
      }
      if (timeout.isZero() || timeout.isNegative()) {
        return CompletableFuture.completedFuture(new Outcome.TimedOut(timeout));
      }
      if (window.size() + backlog.size() >= maxPending()) {
        return CompletableFuture.completedFuture(new Outcome.Overloaded(channel().retryAfter()));
      }
      if (isHeldUp()) {
        turn = new CompletableFuture<>();
        backlog.add(turn);
      } else {
        number = window.add();
      }
    }
    return turn == null
        ? start(number, command, commandEpoch, timeout)
        : startInTurn(turn, command, commandEpoch, timeout, afterWait);
  }

  /** Makes the session use the given channel. Returns why it cannot, or else null. */
  @SuppressWarnings("ReferenceEquality") // identity is meant
  private @Nullable Outcome bindTo(RequestChannel present) {
    if (present == bound) {
      return null;
    }
    if (id != 0) {
      return Refusals.sessionEnded(
          "session " + id + " is over: the member that opened it has ended");
    }
    if (viewEpoch.excludesMember(present)) {
      return Refusals.otherEpoch(present.epoch());
    }
    Outcome refusal = present.refusal();
    if (refusal == null) {
      bound = present;
      opening = null;
    }
    return refusal;
  }

  private RequestChannel channel() {
    return Objects.requireNonNull(bound);
  }

  /** Returns the limit on pending commands, which is at least the number of stored answers. */
  private int maxPending() {
    int ofClient = limits == null ? channel().capacity() : limits.maxRequests();
    return Math.max(ofClient, SessionTable.MAX_ANSWERS);
  }

  private CompletionStage<Outcome> retried(
      Duration timeout, Function<Duration, CompletionStage<Outcome>> attempt) {
    return RetriedRequest.idempotent(scheduler, channel(), ResultType.COMMAND, timeout, attempt);
  }

  private CompletionStage<Outcome> startInTurn(
      CompletableFuture<Long> turn,
      byte[] command,
      EpochBinding commandEpoch,
      Duration timeout,
      Runnable afterWait) {
    long endNanos = scheduler.monotonicNanos() + RequestQueue.bounded(timeout).toNanos();
    Function<Long, CompletionStage<Outcome>> start =
        number -> {
          if (number == 0) {
            leaveBacklog(turn);
            return CompletableFuture.completedFuture(new Outcome.TimedOut(timeout));
          }
          afterWait.run();
          Duration left = Duration.ofNanos(endNanos - scheduler.monotonicNanos());
          return start(number, command, commandEpoch, left)
              .thenApply(
                  last -> last instanceof Outcome.TimedOut ? new Outcome.TimedOut(timeout) : last);
        };
    RequestChannel channel = channel();
    CompletableFuture<CompletionStage<Outcome>> started =
        turn.thenApply(channel.tracer().carried(start));
    channel.countPaused(1);
    var unused = started.whenComplete((any, failure) -> channel.countPaused(-1));
    scheduler.completeAfter(turn, timeout, () -> 0L);
    return started.thenCompose(outcome -> outcome);
  }

  @SuppressWarnings("CollectionUndefinedEquality") // turns are compared by identity
  private synchronized void leaveBacklog(CompletableFuture<Long> turn) {
    backlog.remove(turn);
    endIfClosedAndIdle();
  }

  private void sendBacklog() {
    while (true) {
      CompletableFuture<Long> turn;
      long number;
      synchronized (this) {
        if (backlog.isEmpty() || !window.hasRoom()) {
          isSendingBacklog = false;
          return;
        }
        Iterator<CompletableFuture<Long>> waiting = backlog.iterator();
        turn = waiting.next();
        waiting.remove();
        number = window.add();
      }
      if (!turn.complete(number)) {
        answered(number);
      }
    }
  }

  private CompletionStage<Outcome> start(
      long number, byte[] command, EpochBinding commandEpoch, Duration timeout) {
    return retried(timeout, left -> ask(number, command, commandEpoch, left))
        .whenComplete((outcome, failure) -> answered(number));
  }

  private CompletionStage<Outcome> ask(
      long number, byte[] command, EpochBinding commandEpoch, Duration left) {
    SessionRequest request = requestIfSendable(number, command);
    if (request != null) {
      return send(number, request, commandEpoch, left);
    }
    CompletableFuture<Outcome> ready;
    synchronized (this) {
      Outcome refusal = endReason;
      if (refusal != null) {
        return CompletableFuture.completedFuture(refusal);
      } else if (id == 0) {
        ready = open(left).copy();
      } else if (window.maySend(number)) {
        ready = CompletableFuture.completedFuture(READY); // the window has just made room
      } else {
        ready = window.turn(number).thenApply(turn -> READY);
      }
    }
    long askedNanos = scheduler.monotonicNanos();
    scheduler.completeAfter(ready, left, () -> new Outcome.TimedOut(left));
    return ready.thenCompose(
        channel()
            .tracer()
            .carried(outcome ->
                outcome instanceof Outcome.Committed
                    ? ask(
                        number,
                        command,
                        commandEpoch,
                        left.minusNanos(scheduler.monotonicNanos() - askedNanos))
                    : CompletableFuture.completedFuture(
                        outcome instanceof Outcome.Indeterminate unknown
                            ? new Outcome.NoLeader(
                                "the command was not sent, because its session could not be"
                                    + " opened: "
                                    + unknown.reason())
                            : outcome)));
  }

  private synchronized @Nullable SessionRequest requestIfSendable(long number, byte[] command) {
    if (endReason != null || id == 0 || !window.maySend(number)) {
      return null;
    }
    return new SessionRequest.Command(id, number, window.firstUnanswered(), command);
  }

  /**
   * Sends a command without holding the lock, because the member's thread needs the lock for every
   * answer.
   */
  private CompletionStage<Outcome> send(
      long number, SessionRequest request, EpochBinding commandEpoch, Duration left) {
    return channel()
        .submitOnce(request, left, inOwnEpoch().and(commandEpoch))
        .thenApply(outcome -> {
          if (outcome instanceof Outcome.Overloaded) {
            synchronized (this) {
              window.refused(number);
            }
          }
          return checkSessionEnd(outcome);
        });
  }

  /**
   * Records the end of the session if the outcome reports it. If the session has ended and the
   * outcome is an epoch mismatch, returns the reason why the session ended. Returns any other
   * outcome unchanged.
   */
  private Outcome checkSessionEnd(Outcome outcome) {
    if (outcome.cause() == Cause.SESSION_ENDED) {
      endReason = outcome;
    }
    Outcome end = endReason;
    return end != null && outcome.cause() == Cause.OTHER_EPOCH ? end : outcome;
  }

  /** Returns an epoch check that permanently ends the session on a mismatch. */
  private LongPredicate inOwnEpoch() {
    EpochBinding own = epoch;
    return present -> {
      boolean isOwn = own.admits(present);
      if (!isOwn) {
        endReason =
            Refusals.sessionEnded(
                "this session belongs to another epoch than %x: the group was recovered, restored or formed again"
                    .formatted(present));
      }
      return isOwn;
    };
  }

  /**
   * Opens the session. All commands that are waiting for this share a single request to open it.
   */
  private CompletableFuture<Outcome> open(Duration timeout) {
    CompletableFuture<Outcome> present = opening;
    if (present == null || present.isDone()) {
      RequestChannel channel = channel();
      EpochBinding servedIn = new EpochBinding(channel.isRemote() ? 0 : channel.epoch());
      present =
          channel
              .submitOnce(
                  new SessionRequest.Open(timeToLive.toNanos()), timeout, viewEpoch.and(servedIn))
              .thenApply(outcome -> opened(outcome, channel, servedIn))
              .toCompletableFuture();
      opening = present;
    }
    return present;
  }

  /** Ignores a session that an earlier member has opened, which then expires. */
  @SuppressWarnings("ReferenceEquality") // identity is meant
  private synchronized Outcome opened(Outcome outcome, RequestChannel by, EpochBinding servedIn) {
    if (outcome instanceof Outcome.Committed committed && id == 0 && by == bound) {
      id = committed.index();
      epoch = servedIn;
      scheduleKeepAlive();
    }
    return outcome;
  }

  private void answered(long number) {
    List<CompletableFuture<Void>> turns;
    boolean sendsBacklog;
    synchronized (this) {
      turns = window.answered(number);
      sendsBacklog = !isSendingBacklog && !backlog.isEmpty() && window.hasRoom();
      isSendingBacklog |= sendsBacklog;
      endIfClosedAndIdle();
    }
    if (!turns.isEmpty()) {
      // Resume the waiting commands in a new task. One that completes immediately calls this method
      // again, which could overflow the stack.
      scheduler.execute(() -> turns.forEach(turn -> turn.complete(null)));
    }
    if (sendsBacklog) {
      scheduler.execute(this::sendBacklog);
    }
  }

  // --- keep-alives and closing

  private void scheduleKeepAlive() {
    // Scheduling fails only if the process is shutting down. The session then expires.
    scheduler.schedule(timeToLive.dividedBy(KEEP_ALIVES), this::keepAlive);
  }

  private synchronized void keepAlive() {
    if (closeSent || endReason != null || channel().isClosed() || (isClientClosed() && isIdle())) {
      return;
    }
    SessionRequest keepAlive = new SessionRequest.KeepAlive(id, window.firstUnanswered());
    LongPredicate inEpoch = inOwnEpoch();
    var unused =
        retried(
                timeToLive,
                left ->
                    channel().submitOnce(keepAlive, left, inEpoch).thenApply(this::checkSessionEnd))
            .thenRun(this::scheduleKeepAlive);
  }

  @Override
  public synchronized void close() {
    closed = true;
    endIfClosedAndIdle();
  }

  @Override
  public CompletionStage<Boolean> closeAsync() {
    close();
    return scheduler.handOver(endConfirmed.copy());
  }

  private boolean isIdle() {
    return window.isEmpty() && backlog.isEmpty();
  }

  private void endIfClosedAndIdle() {
    if (!closed || closeSent || !isIdle()) {
      return;
    }
    if (id == 0) { // the session never opened, so there is nothing to close
      endConfirmed.complete(true);
      return;
    }
    SessionRequest end = new SessionRequest.Close(id);
    LongPredicate inEpoch = inOwnEpoch();
    closeSent = true;
    var unused =
        retried(timeToLive, left -> channel().submitOnce(end, left, inEpoch))
            .thenApply(this::checkSessionEnd)
            .thenAccept(last -> endConfirmed.complete(last.isAnswered() || endReason != null));
  }
}
