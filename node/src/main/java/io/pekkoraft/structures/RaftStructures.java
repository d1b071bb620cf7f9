package io.pekkoraft.structures;

import io.pekkoraft.api.Codec;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.callback.Completions;
import io.pekkoraft.callback.UserCode;
import io.pekkoraft.client.LeaderWait;
import io.pekkoraft.client.RequestQueue;
import io.pekkoraft.client.ResultType;
import io.pekkoraft.time.Deadlines;
import io.pekkoraft.time.TimeAndChance;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.annotation.DoNotInherit;
import org.jspecify.annotations.Nullable;

/**
 * Maps, counters, references, locks, semaphores and leader latches that a group keeps whose state
 * machine is {@link Structures}, or has one. All of this object's belong to one session: what a
 * process holds is free for others when it is closed, or not heard of for its time to live.
 *
 * <p>Each request takes effect once at most, and ends by its deadline, never with an exception.
 * Safe to use from any thread; callbacks of its stages may block, as those of a {@link RaftClient}
 * may.
 */
@DoNotInherit
public final class RaftStructures implements AutoCloseable {
  private static final Duration LONGEST = Duration.ofDays(30);

  private final ActorSystem<?> system;
  private final TimeAndChance time;
  private final RaftClient client;
  private final Duration timeToLive;
  private final ChangeFeed feed;
  private final Executor callbacks;
  private final LeaderWait untilLed;
  private final String owner;
  private final AtomicLong owners = new AtomicLong();
  private @Nullable SessionLease lease;
  private boolean isClosed;

  private RaftStructures(
      ActorSystem<?> system, RaftClient client, @Nullable Structures here, Duration timeToLive) {
    if (timeToLive.isNegative() || timeToLive.isZero()) {
      throw new IllegalArgumentException("a time to live has to be positive, not " + timeToLive);
    }
    SessionLease.driftBound(system); // so that a wrong setting is not left to the first request
    this.system = system;
    this.time = TimeAndChance.of(system);
    this.client = client;
    this.timeToLive = RequestQueue.bounded(timeToLive);
    this.feed = new ChangeFeed(this, system, client, here);
    this.callbacks = Completions.of(system).executor();
    this.untilLed = new LeaderWait(time::monotonicNanos, this::pause);
    this.owner = system.address().toString();
  }

  /**
   * For a process without a member of the group; also for one with a member. While anybody waits
   * for a lock or for changes, it asks five times a second whether there are any.
   *
   * @param timeToLive how long the group waits for this process when it does not hear of it: at
   *     least three election timeouts
   */
  public static RaftStructures of(ActorSystem<?> system, RaftClient client, Duration timeToLive) {
    return new RaftStructures(system, client, null, timeToLive);
  }

  /**
   * For a process with a member: changes are seen as soon as they are applied there.
   *
   * @param here the state machine of {@code member}
   * @param timeToLive as for {@link #of(ActorSystem, RaftClient, Duration)}
   */
  public static RaftStructures of(
      ActorSystem<?> system, RaftClient member, Structures here, Duration timeToLive) {
    return new RaftStructures(system, member, here, timeToLive);
  }

  /**
   * A map: text to values.
   *
   * @param name without a slash
   */
  public <V> RaftMap<V> map(String name, Codec<V> values) {
    return new RaftMap<>(this, name, values);
  }

  /** A value that all share: the key {@code name} of the map {@code references}. */
  public <V> RaftReference<V> reference(String name, Codec<V> values) {
    return new RaftReference<>(map("references", values), name);
  }

  /** A number that all share: the key {@code name} of the map {@code counters}. */
  public RaftCounter counter(String name) {
    return new RaftCounter(this, map("counters", Codec.text()), name);
  }

  /** A lock, which one has at a time. */
  public RaftLock lock(String name) {
    return new RaftLock(this, name, 1);
  }

  /**
   * A semaphore.
   *
   * @param permits how many can have one at a time; alike for all who use it. While the name has
   *     holders, a request with another number is {@code Rejected}; in {@linkplain
   *     Structures#useVersion version} 1 the last number counts
   */
  public RaftLock semaphore(String name, int permits) {
    if (permits < 1) {
      throw new IllegalArgumentException("a semaphore has one permit at least, not " + permits);
    }
    return new RaftLock(this, name, permits);
  }

  /**
   * Stands for election: one of all that do so under this name leads, until it releases, or is cut
   * off.
   *
   * @param name of the lock that the leader has
   */
  public LeaderLatch latch(String name, LeaderLatch.Listener listener) {
    return new LeaderLatch(this, lock(name), listener);
  }

  /** Gives all back that belongs to this process, and takes no more requests. Does not block. */
  @Override
  public void close() {
    SessionLease present;
    synchronized (this) {
      isClosed = true;
      present = lease;
    }
    if (present != null) {
      present.end();
    }
  }

  // --- what the structures are made with

  /** How a command ended, and to which session it belongs. */
  record Said(SessionLease lease, Outcome outcome) {}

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

  /** Runs the application's code, which may block. */
  Executor callbacks() {
    return callbacks;
  }

  long epoch() {
    return client.epoch();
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

  /** Some wait for ever, which has too many nanoseconds. */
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

  /** By the present session; if that is over, which is found out so, by a new one. */
  CompletionStage<Said> propose(Command command, Duration timeout) {
    SessionLease present = lease();
    byte[] bytes;
    try {
      bytes = Layout.command(command);
    } catch (IllegalArgumentException wrong) {
      Outcome refused = new Outcome.Rejected(String.valueOf(wrong.getMessage()));
      return CompletableFuture.completedFuture(new Said(present, refused));
    }
    long deadlineNanos = deadlineNanos(timeout);
    return untilLed
        .retry(ResultType.COMMAND, until(deadlineNanos), left -> present.propose(bytes, left))
        .thenCompose(
            outcome -> {
              if (!(outcome instanceof Outcome.Rejected) || isClosed()) {
                return CompletableFuture.completedFuture(new Said(present, outcome));
              }
              SessionLease next = lease();
              return next.propose(bytes, until(deadlineNanos))
                  .thenApply(last -> new Said(next, last));
            });
  }

  /** Completed with false, and earlier, if the actor system ends. */
  CompletionStage<Boolean> pause(Duration duration) {
    long fromNanos = time.monotonicNanos();
    CompletableFuture<Boolean> passed = new CompletableFuture<>();
    complete(passed, duration, () -> true);
    // The attempt after it may be refused at once, and so complete the caller's stage.
    return passed.thenApplyAsync(
        over -> time.monotonicNanos() - fromNanos >= duration.toNanos() / 2, callbacks);
  }

  CompletionStage<TypedOutcome<Answer>> ask(Command command, Duration timeout) {
    return propose(command, timeout).thenApply(said -> result(said.outcome()));
  }

  TypedOutcome<Answer> result(Outcome outcome) {
    return outcome instanceof Outcome.Committed committed
        ? result(committed.index(), committed.result())
        : new TypedOutcome.Unanswered<>(outcome);
  }

  /** The same with another answer; {@code Rejected} if that cannot be made of it. */
  static <T, U> TypedOutcome<U> map(
      TypedOutcome<T> outcome, Function<? super T, ? extends U> change) {
    if (outcome instanceof TypedOutcome.Answered<T> answered) {
      try {
        return new TypedOutcome.Answered<>(answered.index(), change.apply(answered.answer()));
      } catch (Throwable unreadable) {
        UserCode.rethrowIfFatal(unreadable);
        return new TypedOutcome.Unanswered<>(
            new Outcome.Rejected("the answer cannot be read: " + unreadable));
      }
    }
    return new TypedOutcome.Unanswered<>(((TypedOutcome.Unanswered<T>) outcome).why());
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
    return untilLed
        .retry(
            ResultType.READ,
            Duration.ofNanos(nanos(timeout)),
            left -> client.read(bytes, consistency, left))
        .thenApply(
            outcome ->
                outcome instanceof ReadOutcome.Answered answered
                    ? result(answered.index(), answered.answer())
                    : new TypedOutcome.Unanswered<>(((ReadOutcome.Refused) outcome).why()));
  }

  <T> void complete(CompletableFuture<T> future, Duration after, Supplier<T> otherwise) {
    var unused = Deadlines.complete(system, future, after, otherwise);
  }

  // --- waiting for changes

  /** See {@link ChangeFeed#follow}. */
  void follow(Following one, String prefix) {
    feed.follow(one, prefix);
  }

  /** See {@link ChangeFeed#look(Query, long)}. */
  CompletionStage<TypedOutcome<Answer>> look(Query query, long notBefore) {
    return feed.look(query, notBefore);
  }

  ChangeFeed feed() {
    return feed;
  }

  void schedule(Duration after, Runnable task) {
    try {
      system.scheduler().scheduleOnce(after, task, system.executionContext());
    } catch (IllegalStateException schedulerIsShutDown) {
      // and with it all who wait
    }
  }
}
