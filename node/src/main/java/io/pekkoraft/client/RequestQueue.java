package io.pekkoraft.client;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.layout.SkippedEntry;
import io.pekkoraft.layout.WantedMembers;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.message.ClientMessage;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.RequestTrace;
import io.pekkoraft.message.RequestTracer;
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
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;

/**
 * Where clients' requests wait, so that the node's mailbox holds peers, timers and little else. A
 * request takes one of a fixed number of credits until it is answered; without one left it is
 * refused at once. Safe for use by any thread.
 *
 * <p>The node is signalled once and then draws as many as there are: requests batch by themselves
 * while it is busy.
 */
public final class RequestQueue {
  private static final int MAX_DRAWN = 4096;
  private static final long MAX_DRAWN_BYTES = 512 * 1024;

  /** As good as forever, and far from overflowing. */
  private static final Duration LONGEST = Duration.ofDays(365);

  private final AtomicReferenceArray<@Nullable Request> slots;
  private final Queue<Integer> credits = new ConcurrentLinkedQueue<>();
  private final Queue<Request> waiting = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean signalled = new AtomicBoolean();
  private final LongSupplier monotonicNanos;

  /** No unanswered request has a deadline before this; how long after the gate was made. */
  private final AtomicLong earliestDeadline = new AtomicLong(Long.MAX_VALUE);

  private final long madeNanos;
  private volatile Runnable signal = () -> {};
  private volatile Consumer<Outcome> failures = failure -> {};
  private volatile LongConsumer times = nanos -> {};

  /** The command that is timed; one at a time costs the same however many there are. */
  private volatile @Nullable Request followed;

  private final Duration retryAfter;
  private volatile boolean saysTime;
  private volatile long epoch;
  private volatile RequestTracer tracer = RequestTracer.NONE;
  private final boolean isDistant;
  private volatile @Nullable Outcome closed;
  private volatile @Nullable Outcome draining;
  private final CompletableFuture<Done> drained = new CompletableFuture<>();

  /**
   * @param maxRequests how many may be unanswered
   * @param retryAfter what a refused client is told
   */
  public RequestQueue(int maxRequests, LongSupplier monotonicNanos, Duration retryAfter) {
    this(maxRequests, monotonicNanos, retryAfter, false);
  }

  /**
   * @param isDistant true if any member may be asked; else all requests go by that of this process
   */
  public RequestQueue(
      int maxRequests, LongSupplier monotonicNanos, Duration retryAfter, boolean isDistant) {
    this.isDistant = isDistant;
    this.slots = new AtomicReferenceArray<>(maxRequests);
    for (int slot = 0; slot < maxRequests; slot++) {
      credits.add(slot);
    }
    this.monotonicNanos = monotonicNanos;
    this.madeNanos = monotonicNanos.getAsLong();
    this.retryAfter = retryAfter;
  }

  /**
   * Lets requests through from now on.
   *
   * @param tellNode tells the node to {@link #draw}
   */
  public void open(Runnable tellNode) {
    signal = tellNode;
  }

  /** Has somebody told, by any thread, of each request that is not done, or may not be. */
  public void tellFailures(Consumer<Outcome> listener) {
    failures = listener;
  }

  /** Has somebody told, by any thread, how many nanoseconds some committed commands have taken. */
  public void tellTimes(LongConsumer listener) {
    times = listener;
  }

  /** To be called before it is opened. */
  public void traceBy(RequestTracer by) {
    tracer = by;
  }

  public RequestTracer tracer() {
    return tracer;
  }

  /** The epoch of the members that serve the requests; 0 while it is unknown. */
  public long epoch() {
    return epoch;
  }

  /** Called once for a member's own gate, and at each change for that of a distant client. */
  public void enterEpoch(long present) {
    epoch = present;
  }

  /** From now on the leader says with each command how late it is. */
  public void sayTime() {
    saysTime = true;
  }

  public CompletionStage<Outcome> submit(byte[] command, Duration timeout) {
    return submit(command, timeout, 0);
  }

  /**
   * @param onlyInTerm {@link ClientRequest#onlyInTerm}
   */
  public CompletionStage<Outcome> submit(byte[] command, Duration timeout, long onlyInTerm) {
    return submit(command, timeout, onlyInTerm, LogEntry.Kind.COMMAND);
  }

  /**
   * @param inEpoch {@link ClientRequest#admitsEpoch}
   */
  public CompletionStage<Outcome> submit(byte[] command, Duration timeout, LongPredicate inEpoch) {
    return submit(command, timeout, 0, LogEntry.Kind.COMMAND, null, inEpoch);
  }

  public CompletionStage<Outcome> submitRead(
      byte[] query, ReadConsistency consistency, Duration timeout) {
    return submitRead(query, consistency, timeout, EpochBinding.NONE::admits);
  }

  /**
   * @param inEpoch {@link ClientRequest#admitsEpoch}
   */
  public CompletionStage<Outcome> submitRead(
      byte[] query, ReadConsistency consistency, Duration timeout, LongPredicate inEpoch) {
    Objects.requireNonNull(consistency, "consistency");
    return submit(query, timeout, 0, LogEntry.Kind.COMMAND, consistency, inEpoch);
  }

  /**
   * A linearizable read that asks the state machine nothing. It ends once the state machine has
   * been given all that was committed.
   */
  public CompletionStage<Outcome> submitReadBarrier(Duration timeout) {
    return submit(
        new byte[0],
        timeout,
        0,
        LogEntry.Kind.NO_OP,
        ReadConsistency.linearizable(),
        EpochBinding.NONE::admits);
  }

  /** Asks for a committed command to be skipped. */
  public CompletionStage<Outcome> submitSkip(SkippedEntry skip, Duration timeout) {
    return submit(skip.toPayload(), timeout, 0, LogEntry.Kind.SKIP);
  }

  /** Asks for what takes effect once, however often it is asked. */
  public CompletionStage<Outcome> submitOnce(SessionRequest request, Duration timeout) {
    return submitOnce(request, timeout, EpochBinding.NONE::admits);
  }

  /**
   * @param inEpoch {@link ClientRequest#admitsEpoch}
   */
  public CompletionStage<Outcome> submitOnce(
      SessionRequest request, Duration timeout, LongPredicate inEpoch) {
    return submit(request.toBytes(), timeout, 0, LogEntry.Kind.SESSION, null, inEpoch);
  }

  /** Lets in what a client of another process asks. */
  public CompletionStage<Outcome> submit(ClientMessage.Request asked) {
    return submit(
        asked.command().array(),
        Duration.ofNanos(asked.timeoutNanos()),
        0,
        asked.kind(),
        asked.consistency(),
        EpochBinding.NONE::admits,
        tracer.heard(part(asked.consistency()), asked.trace()));
  }

  /** Whether another member may do what the one that was asked cannot. */
  boolean isDistant() {
    return isDistant;
  }

  /** What a refused client is told. */
  public Duration retryAfter() {
    return retryAfter;
  }

  /** True if no request is let in any more. */
  public boolean isClosed() {
    return closed != null || draining != null;
  }

  /** At least zero, and at most what is as good as forever: so its nanoseconds can be added. */
  public static Duration bounded(Duration time) {
    return time.isNegative() ? Duration.ZERO : time.compareTo(LONGEST) < 0 ? time : LONGEST;
  }

  /** Asks for other members; the leader says why not before the time is over, if it can. */
  public CompletionStage<Outcome> submitMembers(
      Configuration expected, Configuration wanted, Duration timeout) {
    long patienceNanos = bounded(timeout).multipliedBy(9).dividedBy(10).toNanos();
    byte[] asked = new WantedMembers(expected, wanted, patienceNanos).toBytes();
    return submit(asked, timeout, 0, LogEntry.Kind.CONFIGURATION);
  }

  private CompletionStage<Outcome> submit(
      byte[] command, Duration timeout, long onlyInTerm, LogEntry.Kind kind) {
    return submit(command, timeout, onlyInTerm, kind, null, EpochBinding.NONE::admits);
  }

  private CompletionStage<Outcome> submit(
      byte[] command,
      Duration timeout,
      long onlyInTerm,
      LogEntry.Kind kind,
      @Nullable ReadConsistency consistency,
      LongPredicate inEpoch) {
    Objects.requireNonNull(command, "command");
    RequestTrace trace = tracer.asked(part(consistency));
    return submit(command, timeout, onlyInTerm, kind, consistency, inEpoch, trace);
  }

  private static RequestTracer.Part part(@Nullable ReadConsistency consistency) {
    return consistency == null ? RequestTracer.Part.PROPOSE : RequestTracer.Part.READ;
  }

  private CompletionStage<Outcome> submit(
      byte[] command,
      Duration timeout,
      long onlyInTerm,
      LogEntry.Kind kind,
      @Nullable ReadConsistency consistency,
      LongPredicate inEpoch,
      RequestTrace trace) {
    if (timeout.isZero() || timeout.isNegative()) {
      return refused(new Outcome.TimedOut(timeout), trace);
    }
    Outcome refusal = closed != null ? closed : draining;
    if (refusal != null) {
      return refused(refusal, trace);
    }
    Integer slot = credits.poll();
    if (slot == null) {
      return refused(new Outcome.Overloaded(retryAfter), trace);
    }
    boolean timed = saysTime && kind == LogEntry.Kind.COMMAND && consistency == null;
    Request request =
        new Request(
            slot,
            timed ? new SessionRequest.Timed(command).toBytes() : command,
            timeout,
            deadline(timeout),
            onlyInTerm,
            timed ? LogEntry.Kind.SESSION : kind,
            consistency,
            inEpoch,
            trace);
    if (followed == null && consistency == null && kind != LogEntry.Kind.CONFIGURATION) {
      followed = request;
    }
    slots.set(slot, request);
    noteDeadline(request.deadline);
    waiting.add(request);
    signalOnce();
    if (closed != null) {
      answerAll();
    }
    return request.answer;
  }

  private CompletionStage<Outcome> refused(Outcome refusal, RequestTrace trace) {
    failures.accept(refusal);
    trace.ended(refusal);
    return CompletableFuture.completedFuture(refusal);
  }

  private long now() {
    return monotonicNanos.getAsLong() - madeNanos;
  }

  private long deadline(Duration timeout) {
    return now() + bounded(timeout).toNanos();
  }

  private void noteDeadline(long deadline) {
    if (deadline < earliestDeadline.get()) {
      earliestDeadline.accumulateAndGet(deadline, Math::min);
    }
  }

  private void signalOnce() {
    if (signalled.compareAndSet(false, true)) {
      signal.run();
    }
  }

  /** Called by the node when it handles the signal; signals again if something is left. */
  public List<ClientRequest> draw() {
    signalled.set(false);
    List<ClientRequest> drawn = new ArrayList<>();
    long bytes = 0;
    while (drawn.size() < MAX_DRAWN && bytes < MAX_DRAWN_BYTES) {
      Request request = waiting.poll();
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

  /**
   * Lets no more requests in; those inside go on.
   *
   * @param refusal what later requests are answered with
   * @return completed when nobody waits any more, as far as {@link #expire} goes on being called
   */
  public CompletableFuture<Done> drain(Outcome refusal) {
    draining = refusal;
    return drained;
  }

  /** How many requests may be unanswered. */
  public int limit() {
    return slots.length();
  }

  /** Those that are unanswered; the one that came first is the first. */
  public List<ClientRequest> unanswered() {
    List<Request> all = new ArrayList<>();
    for (int slot = 0; slot < slots.length(); slot++) {
      Request request = slots.get(slot);
      if (request != null) {
        all.add(request);
      }
    }
    all.sort(Comparator.comparingLong(Request::sinceNanos));
    return List.copyOf(all);
  }

  /** Whether the node has not drawn the request yet. */
  public boolean isWaiting(ClientRequest request) {
    return waiting.contains(request);
  }

  /** True if nobody waits for an answer. */
  public boolean isEmpty() {
    for (int slot = 0; slot < slots.length(); slot++) {
      if (slots.get(slot) != null) {
        return false;
      }
    }
    return true;
  }

  /**
   * Answers every request whose deadline is over; called now and then by a scheduler, whatever the
   * node does. Looks at the requests only if one may be over: most have long been answered by then.
   */
  public void expire() {
    if (draining != null && isEmpty()) {
      drained.complete(Done.done());
    }
    long now = now();
    if (now < earliestDeadline.get()) {
      return;
    }
    // A request that comes from here on states its deadline again, or is seen in its slot.
    earliestDeadline.set(Long.MAX_VALUE);
    boolean expired = false;
    for (int slot = 0; slot < slots.length(); slot++) {
      Request request = slots.get(slot);
      if (request != null) {
        if (now >= request.deadline) {
          request.expire();
          expired = true;
        } else {
          noteDeadline(request.deadline);
        }
      }
    }
    if (expired) {
      waiting.removeIf(Request::isDone); // a node that draws no more must not make them pile up
    }
  }

  /** The node is gone: all requests, also later ones, are answered with this at once. */
  public void close(Outcome outcome) {
    closed = outcome;
    answerAll();
  }

  private void answerAll() {
    for (int slot = 0; slot < slots.length(); slot++) {
      Request request = slots.get(slot);
      if (request != null) {
        request.abandon();
      }
    }
    waiting.clear();
  }

  private final class Request implements ClientRequest {
    private static final byte[] NOTHING = {};

    final CompletableFuture<Outcome> answer = new CompletableFuture<>();
    final Duration timeout;

    /** In nanoseconds after the gate was made. */
    final long deadline;

    private final int slot;
    private final long onlyInTerm;
    private final LogEntry.Kind kind;
    private final @Nullable ReadConsistency consistency;
    private final LongPredicate inEpoch;
    private final RequestTrace trace;
    private final AtomicBoolean done = new AtomicBoolean();
    private final AtomicBoolean taken = new AtomicBoolean();
    private volatile byte[] command;

    Request(
        int slot,
        byte[] command,
        Duration timeout,
        long deadline,
        long onlyInTerm,
        LogEntry.Kind kind,
        @Nullable ReadConsistency consistency,
        LongPredicate inEpoch,
        RequestTrace trace) {
      this.inEpoch = inEpoch;
      this.trace = trace;
      this.slot = slot;
      this.consistency = consistency;
      this.kind = kind;
      this.onlyInTerm = onlyInTerm;
      this.command = command;
      this.timeout = timeout;
      this.deadline = deadline;
    }

    @Override
    public byte[] command() {
      return command;
    }

    @Override
    public LogEntry.Kind kind() {
      return kind;
    }

    @Override
    public @Nullable ReadConsistency consistency() {
      return consistency;
    }

    @Override
    public RequestTrace trace() {
      return trace;
    }

    @Override
    public long onlyInTerm() {
      return onlyInTerm;
    }

    @Override
    public boolean admitsEpoch(long present) {
      return inEpoch.test(present);
    }

    /**
     * {@code taken} before {@code done} is read, and the other way round where a request ends: one
     * of the two sees the other.
     */
    @Override
    public boolean mayTakeEffect() {
      taken.set(true);
      return !done.get();
    }

    @Override
    public long leftNanos() {
      return deadline - now();
    }

    @Override
    public long waitedNanos() {
      return now() - sinceNanos();
    }

    /** After the gate was made. */
    long sinceNanos() {
      return deadline - bounded(timeout).toNanos();
    }

    @Override
    public boolean isDone() {
      return done.get();
    }

    @Override
    public void complete(Outcome outcome) {
      if (done.compareAndSet(false, true)) {
        finish(outcome);
      }
    }

    void expire() {
      if (done.compareAndSet(false, true)) {
        finish(
            taken.get()
                ? new Outcome.Indeterminate(
                    "no answer within " + bounded(timeout).toMillis() + " ms")
                : new Outcome.TimedOut(timeout));
      }
    }

    void abandon() {
      if (done.compareAndSet(false, true)) {
        Outcome refusal = closed;
        finish(
            taken.get() || refusal == null
                ? new Outcome.Indeterminate("this node stopped before there was an answer")
                : refusal);
      }
    }

    private void finish(Outcome outcome) {
      // A leader parses these before it takes them, while another thread may end them.
      boolean isParsed = kind == LogEntry.Kind.CONFIGURATION || kind == LogEntry.Kind.SKIP;
      if (!taken.get() && !isParsed) {
        command = NOTHING; // The node may not look at it again for long; one that took it will.
      }
      slots.set(slot, null);
      credits.add(slot);
      if (!(outcome instanceof Outcome.Committed)) {
        failures.accept(outcome);
      }
      if (followed == this) {
        followed = null;
        if (outcome instanceof Outcome.Committed) {
          times.accept(waitedNanos());
        }
      }
      trace.ended(outcome);
      answer.complete(outcome);
    }
  }
}
