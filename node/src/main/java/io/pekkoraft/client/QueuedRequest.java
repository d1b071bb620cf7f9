package io.pekkoraft.client;

import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.layout.MalformedBytesException;
import io.pekkoraft.layout.WantedMembers;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.CommandRequest;
import io.pekkoraft.message.MembershipRequest;
import io.pekkoraft.message.OutcomeEncoding;
import io.pekkoraft.message.ReadRequest;
import io.pekkoraft.message.RequestTrace;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongPredicate;

/**
 * A request in a {@link RequestQueue}. It ends exactly once, when the first of three events occurs:
 * its answer, its deadline, or the closing of the queue. Thread-safe.
 *
 * @param <R> the type of its result
 */
abstract class QueuedRequest<R> implements ClientRequest {
  private static final byte[] NOTHING = {};

  final CompletableFuture<R> answer = new CompletableFuture<>();
  final RequestQueue queue;
  final Duration timeout;

  /**
   * The request's place in the queue's {@link RequestSlots}. It is set before any other thread sees
   * the request, and stays {@code NONE} if the queue refuses the request.
   */
  long slot = RequestSlots.NONE;

  private final long deadline;
  private final LongPredicate inEpoch;
  private final RequestTrace trace;
  private final AtomicBoolean done = new AtomicBoolean();
  private final AtomicBoolean taken = new AtomicBoolean();
  private volatile byte[] command;

  private QueuedRequest(
      RequestQueue queue,
      byte[] command,
      Duration timeout,
      LongPredicate inEpoch,
      RequestTrace trace) {
    this.queue = queue;
    this.command = command;
    this.timeout = timeout;
    this.deadline = queue.now() + RequestQueue.bounded(timeout).toNanos();
    this.inEpoch = inEpoch;
    this.trace = trace;
  }

  /** A command, whose result is the outcome itself. */
  static final class OfCommand extends QueuedRequest<Outcome> implements CommandRequest {
    private final LogEntry.Kind kind;
    private final long onlyInTerm;

    OfCommand(
        RequestQueue queue,
        LogEntry.Kind kind,
        byte[] command,
        long onlyInTerm,
        Duration timeout,
        LongPredicate inEpoch,
        RequestTrace trace) {
      super(queue, command, timeout, inEpoch, trace);
      this.kind = kind;
      this.onlyInTerm = onlyInTerm;
    }

    @Override
    public LogEntry.Kind kind() {
      return kind;
    }

    @Override
    public long onlyInTerm() {
      return onlyInTerm;
    }

    @Override
    Outcome resultOf(Outcome outcome) {
      return outcome;
    }
  }

  static final class OfRead extends QueuedRequest<ReadOutcome> implements ReadRequest {
    private final ReadConsistency consistency;
    private final boolean isBarrier;

    OfRead(
        RequestQueue queue,
        byte[] query,
        ReadConsistency consistency,
        boolean isBarrier,
        Duration timeout,
        LongPredicate inEpoch,
        RequestTrace trace) {
      super(queue, query, timeout, inEpoch, trace);
      this.consistency = consistency;
      this.isBarrier = isBarrier;
    }

    @Override
    public ReadConsistency consistency() {
      return consistency;
    }

    @Override
    public boolean isBarrier() {
      return isBarrier;
    }

    @Override
    public boolean hold(Runnable hurry) {
      return queue.hold(this, hurry);
    }

    @Override
    public void complete(ReadOutcome outcome) {
      complete(outcome, OutcomeEncoding.encode(outcome));
    }

    @Override
    ReadOutcome resultOf(Outcome outcome) {
      return OutcomeEncoding.decodeRead(outcome);
    }
  }

  static final class OfMembership extends QueuedRequest<MembershipOutcome>
      implements MembershipRequest {
    private final WantedMembers members;

    OfMembership(RequestQueue queue, WantedMembers members, Duration timeout, RequestTrace trace) {
      super(queue, members.toBytes(), timeout, EpochBinding.NONE::admits, trace);
      this.members = members;
    }

    @Override
    public LogEntry.Kind kind() {
      return LogEntry.Kind.CONFIGURATION;
    }

    @Override
    public WantedMembers members() {
      return members;
    }

    @Override
    public void complete(MembershipOutcome outcome) {
      complete(outcome, OutcomeEncoding.encode(outcome));
    }

    @Override
    MembershipOutcome resultOf(Outcome outcome) {
      try {
        return OutcomeEncoding.decodeMembership(outcome);
      } catch (MalformedBytesException unreadable) { // must not propagate to the delivering thread
        return new MembershipOutcome.Unknown(
            "the answer cannot be read: " + unreadable.getMessage());
      }
    }
  }

  /** Converts a refusal, or an answer received from the network, to the result type. */
  abstract R resultOf(Outcome outcome);

  @Override
  public byte[] command() {
    return command;
  }

  @Override
  public RequestTrace trace() {
    return trace;
  }

  @Override
  public boolean admitsEpoch(long present) {
    return inEpoch.test(present);
  }

  /**
   * This method sets {@code taken} and then reads {@code done}. A thread that ends the request sets
   * {@code done} and then reads {@code taken}, so at least one of the two threads sees the other's
   * write.
   */
  @Override
  public boolean mayTakeEffect() {
    taken.set(true);
    return !done.get();
  }

  /** Returns the deadline on the queue's clock. */
  long deadline() {
    return deadline;
  }

  /** Returns the time of submission on the queue's clock. */
  long submittedNanos() {
    return deadline - RequestQueue.bounded(timeout).toNanos();
  }

  @Override
  public long leftNanos() {
    return deadline - queue.now();
  }

  @Override
  public long waitedNanos() {
    return queue.now() - submittedNanos();
  }

  @Override
  public boolean isDone() {
    return done.get();
  }

  @Override
  public void complete(Outcome outcome) {
    complete(resultOf(outcome), outcome);
  }

  /**
   * @param reported the result in the form that is reported to metrics and traces
   */
  final void complete(R result, Outcome reported) {
    if (done.compareAndSet(false, true)) {
      finish(result, reported);
    }
  }

  /** Ends the request because its deadline has passed. */
  void expire() {
    if (done.compareAndSet(false, true)) {
      long millis = RequestQueue.bounded(timeout).toMillis();
      finish(
          taken.get()
              ? new Outcome.Indeterminate("no answer within " + millis + " ms")
              : new Outcome.TimedOut(timeout));
    }
  }

  /**
   * Ends the request because the queue is closed.
   *
   * @param refusal the answer if the request cannot have taken effect
   */
  void abandon(Outcome refusal) {
    if (done.compareAndSet(false, true)) {
      finish(
          taken.get()
              ? new Outcome.Indeterminate("this node stopped before there was an answer")
              : refusal);
    }
  }

  private void finish(Outcome outcome) {
    finish(resultOf(outcome), outcome);
  }

  private void finish(R result, Outcome reported) {
    // The bytes of a SKIP request are not freed, because the leader parses them before `taken` is
    // set.
    if (!taken.get() && kind() != LogEntry.Kind.SKIP) {
      command = NOTHING; // Frees the bytes, since the member may keep the request for a long time.
    }
    queue.ended(this, reported);
    trace.ended(reported);
    answer.complete(result);
  }
}
