package io.pekkoraft.structures;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.api.Codec;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.Outcome.Cause;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.callback.Completions;
import io.pekkoraft.callback.UserCode;
import io.pekkoraft.client.RequestQueue;
import io.pekkoraft.client.ResultType;
import io.pekkoraft.client.Retries;
import io.pekkoraft.message.Refusals;
import io.pekkoraft.time.Deadlines;
import io.pekkoraft.time.RequestTimeout;
import io.pekkoraft.time.TimeAndChance;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.annotation.DoNotInherit;
import org.jspecify.annotations.Nullable;

/**
 * The entry point to maps, counters, references, locks, semaphores and leader latches that several
 * processes share. They are stored in a Raft group whose state machine is {@link Structures}, or
 * contains one. Create one instance in each process:
 *
 * <pre>{@code
 * Structures state = new Structures();
 * RaftGroup group = PekkoRaft.get(system).start("shared", state);
 * RaftStructures shared = RaftStructures.of(system, group, state, Duration.ofSeconds(10));
 *
 * shared.map("prices", Codec.text()).put("tea", "2.50");
 * shared.lock("invoices").withLock(holding -> invoices.sendAll(holding.token()));
 * }</pre>
 *
 * <p>The locks and {@linkplain RaftMap#register registered keys} of one instance belong to one
 * <em>session</em>, which the instance keeps alive. They are freed when the instance is closed,
 * when the actor system runs its coordinated shutdown, or when the group has not heard from the
 * instance for the session's time to live. After a session has ended, the next request opens a new
 * one, unless the instance is closed.
 *
 * <p>Each request takes effect at most once, and ends with a {@link TypedOutcome} within its
 * timeout. A call without a timeout uses the setting {@code pekko-raft.request-timeout}. A stage
 * fails with an exception only if a function that you passed in has failed. This class is
 * thread-safe. As with a {@link RaftClient}, callbacks on its stages may block.
 */
@StableApi
@DoNotInherit
public final class RaftStructures implements AutoCloseable {
  private static final Duration LONGEST = Duration.ofDays(30);
  private static final Outcome CLOSED =
      new Outcome.Rejected(
          "this RaftStructures was closed. Create another with RaftStructures.of", Cause.CLOSED);
  private static final Outcome SHUTTING_DOWN =
      new Outcome.Rejected(
          "the actor system is shutting down, so this process takes no more locks or registered"
              + " keys",
          Cause.CLOSED);
  private static final Outcome UNWANTED = new Outcome.Rejected("the request has ended");

  private final ActorSystem<?> system;
  private final TimeAndChance time;
  private final RaftClient client;
  private final Duration timeToLive;
  private final Duration defaultTimeout;
  private final ChangeFeed feed;
  private final Executor callbacks;
  private final Retries untilLed;
  private final String owner;
  private final AtomicLong owners = new AtomicLong();
  private final Holdings holdings = new Holdings();
  private final Map<String, Registration> registrations = new ConcurrentHashMap<>();
  private final EarlierHolders earlierHolders = new EarlierHolders();
  private @Nullable SessionLease lease;
  private boolean isClosed;

  private RaftStructures(
      ActorSystem<?> system, RaftClient client, @Nullable Structures here, Duration timeToLive) {
    if (timeToLive.isNegative() || timeToLive.isZero()) {
      throw new IllegalArgumentException(
          "the time to live of a session must be positive, but is " + timeToLive);
    }
    SessionLease.driftBound(system); // fail early on an invalid setting
    this.system = system;
    this.time = TimeAndChance.of(system);
    this.client = client;
    this.timeToLive = RequestQueue.bounded(timeToLive);
    this.defaultTimeout = RequestTimeout.of(system);
    this.feed = new ChangeFeed(this, system, client, here);
    this.callbacks = Completions.of(system).executor();
    this.untilLed = Retries.untilLed(time::monotonicNanos, this::pause);
    this.owner = system.address().toString();
  }

  /**
   * Creates an instance for a process that runs no member of the group. While it waits for a lock,
   * holds a registered key or watches a map, one query of it waits at the leader for changes.
   *
   * @param client usually a {@code DistantGroup}, but any client of the group works
   * @param timeToLive how long the group keeps the locks and registered keys after its last contact
   *     with this process. Choose at least three election timeouts
   * @throws IllegalArgumentException if {@code timeToLive} is not positive
   */
  public static RaftStructures of(ActorSystem<?> system, RaftClient client, Duration timeToLive) {
    return new RaftStructures(system, client, null, timeToLive).registered();
  }

  /**
   * Creates an instance for a process that runs a member of the group. It sees changes as soon as
   * that member has applied them.
   *
   * @param member the group, as {@code PekkoRaft.start} returned it
   * @param here the state machine with which {@code member} was started
   * @param timeToLive as for {@link #of(ActorSystem, RaftClient, Duration)}
   */
  public static RaftStructures of(
      ActorSystem<?> system, RaftClient member, Structures here, Duration timeToLive) {
    return new RaftStructures(system, member, here, timeToLive).registered();
  }

  private RaftStructures registered() {
    StructuresShutdown.of(system).add(this);
    return this;
  }

  /**
   * Returns the map of this name. Maps need not be created: a map is empty until a key is put.
   *
   * @param name not empty, and without a slash
   * @param values converts values to bytes and back. All processes need compatible codecs
   * @throws IllegalArgumentException if the name is not valid
   */
  public <V> RaftMap<V> map(String name, Codec<V> values) {
    return new RaftMap<>(this, name, values, defaultTimeout);
  }

  /** Returns a shared value. It is stored as the key {@code name} of the map {@code references}. */
  public <V> RaftReference<V> reference(String name, Codec<V> values) {
    return new RaftReference<>(map("references", values), name);
  }

  /** Returns a shared number. It is stored as the key {@code name} of the map {@code counters}. */
  public RaftCounter counter(String name) {
    return new RaftCounter(this, map("counters", RaftCounter.DECIMAL), name);
  }

  /**
   * Returns the lock of this name. Locks, semaphores and latches share one set of names.
   *
   * @throws IllegalArgumentException if the name is empty, or has more than 1,024 bytes in UTF-8
   */
  public RaftLock lock(String name) {
    return new RaftLock(this, name, 1, defaultTimeout);
  }

  /**
   * Returns a semaphore: a lock that several callers can hold at once, with one permit each.
   *
   * @param permits the number of permits. Use the same number everywhere: while the semaphore has
   *     holders, a request with another number is {@code Rejected}. In {@linkplain
   *     Structures#useVersion version} 1 of the state machine, such a request is accepted, and its
   *     number replaces the earlier one
   * @throws IllegalArgumentException if {@code permits} is not positive, or the name is not valid
   *     for a {@link #lock}
   */
  public RaftLock semaphore(String name, int permits) {
    if (permits < 1) {
      throw new IllegalArgumentException(
          "a semaphore needs at least one permit, but was given " + permits);
    }
    return new RaftLock(this, name, permits, defaultTimeout);
  }

  /**
   * Makes this process a candidate in the election of one leader among all processes that call this
   * method with the same name.
   *
   * @param name the name of the lock that the leader holds
   */
  public LeaderLatch latch(String name, LeaderLatch.Listener listener) {
    return new LeaderLatch(this, lock(name), listener);
  }

  /**
   * Ends the session, which frees all its locks and registered keys. Their holders are notified
   * through {@link RaftHolding#lost}. All watches end, and so do all requests that wait for a lock
   * or key. Further calls are {@code Rejected} at once. Writes that are under way are still
   * answered. The member or client that this instance uses keeps running. This method does not
   * block.
   *
   * <p>An application that ends together with its actor system does not have to call this method.
   */
  @Override
  public void close() {
    var unused = closeAsync();
  }

  /**
   * Like {@link #close}, but returns a stage for the result.
   *
   * @return a stage that completes with true when the group has freed the locks and registered
   *     keys. It completes with false if the group stays unreachable for the session's time to
   *     live; the locks and keys then expire
   */
  public CompletionStage<Boolean> closeAsync() {
    synchronized (this) {
      isClosed = true;
    }
    holdings.close(CLOSED);
    feed.wakeWatches();
    CompletionStage<Boolean> ended = endSession();
    var unused = ended.thenRun(() -> StructuresShutdown.of(system).remove(this));
    return ended.toCompletableFuture().copy();
  }

  private CompletionStage<Boolean> endSession() {
    SessionLease present;
    synchronized (this) {
      present = lease;
    }
    return present == null ? CompletableFuture.completedFuture(true) : present.endAsync();
  }

  /**
   * Releases all locks and registered keys, and rejects requests for new ones. Maps and counters
   * keep working, in a new session.
   *
   * @param patience completes when work that runs in {@code withLock} has had enough time to finish
   * @param grace completes when the holders have had enough time to release their grants themselves
   * @param confirmation how long to wait for the group once all holders have stopped
   * @return whether everything was released; completes only after all holders have stopped
   */
  CompletableFuture<Boolean> shutDown(
      CompletableFuture<?> patience, CompletableFuture<?> grace, Duration confirmation) {
    holdings.close(SHUTTING_DOWN);
    if (!holdings.wasUsed()) {
      return CompletableFuture.completedFuture(true);
    }
    // Ending the session also releases grants whose replies have not arrived yet.
    return holdings
        .revokeAll(patience, grace)
        .thenCompose(stopped ->
            Deadlines.complete(
                system, endSession().toCompletableFuture().copy(), confirmation, () -> false));
  }

  // --- internal support for the structures

  /** The outcome of a command, and the session that sent it. */
  record Proposal(SessionLease lease, Outcome outcome) {}

  private synchronized SessionLease lease() {
    SessionLease present = lease;
    if (present == null || (present.isOver() && !isClosed)) {
      present =
          new SessionLease(
              system, client.session(timeToLive), timeToLive, feed::endIfMemberStopped);
      lease = present;
      if (isClosed) {
        present.end();
      }
    }
    return present;
  }

  synchronized boolean isClosed() {
    return isClosed;
  }

  Holdings holdings() {
    return holdings;
  }

  /** Returns the executor for the application's code, which may block. */
  Executor callbacks() {
    return callbacks;
  }

  long epoch() {
    return client.epoch();
  }

  Duration defaultTimeout() {
    return defaultTimeout;
  }

  Duration timeToLive() {
    return timeToLive;
  }

  long timeOfDayMicros() {
    return Math.max(0, time.timeOfDayMicros());
  }

  long deadlineNanos(Duration timeout) {
    return time.monotonicNanos() + nanos(timeout);
  }

  /** Converts a timeout, capped so that a very long one does not overflow. */
  static long nanos(Duration timeout) {
    return timeout.isNegative()
        ? 0
        : (timeout.compareTo(LONGEST) < 0 ? timeout : LONGEST).toNanos();
  }

  Duration until(long deadlineNanos) {
    return Duration.ofNanos(Math.max(0, deadlineNanos - time.monotonicNanos()));
  }

  String newOwner() {
    return owner + "#" + owners.incrementAndGet();
  }

  /**
   * Proposes a command in the current session, and retries in a new one if that session has ended.
   */
  CompletionStage<Proposal> propose(Command command, Duration timeout) {
    return propose(command, timeout, () -> false);
  }

  /**
   * @param isUnwanted returns true if the command should no longer be sent. It is checked after a
   *     session is chosen. A shutdown cancels the pending requests before it ends the session, so
   *     this check keeps them from being retried in a new session
   */
  CompletionStage<Proposal> propose(Command command, Duration timeout, BooleanSupplier isUnwanted) {
    SessionLease present = lease();
    if (isClosed() || isUnwanted.getAsBoolean()) {
      return CompletableFuture.completedFuture(
          new Proposal(present, isClosed() ? CLOSED : UNWANTED));
    }
    byte[] bytes;
    try {
      bytes = Layout.command(command);
    } catch (IllegalArgumentException wrong) {
      Outcome refused = new Outcome.Rejected(String.valueOf(wrong.getMessage()));
      return CompletableFuture.completedFuture(new Proposal(present, refused));
    }
    long deadlineNanos = deadlineNanos(timeout);
    return retry(ResultType.COMMAND, until(deadlineNanos), left -> present.propose(bytes, left))
        .thenCompose(outcome -> {
          if (outcome.cause() != Cause.SESSION_ENDED) {
            return CompletableFuture.completedFuture(new Proposal(present, outcome));
          }
          SessionLease next = lease();
          if (isClosed() || isUnwanted.getAsBoolean()) {
            return CompletableFuture.completedFuture(
                new Proposal(present, isClosed() ? CLOSED : UNWANTED));
          }
          return next.propose(bytes, until(deadlineNanos))
              .thenApply(last -> new Proposal(next, last));
        });
  }

  /** Retries until there is a leader, unless the client is closed or the member was stopped. */
  private <R> CompletionStage<R> retry(
      ResultType<R> type, Duration timeout, Function<Duration, CompletionStage<R>> attempt) {
    AtomicInteger stops = new AtomicInteger();
    UnaryOperator<Outcome> noted =
        failure -> {
          // Tolerate the first MEMBER_STOPPED refusal, because a member also stops briefly when it
          // rejoins the group.
          boolean isStopped =
              client instanceof RaftGroup
                  && failure.cause() == Cause.MEMBER_STOPPED
                  && stops.incrementAndGet() > 1;
          Outcome why = isStopped ? new Outcome.MemberFailed(Refusals.describe(failure)) : failure;
          if (isStopped || failure.cause() == Cause.CLOSED) {
            holdings.refuseWaiting(why);
          }
          return why;
        };
    return untilLed.retry(
        type,
        timeout,
        left -> attempt.apply(left).thenApply(result -> type.mapFailure(result, noted)));
  }

  /** Completes with true after the duration, or early with false if the actor system terminates. */
  CompletionStage<Boolean> pause(Duration duration) {
    long fromNanos = time.monotonicNanos();
    CompletableFuture<Boolean> passed = new CompletableFuture<>();
    complete(passed, duration, () -> true);
    // Use the callback executor: the next attempt may fail at once and run the caller's callbacks.
    return passed.thenApplyAsync(
        over -> time.monotonicNanos() - fromNanos >= duration.toNanos() / 2, callbacks);
  }

  CompletionStage<TypedOutcome<Answer>> ask(Command command, Duration timeout) {
    return propose(command, timeout).thenApply(proposal -> result(proposal.outcome()));
  }

  TypedOutcome<Answer> result(Outcome outcome) {
    return outcome instanceof Outcome.Committed committed
        ? result(committed.index(), committed.result())
        : new TypedOutcome.Unanswered<>(outcome);
  }

  /** Converts the answer of an outcome. Returns {@code Rejected} if the conversion throws. */
  static <T, U> TypedOutcome<U> map(
      TypedOutcome<T> outcome, Function<? super T, ? extends U> change) {
    return UserCode.<TypedOutcome<U>>call(
        () -> outcome.map(change),
        thrown ->
            new TypedOutcome.Unanswered<>(
                new Outcome.Rejected(Objects.toString(thrown.getMessage(), thrown.toString()))));
  }

  private static TypedOutcome<Answer> result(long index, byte[] bytes) {
    Answer answer = Layout.answer(bytes);
    return answer.status() == Answer.Status.REFUSED
        ? new TypedOutcome.Unanswered<>(new Outcome.Rejected(answer.reason()))
        : new TypedOutcome.Answered<>(index, answer);
  }

  CompletionStage<TypedOutcome<Answer>> ask(Query query, Duration timeout) {
    return ask(query, ReadConsistency.linearizable(), timeout);
  }

  CompletionStage<TypedOutcome<Answer>> ask(
      Query query, ReadConsistency consistency, Duration timeout) {
    byte[] bytes;
    try {
      bytes = Layout.query(query);
    } catch (IllegalArgumentException wrong) {
      return CompletableFuture.completedFuture(
          new TypedOutcome.Unanswered<>(new Outcome.Rejected(String.valueOf(wrong.getMessage()))));
    }
    return retry(
            ResultType.READ,
            Duration.ofNanos(nanos(timeout)),
            left -> read(bytes, consistency, left))
        .thenApply(outcome ->
            outcome instanceof ReadOutcome.Answered answered
                ? result(answered.index(), answered.answer())
                : new TypedOutcome.Unanswered<>(((ReadOutcome.Refused) outcome).why()));
  }

  private CompletionStage<ReadOutcome> read(
      byte[] query, ReadConsistency consistency, Duration timeout) {
    return isClosed()
        ? CompletableFuture.completedFuture(new ReadOutcome.Refused(CLOSED))
        : client.read(query, consistency, timeout);
  }

  <T> void complete(CompletableFuture<T> future, Duration after, Supplier<T> otherwise) {
    var unused = Deadlines.complete(system, future, after, otherwise);
  }

  /** See {@link RaftClient#isSuccessor}. */
  boolean isSuccessor() {
    return client.isSuccessor();
  }

  /** Returns the reason, if any, why a grant of this epoch must not reach the application yet. */
  CompletionStage<Optional<Outcome>> objectionToGrant(long epoch) {
    return earlierHolders.objection(client, epoch, timeToLive, defaultTimeout);
  }

  // --- waiting for changes

  /** See {@link ChangeFeed#follow}. */
  void follow(ReadLoop one, String prefix) {
    feed.follow(one, prefix);
  }

  /** See {@link ChangeFeed#look(Query, long)}. */
  CompletionStage<TypedOutcome<Answer>> look(Query query, long notBefore) {
    return feed.look(query, notBefore);
  }

  /** Returns the newest registration of each key that this process may still have to remove. */
  Map<String, Registration> registrations() {
    return registrations;
  }

  ChangeFeed feed() {
    return feed;
  }

  void schedule(Duration after, Runnable task) {
    try {
      system.scheduler().scheduleOnce(after, task, system.executionContext());
    } catch (IllegalStateException schedulerIsShutDown) {
      // The actor system is terminating, so the task is no longer needed.
    }
  }
}
