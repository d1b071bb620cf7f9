package io.pekkoraft.client;

import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.NameRules;
import io.pekkoraft.message.Refusals;
import io.pekkoraft.observe.RequestTracers;
import io.pekkoraft.time.Deadlines;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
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
public final class RemoteClient extends GroupClient implements GroupRoute.Remote, AutoCloseable {
  /** Extra room in the queue for the requests that open a session, keep it alive or close it. */
  private static final int SPARE_REQUESTS = 64;

  /**
   * Numbers the client actors. Pekko stops actors in the alphabetical order of their names. All
   * numbers have ten digits, so that this order does not depend on how many clients this JVM has
   * started before. That keeps simulations reproducible.
   */
  private static final AtomicLong STARTED = new AtomicLong(1_000_000_000);

  private final RequestQueue queue;
  private final RemoteLimits limits;
  private final SessionPool<ClientSession> sessions;
  private final RemoteClientActor.Handle actor;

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
    ClientScheduler scheduler = ClientScheduler.of(system);
    int maxRequests = system.settings().config().getInt("pekko-raft.max-requests");
    RequestQueue queue =
        new RequestQueue(
            maxRequests + SPARE_REQUESTS,
            RequestCredits.unlimited(),
            scheduler::monotonicNanos,
            system.settings().config().getDuration("pekko-raft.heartbeat-interval"),
            true);
    queue.setTracer(RequestTracers.of(system, group, ""));
    RemoteLimits limits =
        new RemoteLimits(
            maxRequests, RequestCredits.ofRemoteClients(system).newAccount(), queue.retryAfter());
    SessionPool<ClientSession> sessions =
        new SessionPool<>(
            () -> new ClientSession(scheduler, () -> queue, limits, timeToLive, EpochBinding.NONE),
            ClientSession::isHeldUp,
            timeToLive,
            sleepsIn(system),
            scheduler,
            queue.tracer());
    super(scheduler, EpochBinding.NONE, limits, sessions);
    this.queue = queue;
    this.limits = limits;
    this.sessions = sessions;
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
                limits.polled(reason);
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
  protected RequestChannel channel() {
    return queue;
  }

  /**
   * Returns a view that sends commands without a session, and therefore does not retry a command
   * whose outcome is unknown.
   */
  public RaftClient withoutSession() {
    return sessionless();
  }

  @Override
  public CompletionStage<Done> whenReady(Duration timeout) {
    return Readiness.await(scheduler(), timeout, this::health);
  }

  private CompletionStage<RaftHealth> health() {
    if (limits.isClosed() || queue.isClosed()) {
      String reason =
          limits.isClosed() ? Refusals.CLIENT_CLOSED.reason() : Refusals.CLIENT_ENDED.reason();
      return CompletableFuture.completedFuture(new RaftHealth(false, false, reason));
    }
    return actor.health();
  }

  @Override
  public boolean isSuccessor() {
    return queue.term() >= GroupIdentity.TERMS;
  }

  /** Refuses new requests, and closes the sessions once the pending requests are answered. */
  @Override
  public void close() {
    limits.close();
    sessions.close();
    actor.close();
  }
}
