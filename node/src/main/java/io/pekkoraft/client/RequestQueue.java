package io.pekkoraft.client;

import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.layout.SkippedEntry;
import io.pekkoraft.layout.WantedMembers;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.message.ClientMessage;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.OutcomeEncoding;
import io.pekkoraft.message.RequestTrace;
import io.pekkoraft.message.RequestTracer;
import io.pekkoraft.message.RequestTracer.Part;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;

/**
 * Holds client requests until an actor takes them with {@link #draw}: the actor of a member, or a
 * {@link RemoteClientActor}. This keeps them out of the mailbox, where they would delay peers and
 * timers. Only a fixed number of requests may be unanswered; any more are refused at once.
 * Thread-safe.
 *
 * <p>The actor is signalled once and then takes all waiting requests, so requests that arrive while
 * the actor is busy form a batch.
 */
public final class RequestQueue implements RequestChannel {
  private static final int MAX_DRAWN = 4096;
  private static final long MAX_DRAWN_BYTES = 512 * 1024;

  /** The longest timeout. It is effectively infinite, but cannot overflow in nanoseconds. */
  private static final Duration LONGEST = Duration.ofDays(365);

  private static final LongPredicate ANY_EPOCH = EpochBinding.NONE;

  private final RequestSlots slots;
  private final RequestStatistics statistics = new RequestStatistics();
  private final HeldReads held = new HeldReads();
  private final Queue<ClientRequest> waiting = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean signalled = new AtomicBoolean();
  private final AtomicInteger paused = new AtomicInteger();
  private final CompletableFuture<Done> drained = new CompletableFuture<>();
  private final LongSupplier monotonicNanos;
  private final long createdNanos;
  private final Duration retryAfter;
  private final boolean isRemote;
  private volatile Runnable signal = () -> {};
  private volatile Runnable onDeadline = () -> {};
  private volatile RequestTracer tracer = RequestTracer.NONE;
  private volatile boolean stampsCommands;
  private volatile long epoch;
  private volatile long term;
  private volatile @Nullable Outcome closed;
  private volatile @Nullable Outcome draining;

  /**
   * Creates a queue for a member that shares no limit with others.
   *
   * @param maxRequests the limit on unanswered requests
   * @param retryAfter how long a refused client is told to wait
   */
  public RequestQueue(int maxRequests, LongSupplier monotonicNanos, Duration retryAfter) {
    this(maxRequests, RequestCredits.unlimited(), monotonicNanos, retryAfter);
  }

  /** Creates a queue for a member that shares credits with the other members of its process. */
  public RequestQueue(
      int maxRequests, RequestCredits credits, LongSupplier monotonicNanos, Duration retryAfter) {
    this(maxRequests, credits, monotonicNanos, retryAfter, false);
  }

  RequestQueue(
      int maxRequests,
      RequestCredits credits,
      LongSupplier monotonicNanos,
      Duration retryAfter,
      boolean isRemote) {
    this.slots = new RequestSlots(maxRequests, credits.newAccount(), () -> onDeadline.run());
    this.monotonicNanos = monotonicNanos;
    this.createdNanos = monotonicNanos.getAsLong();
    this.retryAfter = retryAfter;
    this.isRemote = isRemote;
  }

  /**
   * Limits a duration to between zero and a year, so that adding it to a clock reading cannot
   * overflow.
   */
  public static Duration bounded(Duration time) {
    return time.isNegative() ? Duration.ZERO : time.compareTo(LONGEST) < 0 ? time : LONGEST;
  }

  // --- setting up

  /**
   * Connects the queue to its actor.
   *
   * @param tellActor tells the actor to {@link #draw}
   */
  public void open(Runnable tellActor) {
    signal = tellActor;
  }

  /**
   * Sets the listener for requests that failed or may have failed. The listener may run on any
   * thread.
   */
  public void setFailureListener(Consumer<Outcome> listener) {
    statistics.reportFailuresTo(listener);
  }

  /**
   * Sets the listener for sampled command latencies, in nanoseconds. The listener may run on any
   * thread.
   */
  public void setLatencyListener(LongConsumer listener) {
    statistics.reportLatenciesTo(listener);
  }

  /** Sets a listener that runs, on any thread, when {@link #hasDeadlines} may have become true. */
  public void setDeadlineListener(Runnable listener) {
    onDeadline = listener;
  }

  /** Sets the tracer. Call this before {@link #open}. */
  public void setTracer(RequestTracer by) {
    tracer = by;
  }

  /** Sets the epoch. A member calls this once, and a remote client whenever the epoch changes. */
  public void enterEpoch(long present) {
    epoch = present;
  }

  /** Publishes the newest term that a remote client has seen in the present epoch. */
  void enterTerm(long newest) {
    term = newest;
  }

  long term() {
    return term;
  }

  /** Makes the leader add a timestamp to each command that is submitted from now on. */
  public void enableTimestamps() {
    stampsCommands = true;
  }

  @Override
  public RequestTracer tracer() {
    return tracer;
  }

  @Override
  public long epoch() {
    return epoch;
  }

  @Override
  public boolean isRemote() {
    return isRemote;
  }

  @Override
  public Duration retryAfter() {
    return retryAfter;
  }

  // --- submitting

  public CompletionStage<Outcome> submit(byte[] command, Duration timeout) {
    return submit(command, timeout, 0);
  }

  /**
   * @param onlyInTerm the only term in which the command may be appended, or 0 for any term; see
   *     {@link ClientRequest#onlyInTerm}
   */
  public CompletionStage<Outcome> submit(byte[] command, Duration timeout, long onlyInTerm) {
    return submitCommand(LogEntry.Kind.COMMAND, command, onlyInTerm, timeout, ANY_EPOCH);
  }

  @Override
  public CompletionStage<Outcome> submit(byte[] command, Duration timeout, LongPredicate inEpoch) {
    return submitCommand(LogEntry.Kind.COMMAND, command, 0, timeout, inEpoch);
  }

  /** Submits the request of a remote client, and encodes the result for the wire. */
  public CompletionStage<Outcome> submit(ClientMessage.Request sent) {
    byte[] bytes = sent.command().array();
    Duration timeout = Duration.ofNanos(sent.timeoutNanos());
    ReadConsistency consistency = sent.consistency();
    if (consistency == null) {
      RequestTrace trace = tracer.heard(Part.PROPOSE, sent.trace());
      return admit(command(sent.kind(), bytes, 0, timeout, ANY_EPOCH, trace));
    }
    RequestTrace trace = tracer.heard(Part.READ, sent.trace());
    return admit(
            new QueuedRequest.OfRead(this, bytes, consistency, false, timeout, ANY_EPOCH, trace))
        .thenApply(OutcomeEncoding::encode);
  }

  @Override
  public CompletionStage<Outcome> submitOnce(
      SessionRequest request, Duration timeout, LongPredicate inEpoch) {
    return submitCommand(LogEntry.Kind.SESSION, request.toBytes(), 0, timeout, inEpoch);
  }

  /** Asks the group to skip a committed command instead of applying it. */
  public CompletionStage<Outcome> submitSkip(SkippedEntry skip, Duration timeout) {
    return submitCommand(LogEntry.Kind.SKIP, skip.toPayload(), 0, timeout, ANY_EPOCH);
  }

  @Override
  public CompletionStage<ReadOutcome> submitRead(
      byte[] query, ReadConsistency consistency, Duration timeout, LongPredicate inEpoch) {
    Objects.requireNonNull(consistency, "consistency");
    Objects.requireNonNull(query, "query");
    RequestTrace trace = tracer.asked(Part.READ);
    return admit(
        new QueuedRequest.OfRead(this, query, consistency, false, timeout, inEpoch, trace));
  }

  /**
   * Submits a linearizable read without a query. It completes once all previously committed entries
   * have been passed to the state machine.
   */
  public CompletionStage<ReadOutcome> submitReadBarrier(Duration timeout) {
    ReadConsistency consistency = ReadConsistency.linearizable();
    RequestTrace trace = tracer.asked(Part.READ);
    return admit(
        new QueuedRequest.OfRead(this, new byte[0], consistency, true, timeout, ANY_EPOCH, trace));
  }

  /**
   * Submits a membership change. The leader gets only 90% of the timeout, so that its explanation
   * of a failure reaches the caller in time.
   */
  public CompletionStage<MembershipOutcome> submitMembers(
      Configuration expected, Configuration wanted, Duration timeout) {
    long patienceNanos = bounded(timeout).multipliedBy(9).dividedBy(10).toNanos();
    WantedMembers members = new WantedMembers(expected, wanted, patienceNanos);
    return admit(
        new QueuedRequest.OfMembership(this, members, timeout, tracer.asked(Part.PROPOSE)));
  }

  private CompletionStage<Outcome> submitCommand(
      LogEntry.Kind kind,
      byte[] command,
      long onlyInTerm,
      Duration timeout,
      LongPredicate inEpoch) {
    Objects.requireNonNull(command, "command");
    return admit(command(kind, command, onlyInTerm, timeout, inEpoch, tracer.asked(Part.PROPOSE)));
  }

  private QueuedRequest<Outcome> command(
      LogEntry.Kind kind,
      byte[] command,
      long onlyInTerm,
      Duration timeout,
      LongPredicate inEpoch,
      RequestTrace trace) {
    boolean isStamped = stampsCommands && kind == LogEntry.Kind.COMMAND;
    return new QueuedRequest.OfCommand(
        this,
        isStamped ? LogEntry.Kind.SESSION : kind,
        isStamped ? new SessionRequest.Timed(command).toBytes() : command,
        onlyInTerm,
        timeout,
        inEpoch,
        trace);
  }

  private <R> CompletionStage<R> admit(QueuedRequest<R> request) {
    Outcome refusal = reserveSlot(request);
    if (refusal != null) {
      request.complete(refusal);
      return request.answer;
    }
    statistics.admitted(request);
    slots.put(request.slot, request);
    waiting.add(request);
    signalOnce();
    Outcome closedMeanwhile = closed;
    if (closedMeanwhile != null) {
      abandonAll(closedMeanwhile);
    }
    return request.answer;
  }

  /** Returns why the request is refused, or null if it has a slot now. */
  private @Nullable Outcome reserveSlot(QueuedRequest<?> request) {
    if (request.timeout.isZero() || request.timeout.isNegative()) {
      return new Outcome.TimedOut(request.timeout);
    }
    Outcome refusal = refusal();
    if (refusal != null) {
      return refusal;
    }
    request.slot = slots.reserve();
    return request.slot == RequestSlots.NONE ? new Outcome.Overloaded(retryAfter) : null;
  }

  private void signalOnce() {
    if (signalled.compareAndSet(false, true)) {
      signal.run();
    }
  }

  // --- drawing and ending

  /** Takes a batch of waiting requests, and signals the actor again if more may be left. */
  public List<ClientRequest> draw() {
    signalled.set(false);
    List<ClientRequest> drawn = new ArrayList<>();
    long bytes = 0;
    while (drawn.size() < MAX_DRAWN && bytes < MAX_DRAWN_BYTES) {
      ClientRequest request = waiting.poll();
      if (request == null) {
        return drawn;
      }
      if (!request.isDone()) {
        drawn.add(request);
        bytes += request.command().length;
      }
    }
    signalOnce();
    return drawn;
  }

  /** See {@link io.pekkoraft.message.ReadRequest#hold}. */
  boolean hold(QueuedRequest<?> read, Runnable hurry) {
    if (refusal() != null || !held.add(read, now(), limit(), hurry)) {
      return false;
    }
    onDeadline.run();
    return true;
  }

  /** Called once by each request, before its caller is answered. */
  void ended(QueuedRequest<?> request, Outcome outcome) {
    if (request.slot != RequestSlots.NONE) {
      slots.release(request.slot);
    }
    statistics.ended(request, outcome);
  }

  /** Nanoseconds since the queue was created. */
  long now() {
    return monotonicNanos.getAsLong() - createdNanos;
  }

  /** Whether {@link #expire} may get work to do even if no further request is submitted. */
  public boolean hasDeadlines() {
    return slots.earliestDeadline() != Long.MAX_VALUE || draining != null;
  }

  /**
   * Returns the time until {@link #expire} may have work to do. The result is 0 if it has work now,
   * and {@link Long#MAX_VALUE} if the queue is idle.
   */
  public long nanosUntilExpiry() {
    if (draining != null && !drained.isDone()) {
      return 0;
    }
    long earliest = Math.min(slots.earliestDeadline(), held.earliestEnd());
    if (earliest == Long.MAX_VALUE) {
      return Long.MAX_VALUE;
    }
    long now = now();
    return now >= earliest ? 0 : earliest - now;
  }

  /**
   * Answers every request whose deadline has passed. A scheduler calls it regularly, so requests
   * time out even while the actor is blocked.
   */
  public void expire() {
    held.hurry(draining == null ? now() : Long.MAX_VALUE);
    if (draining != null && isEmpty()) {
      drained.complete(Done.done());
    }
    if (slots.expire(now())) {
      waiting.removeIf(ClientRequest::isDone); // expired requests must not pile up
    }
  }

  /**
   * Refuses new requests, but lets the pending ones finish.
   *
   * @param refusal the answer to later requests
   * @return a future that {@link #expire} completes once all requests are answered
   */
  public CompletableFuture<Done> drain(Outcome refusal) {
    draining = refusal;
    onDeadline.run();
    return drained;
  }

  /** Fails all pending and future requests at once. Called when the actor has stopped. */
  public void close(Outcome refusal) {
    closed = refusal;
    abandonAll(refusal);
  }

  private void abandonAll(Outcome refusal) {
    slots.all().forEach(request -> request.abandon(refusal));
    waiting.clear();
  }

  // --- inspecting

  @Override
  public @Nullable Outcome refusal() {
    return closed != null ? closed : draining;
  }

  @Override
  public void countPaused(int change) {
    paused.addAndGet(change);
  }

  /** Whether a request is between two attempts, and so neither queued nor sent. */
  boolean hasPausedRequests() {
    return paused.get() > 0;
  }

  /**
   * The limit on unanswered requests when no other member of the process has unanswered requests.
   */
  @Override
  public int capacity() {
    return slots.capacity();
  }

  /** How many requests may be unanswered at present. */
  public int limit() {
    return slots.limit();
  }

  /** Whether all requests are answered. */
  public boolean isEmpty() {
    return slots.isEmpty();
  }

  /** The unanswered requests, oldest first, without the reads that wait for a change. */
  public List<ClientRequest> unanswered() {
    List<QueuedRequest<?>> all = slots.all();
    all.removeIf(held::has);
    all.sort(Comparator.comparingLong(QueuedRequest::submittedNanos));
    return List.copyOf(all);
  }

  /** Whether the request is still waiting for the actor to {@link #draw} it. */
  public boolean isWaiting(ClientRequest request) {
    return waiting.contains(request);
  }
}
