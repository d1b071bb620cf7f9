package io.pekkoraft.client;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftSession;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.message.Refusal;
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
import org.jspecify.annotations.Nullable;

/**
 * The client's side of a session (Raft thesis 6.3). It numbers its commands, so that they can be
 * retried without taking effect twice. The first command opens it, and it then sends keep-alives
 * until it is closed. Thread-safe.
 *
 * <p>A command for whose answer the group has no room yet waits in the backlog, and gets its number
 * when it leaves that. One thread at a time sends such commands, so they keep their order.
 */
public final class ClientSession implements RaftSession {
  /** How many keep-alives are sent within the time to live. */
  static final int KEEP_ALIVES = 3;

  private static final Outcome READY = new Outcome.Committed(0, new byte[0]);

  private final RetryingClient client;
  private final ClientScheduler scheduler;
  private final RequestChannel channel;
  private final Duration timeToLive;
  private final EpochBinding ofView;
  private final SessionWindow window = new SessionWindow();

  /** Each is completed with the number of its command, or with 0 at its deadline. */
  private final Set<CompletableFuture<Long>> backlog = new LinkedHashSet<>();

  private final CompletableFuture<Boolean> endConfirmed = new CompletableFuture<>();
  private boolean isSendingBacklog;

  /** The index of the entry that opened it; 0 if none has. */
  private long id;

  /** The epoch of that entry. */
  private volatile EpochBinding epoch = EpochBinding.NONE;

  private @Nullable CompletableFuture<Outcome> opening;
  private boolean closed;

  /** The group was told that nobody uses it any more. */
  private boolean ended;

  /** Why the group no longer has this session; null as long as it may. */
  private volatile @Nullable Outcome over;

  /**
   * @param ofView the epoch of the client that it belongs to
   */
  ClientSession(
      RetryingClient client,
      ClientScheduler scheduler,
      RequestChannel channel,
      Duration timeToLive,
      EpochBinding ofView) {
    if (timeToLive.isNegative() || timeToLive.isZero()) {
      throw new IllegalArgumentException("a session has to live for some time, not " + timeToLive);
    }
    this.client = client;
    this.scheduler = scheduler;
    this.channel = channel;
    this.timeToLive = RequestQueue.bounded(timeToLive);
    this.ofView = ofView;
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
    return propose(command, timeout, () -> {});
  }

  @Override
  public CompletionStage<Outcome> propose(byte[] command, Duration timeout, Runnable afterWait) {
    if (client.isClosed()) {
      return CompletableFuture.completedFuture(Refusal.CLIENT_OF_SESSION_CLOSED);
    }
    // The caller gets a stage of its own: to cancel the inner one would skip the bookkeeping.
    return scheduler.handOver(
        propose(command, timeout, ofView, afterWait).thenApply(outcome -> outcome));
  }

  /**
   * For the library: the stage is completed by its own threads.
   *
   * @param ofCommand the epoch of the view that proposes the command
   */
  CompletionStage<Outcome> propose(
      byte[] command, Duration timeout, EpochBinding ofCommand, Runnable afterWait) {
    Objects.requireNonNull(command, "command");
    if (timeout.isZero() || timeout.isNegative()) {
      return CompletableFuture.completedFuture(new Outcome.TimedOut(timeout));
    }
    long number = 0;
    CompletableFuture<Long> turn = null;
    synchronized (this) {
      if (closed) {
        return CompletableFuture.completedFuture(Refusal.SESSION_CLOSED);
      }
      if (window.size() + backlog.size() >= client.maxPerSession()) {
        return CompletableFuture.completedFuture(new Outcome.Overloaded(channel.retryAfter()));
      }
      if (isHeldUp()) {
        turn = new CompletableFuture<>();
        backlog.add(turn);
      } else {
        number = window.add();
      }
    }
    return turn == null
        ? start(number, command, ofCommand, timeout)
        : startInTurn(turn, command, ofCommand, timeout, afterWait);
  }

  private CompletionStage<Outcome> startInTurn(
      CompletableFuture<Long> turn,
      byte[] command,
      EpochBinding ofCommand,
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
          return start(number, command, ofCommand, left)
              .thenApply(
                  last -> last instanceof Outcome.TimedOut ? new Outcome.TimedOut(timeout) : last);
        };
    CompletableFuture<CompletionStage<Outcome>> started =
        turn.thenApply(channel.tracer().carried(start));
    client.pauseUntil(started);
    scheduler.completeAfter(turn, timeout, () -> 0L);
    return started.thenCompose(outcome -> outcome);
  }

  @SuppressWarnings("CollectionUndefinedEquality") // turns are compared by identity
  private synchronized void leaveBacklog(CompletableFuture<Long> turn) {
    backlog.remove(turn);
    endIfOver();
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
      long number, byte[] command, EpochBinding ofCommand, Duration timeout) {
    return client
        .retryIdempotent(ResultType.COMMAND, timeout, left -> ask(number, command, ofCommand, left))
        .whenComplete((outcome, failure) -> answered(number));
  }

  private CompletionStage<Outcome> ask(
      long number, byte[] command, EpochBinding ofCommand, Duration left) {
    SessionRequest request = requestIfSendable(number, command);
    if (request != null) {
      return send(number, request, ofCommand, left);
    }
    CompletableFuture<Outcome> ready;
    synchronized (this) {
      Outcome refusal = over;
      if (refusal != null) {
        return CompletableFuture.completedFuture(refusal);
      } else if (id == 0) {
        ready = open(left).copy();
      } else if (window.maySend(number)) {
        ready = CompletableFuture.completedFuture(READY); // its turn has just come
      } else {
        ready = window.turn(number).thenApply(turn -> READY);
      }
    }
    long askedNanos = scheduler.monotonicNanos();
    scheduler.completeAfter(ready, left, () -> new Outcome.TimedOut(left));
    return ready.thenCompose(
        channel
            .tracer()
            .carried(
                outcome ->
                    outcome instanceof Outcome.Committed
                        ? ask(
                            number,
                            command,
                            ofCommand,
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
    if (over != null || id == 0 || !window.maySend(number)) {
      return null;
    }
    return new SessionRequest.Command(id, number, window.firstUnanswered(), command);
  }

  /** Runs without the lock, because the member's thread needs that for every answer. */
  private CompletionStage<Outcome> send(
      long number, SessionRequest request, EpochBinding ofCommand, Duration left) {
    return channel
        .submitOnce(request, left, inOwnEpoch().and(ofCommand::admits))
        .thenApply(
            outcome -> {
              if (outcome instanceof Outcome.Overloaded) {
                synchronized (this) {
                  window.refused(number);
                }
              }
              return noted(outcome);
            });
  }

  /** Notes the end of this session, which is also the cause if a request has met another epoch. */
  private Outcome noted(Outcome outcome) {
    if (Refusal.SESSION_ENDED.isCauseOf(outcome)) {
      over = outcome;
    }
    Outcome end = over;
    return end != null && Refusal.OTHER_EPOCH.isCauseOf(outcome) ? end : outcome;
  }

  /** Ends the session for good when a request of it meets another epoch. */
  private LongPredicate inOwnEpoch() {
    EpochBinding own = epoch;
    return present -> {
      boolean isOwn = own.admits(present);
      if (!isOwn) {
        over =
            Refusal.sessionEnded(
                "this session belongs to another epoch than %x: the group was recovered, restored or formed again"
                    .formatted(present));
      }
      return isOwn;
    };
  }

  /** All commands that wait for the session to open share one request. */
  private CompletableFuture<Outcome> open(Duration timeout) {
    CompletableFuture<Outcome> present = opening;
    if (present == null || present.isDone()) {
      EpochBinding servedIn = new EpochBinding(channel.isRemote() ? 0 : channel.epoch());
      LongPredicate inView = ofView::admits;
      present =
          channel
              .submitOnce(
                  new SessionRequest.Open(timeToLive.toNanos()),
                  timeout,
                  inView.and(servedIn::admits))
              .thenApply(outcome -> opened(outcome, servedIn))
              .toCompletableFuture();
      opening = present;
    }
    return present;
  }

  private synchronized Outcome opened(Outcome outcome, EpochBinding servedIn) {
    if (outcome instanceof Outcome.Committed committed && id == 0) {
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
      endIfOver();
    }
    if (!turns.isEmpty()) { // not on this stack: each of them may end at once, and release the next
      scheduler.execute(() -> turns.forEach(turn -> turn.complete(null)));
    }
    if (sendsBacklog) {
      scheduler.execute(this::sendBacklog);
    }
  }

  // --- keep-alives, and the end

  private void scheduleKeepAlive() {
    // A scheduler that has shut down refuses this: then the process ends, and the session expires.
    scheduler.schedule(timeToLive.dividedBy(KEEP_ALIVES), this::keepAlive);
  }

  private synchronized void keepAlive() {
    if (ended || over != null || channel.isClosed() || (client.isClosed() && isIdle())) {
      return;
    }
    SessionRequest keepAlive = new SessionRequest.KeepAlive(id, window.firstUnanswered());
    LongPredicate inEpoch = inOwnEpoch();
    var unused =
        client
            .retryIdempotent(
                ResultType.COMMAND,
                timeToLive,
                left -> channel.submitOnce(keepAlive, left, inEpoch).thenApply(this::noted))
            .thenRun(this::scheduleKeepAlive);
  }

  @Override
  public synchronized void close() {
    closed = true;
    endIfOver();
  }

  @Override
  public CompletionStage<Boolean> closeAsync() {
    close();
    return scheduler.handOver(endConfirmed.copy());
  }

  private boolean isIdle() {
    return window.isEmpty() && backlog.isEmpty();
  }

  private void endIfOver() {
    if (!closed || ended || !isIdle()) {
      return;
    }
    if (id == 0) { // no command was sent, so nothing belongs to it
      endConfirmed.complete(true);
      return;
    }
    SessionRequest end = new SessionRequest.Close(id);
    LongPredicate inEpoch = inOwnEpoch();
    ended = true;
    var unused =
        client
            .retryIdempotent(
                ResultType.COMMAND, timeToLive, left -> channel.submitOnce(end, left, inEpoch))
            .thenApply(this::noted)
            .thenAccept(last -> endConfirmed.complete(last.isAnswered() || over != null));
  }
}
