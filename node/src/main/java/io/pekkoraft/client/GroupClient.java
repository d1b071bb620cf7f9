package io.pekkoraft.client;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.RaftSession;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.message.Refusals;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.UnaryOperator;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;

/**
 * Implements the requests of {@link RaftClient} for a local member, a {@link RemoteClient} and a
 * simulated member. A subclass supplies the {@link RequestChannel}. Thread-safe.
 *
 * <p>A member gets one attempt of a plain command or a read, because it forwards them itself. A
 * remote client repeats them, because another member may serve the next attempt. Both repeat the
 * commands of sessions and those with a key.
 */
public abstract class GroupClient implements RaftClient, DirectProposals {
  private final ClientScheduler scheduler;
  private final EpochBinding epoch;

  /** Null for a member, whose queue limits the requests. */
  private final @Nullable RemoteLimits limits;

  /** The sessions for {@link #propose}, or null if it sends its commands without one. */
  private final @Nullable SessionPool<ClientSession> sessions;

  /** Creates the client of a member. */
  protected GroupClient(ClientScheduler scheduler) {
    this(scheduler, EpochBinding.NONE, null, null);
  }

  GroupClient(
      ClientScheduler scheduler,
      EpochBinding epoch,
      @Nullable RemoteLimits limits,
      @Nullable SessionPool<ClientSession> sessions) {
    this.scheduler = scheduler;
    this.epoch = epoch;
    this.limits = limits;
    this.sessions = sessions;
  }

  /**
   * Returns the channel for a request that begins now. It changes when a node rejoins its group as
   * a new member.
   */
  protected abstract RequestChannel channel();

  public final ClientScheduler scheduler() {
    return scheduler;
  }

  @Override
  public final CompletionStage<Outcome> propose(byte[] command, Duration timeout) {
    byte[] copy = Objects.requireNonNull(command, "command").clone();
    Objects.requireNonNull(timeout, "timeout");
    if (limits == null || sessions == null) {
      return scheduler.handOver(proposeDirectly(copy, timeout));
    }
    return scheduler.handOver(
        limits.admit(
            ResultType.COMMAND,
            () ->
                sessions.propose(
                    timeout, (session, left) -> session.propose(copy, left, epoch, () -> {}))));
  }

  @Override
  public final CompletionStage<Outcome> proposeDirectly(byte[] command, Duration timeout) {
    return proposeIn(epoch, command, timeout);
  }

  /** See {@link EpochRoute#proposeIn}. */
  public final CompletionStage<Outcome> proposeIn(
      EpochBinding in, byte[] command, Duration timeout) {
    RequestChannel channel = channel();
    if (in.excludesMember(channel)) {
      return otherEpoch(ResultType.COMMAND, channel);
    }
    if (limits == null) {
      return channel.submit(command, timeout, in);
    }
    Function<Duration, CompletionStage<Outcome>> attempt =
        left -> channel.submit(command, left, in);
    return limits.admit(
        ResultType.COMMAND,
        () -> RetriedRequest.whileNotDone(scheduler, channel, timeout, attempt));
  }

  @Override
  public final CompletionStage<ReadOutcome> read(
      byte[] query, ReadConsistency consistency, Duration timeout) {
    return readShared(Objects.requireNonNull(query, "query").clone(), consistency, timeout);
  }

  @Override
  public final CompletionStage<ReadOutcome> readShared(
      byte[] query, ReadConsistency consistency, Duration timeout) {
    Objects.requireNonNull(consistency, "consistency");
    Objects.requireNonNull(timeout, "timeout");
    return readIn(epoch, query, consistency, timeout);
  }

  /** See {@link EpochRoute#readIn}. */
  public final CompletionStage<ReadOutcome> readIn(
      EpochBinding in, byte[] query, ReadConsistency consistency, Duration timeout) {
    RequestChannel channel = channel();
    if (in.excludesMember(channel)) {
      return otherEpoch(ResultType.READ, channel);
    }
    if (limits == null) {
      return scheduler.handOver(channel.submitRead(query, consistency, timeout, in));
    }
    Function<Duration, CompletionStage<ReadOutcome>> attempt =
        left -> channel.submitRead(query, consistency, left, in);
    // A read has no effect, so report Indeterminate as a plain timeout.
    UnaryOperator<Outcome> definite =
        failure ->
            failure instanceof Outcome.Indeterminate ? new Outcome.TimedOut(timeout) : failure;
    return scheduler
        .handOver(
            limits.admit(
                ResultType.READ,
                () ->
                    RetriedRequest.idempotent(
                        scheduler, channel, ResultType.READ, timeout, attempt)))
        .thenApply(result -> ResultType.READ.mapFailure(result, definite));
  }

  @Override
  public RaftSession session(Duration timeToLive) {
    return new ClientSession(scheduler, this::channel, limits, timeToLive, epoch);
  }

  @Override
  public CompletionStage<Outcome> proposeOnce(
      String key, Duration remembered, byte[] command, Duration timeout) {
    Objects.requireNonNull(command, "command");
    Objects.requireNonNull(timeout, "timeout");
    return submitOnce(
        SessionRequest.Keyed.of(key, RequestQueue.bounded(remembered), command), timeout);
  }

  /**
   * Sends and retries a request that takes effect only once, such as a command with an idempotency
   * key. Once an attempt may have taken effect, all retries are bound to that attempt's epoch. In
   * another epoch the group may have forgotten the key, and would apply the command again.
   */
  protected final CompletionStage<Outcome> submitOnce(SessionRequest request, Duration timeout) {
    RequestChannel channel = channel();
    if (epoch.excludesMember(channel)) {
      return otherEpoch(ResultType.COMMAND, channel);
    }
    Function<Duration, CompletionStage<Outcome>> attempt =
        epoch == EpochBinding.NONE && channel.isRemote()
            ? new KeyedAttempts(channel, request)
            : left -> channel.submitOnce(request, left, epoch);
    return scheduler.handOver(
        limits == null
            ? RetriedRequest.idempotent(scheduler, channel, ResultType.COMMAND, timeout, attempt)
            : limits.admit(
                ResultType.COMMAND,
                () ->
                    RetriedRequest.idempotent(
                        scheduler, channel, ResultType.COMMAND, timeout, attempt)));
  }

  private static <R> CompletionStage<R> otherEpoch(ResultType<R> type, RequestChannel channel) {
    return CompletableFuture.completedFuture(type.failed(Refusals.otherEpoch(channel.epoch())));
  }

  @Override
  public long epoch() {
    return epoch == EpochBinding.NONE ? channel().epoch() : epoch.epoch();
  }

  @Override
  public RaftClient inEpoch(long other) {
    return new View(this, new EpochBinding(other), sessions);
  }

  /** Returns a view for any epoch that sends its commands without a session. */
  final RaftClient sessionless() {
    return new View(this, EpochBinding.NONE, null);
  }

  /** A view of a client that may bypass its sessions and may be bound to an epoch. */
  private static final class View extends GroupClient {
    private final GroupClient owner;

    View(GroupClient owner, EpochBinding epoch, @Nullable SessionPool<ClientSession> sessions) {
      super(owner.scheduler, epoch, owner.limits, sessions);
      this.owner = owner;
    }

    @Override
    protected RequestChannel channel() {
      return owner.channel();
    }

    @Override
    public RaftClient inEpoch(long other) {
      return super.epoch == EpochBinding.NONE ? super.inEpoch(other) : owner.inEpoch(other);
    }

    @Override
    public boolean isSuccessor() {
      return owner.isSuccessor();
    }

    @Override
    public CompletionStage<Done> whenReady(Duration timeout) {
      return owner.whenReady(timeout);
    }
  }

  /** The successive attempts of one command with an idempotency key. */
  private static final class KeyedAttempts
      implements Function<Duration, CompletionStage<Outcome>>, LongPredicate {
    private final RequestChannel channel;
    private final SessionRequest request;
    private volatile @Nullable CompletableFuture<Outcome> previous;
    private volatile long sentIn;
    private volatile boolean isBound;

    KeyedAttempts(RequestChannel channel, SessionRequest request) {
      this.channel = channel;
      this.request = request;
    }

    @Override
    public CompletionStage<Outcome> apply(Duration left) {
      CompletableFuture<Outcome> before = previous;
      if (before != null && before.join().mayBeDone()) {
        isBound = true;
      }
      CompletableFuture<Outcome> next =
          channel.submitOnce(request, left, this).toCompletableFuture();
      previous = next;
      return next;
    }

    @Override
    public boolean test(long present) {
      if (!isBound || sentIn == 0) {
        sentIn = present;
      }
      return sentIn == present;
    }
  }
}
