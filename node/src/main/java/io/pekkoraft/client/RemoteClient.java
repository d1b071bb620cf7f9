package io.pekkoraft.client;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.RaftSession;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.callback.Completions;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.log.NameRules;
import io.pekkoraft.message.ReadAnswer;
import io.pekkoraft.observe.RequestTracers;
import io.pekkoraft.time.Deadlines;
import io.pekkoraft.time.TimeAndChance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;

/**
 * A client of a group whose members run in other processes. Its commands go by sessions of its own,
 * as many as it takes: each holds but so many commands that wait.
 */
public final class RemoteClient implements RaftClient, AutoCloseable {
  private static final Duration EXPIRY_INTERVAL = Duration.ofMillis(10);

  /** For what its sessions say beside commands. */
  private static final int SPARE_REQUESTS = 64;

  private static final AtomicLong STARTED = new AtomicLong();

  private final ActorSystem<?> system;
  private final TimeAndChance time;
  private final Duration timeToLive;
  private final Completions completions;
  private final RequestQueue gate;
  private final Runnable end;
  private final int maxRequests;
  private final AtomicInteger waiting = new AtomicInteger();
  private final List<LocalRaftSession> sessions = new ArrayList<>();
  private final RaftClient unbound = new Access(true, EpochBinding.NONE);
  private volatile String trouble = "no member has answered yet";
  private volatile boolean closed;

  /**
   * @param candidates Artery addresses of processes that may have members; asked while no leader is
   *     found
   * @param timeToLive of its sessions
   * @throws IllegalArgumentException if no group can have that name
   */
  public RemoteClient(
      ActorSystem<?> system,
      String group,
      Supplier<? extends CompletionStage<Set<String>>> candidates,
      Duration timeToLive) {
    NameRules.check("a group's name", group);
    this.system = system;
    this.time = TimeAndChance.of(system);
    this.completions = Completions.of(system);
    this.timeToLive = timeToLive;
    maxRequests = system.settings().config().getInt("pekko-raft.max-requests");
    gate =
        new RequestQueue(
            maxRequests + SPARE_REQUESTS,
            time::monotonicNanos,
            system.settings().config().getDuration("pekko-raft.heartbeat-interval"),
            true);
    gate.traceBy(RequestTracers.of(system, group, ""));
    Cancellable expiry =
        system
            .scheduler()
            .scheduleAtFixedRate(
                EXPIRY_INTERVAL,
                EXPIRY_INTERVAL,
                gate::expire,
                system.dispatchers().lookup(DispatcherSelector.fromConfig(Deadlines.DISPATCHER)));
    end =
        RemoteClientActor.start(
            system,
            "pekko-raft.client-" + STARTED.incrementAndGet(),
            group,
            gate,
            maxRequests,
            candidates,
            new RemoteClientActor.Listener() {
              @Override
              public void troubled(String reason) {
                trouble = reason;
              }

              @Override
              public void ended() {
                expiry.cancel();
              }
            });
  }

  @Override
  public CompletionStage<Outcome> propose(byte[] command, Duration timeout) {
    return unbound.propose(command, timeout);
  }

  /** What waits here waits in no gate all the time, so it is counted. */
  private CompletionStage<Outcome> admitted(Supplier<CompletionStage<Outcome>> request) {
    if (closed) {
      return CompletableFuture.completedFuture(new Outcome.Rejected("this client was closed"));
    }
    if (waiting.incrementAndGet() > maxRequests) {
      waiting.decrementAndGet();
      return CompletableFuture.completedFuture(new Outcome.Overloaded(gate.retryAfter()));
    }
    return completions.handOver(
        request
            .get()
            .whenComplete((outcome, failure) -> waiting.decrementAndGet())
            .thenApply(this::explained));
  }

  /** A command that is rejected because its session is over goes by another session. */
  private CompletionStage<Outcome> proposed(byte[] command, Duration timeout, EpochBinding epoch) {
    long askedNanos = time.monotonicNanos();
    Supplier<Duration> left =
        () -> RequestQueue.bounded(timeout).minusNanos(time.monotonicNanos() - askedNanos);
    LocalRaftSession session;
    CompletionStage<Outcome> proposed;
    synchronized (sessions) { // or others take the room meanwhile
      session = withRoom();
      proposed = session.propose(command, timeout, epoch);
    }
    Function<Boolean, CompletionStage<Outcome>> again =
        gate.tracer()
            .carried(
                isOver -> {
                  if (!isOver) {
                    return proposed;
                  }
                  synchronized (sessions) {
                    sessions.remove(session);
                  }
                  return proposed(command, left.get(), epoch);
                });
    return proposed.thenCompose(
        outcome ->
            outcome instanceof Outcome.Rejected
                ? session.isOver(left.get()).thenCompose(again)
                : proposed);
  }

  private LocalRaftSession withRoom() {
    for (LocalRaftSession session : sessions) {
      if (session.hasRoom()) {
        return session;
      }
    }
    LocalRaftSession another = new LocalRaftSession(system, gate, timeToLive, EpochBinding.NONE);
    sessions.add(another);
    return another;
  }

  /** A request that has waited for a leader all the time is told why there was none. */
  private Outcome explained(Outcome outcome) {
    String why = trouble;
    return outcome instanceof Outcome.TimedOut && !why.isEmpty()
        ? new Outcome.NoLeader(why)
        : outcome;
  }

  /**
   * The same client, whose commands go without a session: if it is not known what became of one, it
   * is not asked again.
   */
  public RaftClient withoutSession() {
    return new Access(false, EpochBinding.NONE);
  }

  private CompletionStage<Outcome> asked(
      Duration timeout, boolean actsOnce, Function<Duration, CompletionStage<Outcome>> attempt) {
    return admitted(
        () ->
            actsOnce
                ? RetriedRequest.until(system, gate, timeout, attempt)
                : RetriedRequest.untilItMayAct(system, gate, timeout, attempt));
  }

  @Override
  public CompletionStage<ReadOutcome> read(
      byte[] query, ReadConsistency consistency, Duration timeout) {
    return unbound.read(query, consistency, timeout);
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
  public long epoch() {
    return unbound.epoch();
  }

  @Override
  public RaftClient inEpoch(long epoch) {
    return unbound.inEpoch(epoch);
  }

  /** Takes nothing more, and ends its sessions when those that wait have their answers. */
  @Override
  public void close() {
    closed = true;
    synchronized (sessions) {
      sessions.forEach(LocalRaftSession::close);
    }
    end.run();
  }

  /** One way to use this client: with its sessions or without, and in one epoch or in any. */
  private final class Access implements RaftClient {
    private final boolean bySession;
    private final EpochBinding epoch;

    Access(boolean bySession, EpochBinding epoch) {
      this.bySession = bySession;
      this.epoch = epoch;
    }

    @Override
    public long epoch() {
      return epoch == EpochBinding.NONE ? gate.epoch() : epoch.epoch();
    }

    @Override
    public RaftClient inEpoch(long other) {
      return new Access(bySession, new EpochBinding(other));
    }

    @Override
    public CompletionStage<Outcome> propose(byte[] command, Duration timeout) {
      Objects.requireNonNull(command, "command");
      Objects.requireNonNull(timeout, "timeout");
      if (bySession) {
        return admitted(() -> proposed(command, timeout, epoch));
      }
      return asked(timeout, false, left -> gate.submit(command, left, epoch::admits));
    }

    @Override
    public CompletionStage<ReadOutcome> read(
        byte[] query, ReadConsistency consistency, Duration timeout) {
      Objects.requireNonNull(query, "query");
      Objects.requireNonNull(consistency, "consistency");
      return asked(timeout, true, left -> gate.submitRead(query, consistency, left, epoch::admits))
          .thenApply(
              outcome ->
                  ReadAnswer.read(
                      outcome instanceof Outcome.Indeterminate // a read has no effect
                          ? new Outcome.TimedOut(timeout)
                          : outcome));
    }

    @Override
    public RaftSession session(Duration ofTimeToLive) {
      LocalRaftSession session = new LocalRaftSession(system, gate, ofTimeToLive, epoch);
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
          return session.propose(command, timeout).thenApply(RemoteClient.this::explained);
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
      SessionRequest request =
          SessionRequest.Keyed.of(key, RequestQueue.bounded(remembered), command);
      return asked(timeout, true, left -> gate.submitOnce(request, left, epoch::admits));
    }
  }
}
