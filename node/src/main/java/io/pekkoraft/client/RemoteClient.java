package io.pekkoraft.client;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.api.RaftSession;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.NameRules;
import io.pekkoraft.message.Refusals;
import io.pekkoraft.observe.RequestTracers;
import io.pekkoraft.time.Deadlines;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.jspecify.annotations.Nullable;

/**
 * A client of a group whose members run in other processes. It sends each command through one of
 * its own sessions. One session allows only a limited number of unanswered commands, so the client
 * keeps several sessions in a {@link SessionPool}. Idle sessions are closed only if {@code
 * pekko-raft.sleep.clients} is on, because the end of a session is visible to the state machine.
 */
public final class RemoteClient implements RaftClient, GroupRoute.Remote, AutoCloseable {
  /** Extra room in the queue for the requests that open a session, keep it alive or close it. */
  private static final int SPARE_REQUESTS = 64;

  /**
   * Numbers the client actors. Pekko stops actors in the alphabetical order of their names. All
   * numbers have ten digits, so that this order does not depend on how many clients this JVM has
   * started before. That keeps simulations reproducible.
   */
  private static final AtomicLong STARTED = new AtomicLong(1_000_000_000);

  private final ClientScheduler scheduler;
  private final RetryingClient retries;

  private final RequestQueue queue;
  private final RemoteClientActor.Handle actor;
  private final int maxRequests;

  private final RequestCredits.Account credits;
  private final AtomicInteger waiting = new AtomicInteger();
  private final SessionPool<ClientSession> sessions;
  private final RaftClient unbound = new Access(true, EpochBinding.NONE);
  private volatile @Nullable String whyNoLeader = "no member has answered yet";

  /**
   * @param candidates supplies the Artery addresses of processes that may have members. It is
   *     called repeatedly while no leader is known
   * @param timeToLive the time to live of the client's sessions
   * @throws IllegalArgumentException if no group can have that name
   */
  public RemoteClient(
      ActorSystem<?> system,
      String group,
      Supplier<? extends CompletionStage<Set<String>>> candidates,
      Duration timeToLive,
      WeakReads weakReads,
      KnownEpochs epochs) {
    NameRules.check("a group's name", group);
    this.scheduler = ClientScheduler.of(system);

    maxRequests = system.settings().config().getInt("pekko-raft.max-requests");

    credits = RequestCredits.ofRemoteClients(system).newAccount();
    queue =
        new RequestQueue(
            maxRequests + SPARE_REQUESTS,
            RequestCredits.unlimited(),
            scheduler::monotonicNanos,
            system.settings().config().getDuration("pekko-raft.heartbeat-interval"),
            true);
    queue.setTracer(RequestTracers.of(system, group, ""));
    retries = new RetryingClient(scheduler, queue, maxRequests);
    sessions =
        new SessionPool<>(
            () -> retries.session(timeToLive, EpochBinding.NONE),
            timeToLive,
            sleepsIn(system),
            scheduler,
            queue.tracer());
    Executor deadlines =
        system.dispatchers().lookup(DispatcherSelector.fromConfig(Deadlines.DISPATCHER));
    Runnable leaveTimer = ExpiryTimer.of(system).add(queue, () -> deadlines.execute(queue::expire));
    actor =
        RemoteClientActor.start(
            system,
            "pekko-raft.client-" + STARTED.incrementAndGet(),
            group,
            queue,
            maxRequests,
            candidates,
            weakReads,
            epochs,
            new RemoteClientActor.Listener() {
              @Override
              public void polled(@Nullable String reason) {
                whyNoLeader = reason;
              }

              @Override
              public boolean hasPausedRequests() {
                return retries.hasPausedRequests();
              }

              @Override
              public void ended() {
                leaveTimer.run();
              }
            });
  }

  static boolean sleepsIn(ActorSystem<?> system) {
    return system.settings().config().getBoolean("pekko-raft.sleep.clients");
  }

  @Override
  public CompletionStage<Outcome> propose(byte[] command, Duration timeout) {
    return unbound.propose(command, timeout);
  }

  private <R> CompletionStage<R> admitted(
      ResultType<R> type, Supplier<CompletionStage<R>> request) {
    return scheduler.handOver(withinLimits(type, request));
  }

  /**
   * Limits the unanswered requests of this client, and of all remote clients of the process. The
   * queue cannot enforce these limits, because it does not hold requests that wait for a retry.
   * Commands of a session that the application opened are exempt, because they may renew or release
   * a lock. Such a session has its own limit.
   */
  private <R> CompletionStage<R> withinLimits(
      ResultType<R> type, Supplier<CompletionStage<R>> request) {
    if (retries.isClosed()) {
      return CompletableFuture.completedFuture(type.failed(Refusals.CLIENT_CLOSED));
    }
    if (waiting.incrementAndGet() > maxRequests || !credits.take()) {
      waiting.decrementAndGet();
      return CompletableFuture.completedFuture(
          type.failed(new Outcome.Overloaded(queue.retryAfter())));
    }
    return request
        .get()
        .whenComplete((result, failure) -> {
          credits.giveBack();
          waiting.decrementAndGet();
        })
        .thenApply(result -> type.mapFailure(result, this::explained));
  }

  /** Replaces {@code TimedOut} with {@code NoLeader} if no leader is reachable. */
  private Outcome explained(Outcome outcome) {
    String why = whyNoLeader;
    return outcome instanceof Outcome.TimedOut && why != null ? new Outcome.NoLeader(why) : outcome;
  }

  /**
   * Returns a view that sends commands without a session, and therefore does not retry a command
   * whose outcome is unknown.
   */
  public RaftClient withoutSession() {
    return new Access(false, EpochBinding.NONE);
  }

  @Override
  public CompletionStage<ReadOutcome> read(
      byte[] query, ReadConsistency consistency, Duration timeout) {
    return unbound.read(query, consistency, timeout);
  }

  @Override
  public CompletionStage<ReadOutcome> readShared(
      byte[] query, ReadConsistency consistency, Duration timeout) {
    return unbound.readShared(query, consistency, timeout);
  }

  @Override
  public CompletionStage<Outcome> proposeIn(EpochBinding epoch, byte[] command, Duration timeout) {
    Function<Duration, CompletionStage<Outcome>> attempt =
        left -> queue.submit(command, left, epoch::admits);
    return withinLimits(ResultType.COMMAND, () -> retries.retryWhileNotDone(timeout, attempt));
  }

  @Override
  public CompletionStage<ReadOutcome> readIn(
      EpochBinding epoch, byte[] query, ReadConsistency consistency, Duration timeout) {
    Function<Duration, CompletionStage<ReadOutcome>> attempt =
        left -> queue.submitRead(query, consistency, left, epoch::admits);
    // A read has no effect, so report Indeterminate as a plain timeout.
    UnaryOperator<Outcome> definite =
        failure ->
            failure instanceof Outcome.Indeterminate ? new Outcome.TimedOut(timeout) : failure;
    return admitted(
            ResultType.READ, () -> retries.retryIdempotent(ResultType.READ, timeout, attempt))
        .thenApply(result -> ResultType.READ.mapFailure(result, definite));
  }

  @Override
  public RaftSession session(Duration ofTimeToLive) {
    return unbound.session(ofTimeToLive);
  }

  @Override
  public CompletionStage<Outcome> proposeOnce(
      String key, Duration remembered, byte[] command, Duration timeout) {
    return unbound.proposeOnce(key, remembered, command, timeout);
  }

  @Override
  public CompletionStage<Done> whenReady(Duration timeout) {
    return Readiness.await(scheduler, timeout, this::health);
  }

  private CompletionStage<RaftHealth> health() {
    if (retries.isClosed() || queue.isClosed()) {
      String reason =
          retries.isClosed() ? Refusals.CLIENT_CLOSED.reason() : Refusals.CLIENT_ENDED.reason();
      return CompletableFuture.completedFuture(new RaftHealth(false, false, reason));
    }
    return actor.health();
  }

  @Override
  public boolean isSuccessor() {
    return queue.term() >= GroupIdentity.TERMS;
  }

  @Override
  public long epoch() {
    return unbound.epoch();
  }

  @Override
  public RaftClient inEpoch(long epoch) {
    return unbound.inEpoch(epoch);
  }

  /** Refuses new requests, and closes the sessions once the pending requests are answered. */
  @Override
  public void close() {
    retries.close();
    sessions.close();
    actor.close();
  }

  /** A view of this client that may bypass its sessions and may be bound to an epoch. */
  private final class Access implements RaftClient {
    private final boolean bySession;
    private final EpochBinding epoch;

    Access(boolean bySession, EpochBinding epoch) {
      this.bySession = bySession;
      this.epoch = epoch;
    }

    @Override
    public boolean isSuccessor() {
      return RemoteClient.this.isSuccessor();
    }

    @Override
    public long epoch() {
      return epoch == EpochBinding.NONE ? queue.epoch() : epoch.epoch();
    }

    @Override
    public CompletionStage<Done> whenReady(Duration timeout) {
      return RemoteClient.this.whenReady(timeout);
    }

    @Override
    public RaftClient inEpoch(long other) {
      return new Access(bySession, new EpochBinding(other));
    }

    @Override
    public CompletionStage<Outcome> propose(byte[] command, Duration timeout) {
      byte[] copy = Objects.requireNonNull(command, "command").clone();
      Objects.requireNonNull(timeout, "timeout");
      return bySession
          ? admitted(
              ResultType.COMMAND,
              () ->
                  sessions.propose(
                      timeout, (session, left) -> session.propose(copy, left, epoch, () -> {})))
          : scheduler.handOver(proposeIn(epoch, copy, timeout));
    }

    @Override
    public CompletionStage<ReadOutcome> read(
        byte[] query, ReadConsistency consistency, Duration timeout) {
      return readShared(Objects.requireNonNull(query, "query").clone(), consistency, timeout);
    }

    @Override
    public CompletionStage<ReadOutcome> readShared(
        byte[] query, ReadConsistency consistency, Duration timeout) {
      Objects.requireNonNull(consistency, "consistency");
      Objects.requireNonNull(timeout, "timeout");
      return readIn(epoch, query, consistency, timeout);
    }

    @Override
    public RaftSession session(Duration ofTimeToLive) {
      ClientSession session = retries.session(ofTimeToLive, epoch);
      return new RaftSession() {
        @Override
        public long id() {
          return session.id();
        }

        @Override
        public long epoch() {
          return session.epoch();
        }

        @Override
        public CompletionStage<Outcome> propose(byte[] command, Duration timeout) {
          return propose(command.clone(), timeout, () -> {});
        }

        @Override
        public CompletionStage<Outcome> propose(
            byte[] command, Duration timeout, Runnable afterWait) {
          return session
              .propose(command, timeout, afterWait)
              .thenApply(RemoteClient.this::explained);
        }

        @Override
        public CompletionStage<Boolean> closeAsync() {
          return session.closeAsync();
        }

        @Override
        public void close() {
          session.close();
        }
      };
    }

    @Override
    public CompletionStage<Outcome> proposeOnce(
        String key, Duration remembered, byte[] command, Duration timeout) {
      Objects.requireNonNull(timeout, "timeout");
      SessionRequest request =
          SessionRequest.Keyed.of(key, RequestQueue.bounded(remembered), command);
      return admitted(ResultType.COMMAND, () -> retries.submitOnce(request, timeout, epoch));
    }
  }
}
