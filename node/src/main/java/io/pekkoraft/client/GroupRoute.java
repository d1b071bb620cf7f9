package io.pekkoraft.client;

import io.pekkoraft.api.Leadership;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.message.Refusals;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Routes a group's requests to the local member. It falls back to a remote client if there is no
 * local member, or while only the other members can serve requests. Thread-safe.
 *
 * <p>Both paths share one {@link KnownEpochs}. A request is sent only in the current epoch, and its
 * answer is accepted only if that epoch is still current. The writes of a process therefore cannot
 * alternate between two epochs of the group.
 *
 * <p>When a request is refused or slow, the route probes the local member with a small read,
 * because the member's status would not reveal a hung state machine. If the probe fails locally but
 * succeeds remotely, requests use the remote client until a local probe succeeds or a remote one
 * fails. Each switch ends the pending requests with an unknown outcome, so that the caller retries
 * them.
 */
public final class GroupRoute implements EpochRoute {
  private static final Logger LOG = LoggerFactory.getLogger(GroupRoute.class);

  /** The timeout and interval of local probes, and the age at which a request counts as slow. */
  private static final Duration PROBE_TIMEOUT = Duration.ofMillis(300);

  /**
   * The timeout of remote probes. It includes the time that a new remote client needs to connect
   * and find the leader.
   */
  private static final Duration REMOTE_PROBE_TIMEOUT = Duration.ofSeconds(2);

  /** The route to the members in other processes. */
  public interface Remote extends EpochRoute {
    CompletionStage<Done> whenReady(Duration timeout);

    void close();
  }

  private record Request<R>(ResultType<R> type, CompletableFuture<R> result, long sentNanos) {
    void abandon() {
      result.complete(type.unanswered("the client has changed to another member"));
    }
  }

  private final String group;
  private final boolean listsOnlyItself;
  private final byte[] smallQuery;
  private final Function<KnownEpochs, Remote> connect;
  private final ClientScheduler scheduler;
  private final KnownEpochs epochs = KnownEpochs.ofOneFormation();

  /** The local member's epoch, as last reported to {@link #epochs}. */
  private volatile long memberEpoch;

  /**
   * The lock that is held while a remote client starts. It is separate from the route's lock, so
   * that a member's thread never waits for that start.
   */
  private final Object connecting = new Object();

  // The route's lock guards changes of these fields. It is never held while a request is sent or
  // ended.
  private final Set<Request<?>> unanswered = new LinkedHashSet<>();
  private volatile @Nullable RaftGroup member;
  private volatile @Nullable Remote remote;
  private boolean keepsRemote;
  private boolean avoidsMember;
  private boolean wasRefused;
  private boolean isWatching;

  /**
   * Creates a route. Call {@link #use} before the first request.
   *
   * @param listsOnlyItself whether this node is the only configured member
   * @param smallQuery a query that any member answers quickly
   * @param connect starts a remote client
   */
  public GroupRoute(
      String group,
      boolean listsOnlyItself,
      byte[] smallQuery,
      Function<KnownEpochs, Remote> connect,
      ClientScheduler scheduler) {
    this.group = group;
    this.listsOnlyItself = listsOnlyItself;
    this.smallQuery = smallQuery;
    this.connect = connect;
    this.scheduler = scheduler;
  }

  /**
   * Routes later requests to the given member, or to the remote client if it is null. Once a route
   * has been without a member, it keeps its remote client open. That client continues to track
   * membership changes, so it is ready if the route needs it again.
   */
  @SuppressWarnings("ReferenceEquality") // identity is meant
  public void use(@Nullable RaftGroup next) {
    if (next == null) {
      keepConnected();
    }
    List<Request<?>> abandoned;
    synchronized (this) {
      if (next == member) {
        return;
      }
      member = next;
      memberEpoch = 0;
      reportMemberEpoch();
      avoidsMember = false;
      abandoned = takeUnanswered();
    }
    abandoned.forEach(Request::abandon);
  }

  /**
   * Restricts later requests to the given epoch, or to an epoch that replaces it in a recovery or
   * restore.
   */
  public void expect(long epoch) {
    epochs.expect(epoch);
  }

  @Override
  public long epoch() {
    RaftGroup own = member;
    if (own != null && own.epoch() != memberEpoch) {
      reportMemberEpoch();
    }
    return epochs.present();
  }

  /**
   * Reports the local member's epoch to {@link #epochs}. The report counts even if the member has
   * no leader.
   *
   * <p>If this node is the only configured member, a change of the member's epoch means that the
   * node formed a group by mistake and has now abandoned that group. The new epoch then overrides
   * the known one. On any other node, such a change means that the member lost its data and joined
   * whichever group it found. The new epoch then has no priority over the epochs that other members
   * report.
   */
  private synchronized void reportMemberEpoch() {
    long named = member == null ? 0 : member.epoch();
    if (listsOnlyItself && memberEpoch != 0 && named != memberEpoch) {
      epochs.expect(named);
    } else {
      epochs.heard(named, true, false);
    }
    memberEpoch = named;
  }

  /**
   * Waits until the remote client has found the leader. Call this only on a route without a local
   * member.
   */
  public CompletionStage<Done> whenReady(Duration timeout) {
    return connected().whenReady(timeout);
  }

  // --- requests

  @Override
  public CompletionStage<Outcome> proposeIn(EpochBinding epoch, byte[] command, Duration timeout) {
    if (member == null) {
      return Objects.requireNonNull(remote).proposeIn(epoch, command, timeout);
    }
    return send(
        ResultType.COMMAND,
        epoch,
        own ->
            own instanceof DirectProposals direct
                ? direct.proposeDirectly(command, timeout)
                : own.propose(command, timeout),
        others -> others.proposeIn(epoch, command, timeout));
  }

  @Override
  public CompletionStage<ReadOutcome> readIn(
      EpochBinding epoch, byte[] query, ReadConsistency consistency, Duration timeout) {
    if (member == null) {
      return Objects.requireNonNull(remote).readIn(epoch, query, consistency, timeout);
    }
    Function<EpochRoute, CompletionStage<ReadOutcome>> toOthers =
        others -> others.readIn(epoch, query, consistency, timeout);
    return send(
        ResultType.READ,
        epoch,
        own -> own.readShared(query, consistency, timeout).thenCompose(it -> orElse(it, toOthers)),
        toOthers);
  }

  /**
   * Retries a failed read remotely. Probes may not detect a damaged store, because only some of its
   * reads fail.
   */
  private CompletionStage<ReadOutcome> orElse(
      ReadOutcome own, Function<EpochRoute, CompletionStage<ReadOutcome>> toOthers) {
    boolean hasFailed =
        own instanceof ReadOutcome.Refused refused && refused.why() instanceof Outcome.MemberFailed;
    if (!hasFailed || listsOnlyItself) {
      return done(own);
    }
    Remote others = keepConnected();
    return toOthers.apply(others).thenApply(it -> it instanceof ReadOutcome.Answered ? it : own);
  }

  private <R> CompletionStage<R> send(
      ResultType<R> type,
      EpochBinding epoch,
      Function<RaftClient, CompletionStage<R>> toMember,
      Function<EpochRoute, CompletionStage<R>> toOthers) {
    long present = epoch();
    if (!epoch.admits(present)) {
      return CompletableFuture.completedFuture(type.failed(Refusals.otherEpoch(present)));
    }
    Request<R> request = new Request<>(type, new CompletableFuture<>(), scheduler.monotonicNanos());
    RaftGroup own;
    Remote others;
    synchronized (this) {
      unanswered.add(request);
      if (!isWatching) {
        isWatching = scheduler.schedule(PROBE_TIMEOUT, this::watch);
      }
      own = avoidsMember ? null : member;
      others = remote;
    }
    CompletionStage<R> answer;
    try {
      answer =
          own == null
              ? toOthers.apply(Objects.requireNonNull(others))
              : askMember(type, own, present, toMember);
    } catch (RuntimeException e) {
      answer = CompletableFuture.failedFuture(e);
    }
    var unused = answer.whenComplete((result, e) -> settle(request, own, epoch, result, e));
    return request.result;
  }

  private <R> CompletionStage<R> askMember(
      ResultType<R> type,
      RaftGroup own,
      long present,
      Function<RaftClient, CompletionStage<R>> request) {
    long ofMember = own.epoch();
    if (ofMember == 0) { // The member is not running, and may start in another epoch.
      return request.apply(own.inEpoch(present));
    } else if (ofMember == present) {
      return request.apply(own);
    }
    return CompletableFuture.completedFuture(
        type.failed(new Outcome.NoLeader("this process " + epochs.whyNotUsed(ofMember))));
  }

  /**
   * @param asked the local member that got the request, or null if the remote client got it. The
   *     remote client checks the epoch itself
   */
  private <R> void settle(
      Request<R> request,
      @Nullable RaftGroup asked,
      EpochBinding epoch,
      @Nullable R result,
      @Nullable Throwable failure) {
    boolean isAnswer = result != null && request.type.failureOf(result) == null;
    synchronized (this) {
      if (!unanswered.remove(request)) {
        return; // the request was abandoned, so its late result is ignored
      }
      wasRefused |= !isAnswer;
    }
    if (result == null) {
      request.result.completeExceptionally(failure);
    } else if (isAnswer && asked != null && !isPresent(asked.epoch(), epoch)) {
      request.abandon();
    } else {
      request.result.complete(result);
    }
  }

  private boolean isPresent(long served, EpochBinding wanted) {
    return served == epoch() && wanted.admits(served);
  }

  // --- choosing between the local member and the remote client

  /**
   * Probes the local member if it seems not to serve requests, and chooses the path for further
   * requests. Runs periodically while requests are pending or the member is in doubt.
   */
  private void watch() {
    RaftGroup own;
    boolean isInDoubt;
    boolean isOnMember;
    synchronized (this) {
      own = member;
      isOnMember = !avoidsMember;
      isInDoubt = avoidsMember || wasRefused || hasSlowRequest();
      wasRefused = false;
      boolean hasRemoteToClose = remote != null && !keepsRemote;
      if (own == null || (unanswered.isEmpty() && !isInDoubt && !hasRemoteToClose)) {
        isWatching = false;
        return;
      }
    }
    CompletionStage<Boolean> isFine = isInDoubt ? serves(own) : done(true);
    var unused =
        isFine
            .thenCompose(fine -> fine ? returnTo(own) : tryOthers(own, isOnMember))
            .whenComplete((nothing, failure) -> {
              if (failure != null) {
                LOG.debug("{}: the other members cannot be asked.", group, failure);
              }
              scheduler.schedule(PROBE_TIMEOUT, this::watch);
            });
  }

  private boolean hasSlowRequest() {
    return !unanswered.isEmpty()
        && scheduler.monotonicNanos() - unanswered.iterator().next().sentNanos
            >= PROBE_TIMEOUT.toNanos();
  }

  /**
   * Probes the local member with a read that a healthy follower answers without contacting the
   * leader. A leader is not probed, because a remote client would send its requests to the same
   * member.
   */
  private CompletionStage<Boolean> serves(RaftGroup own) {
    if (own.epoch() != epoch()) {
      return done(false);
    }
    Leadership leadership = own.leadership();
    return leadership != null && leadership.holds(scheduler.monotonicNanos())
        ? done(true)
        : isAnswered(own.read(smallQuery, ReadConsistency.atMost(PROBE_TIMEOUT), PROBE_TIMEOUT));
  }

  private CompletionStage<Done> returnTo(RaftGroup own) {
    avoid(own, false);
    Remote needless = null;
    synchronized (this) {
      if (!keepsRemote) {
        needless = remote;
        remote = null;
      }
    }
    if (needless != null) {
      needless.close();
    }
    return done(Done.done());
  }

  /**
   * Probes the other members. If they fail too, the route keeps using the local member, which may
   * still answer reads that need no leader.
   */
  private CompletionStage<Done> tryOthers(RaftGroup own, boolean isOnMember) {
    ReadConsistency ofLeader = ReadConsistency.linearizable();
    return isAnswered(
            connected().readIn(EpochBinding.NONE, smallQuery, ofLeader, REMOTE_PROBE_TIMEOUT))
        .thenCompose(othersServe ->
            othersServe && isOnMember
                ? serves(own).thenApply(serves -> !serves) // an election may just have ended
                : done(othersServe))
        .thenApply(usesOthers -> {
          avoid(own, usesOthers);
          return Done.done();
        });
  }

  private Remote keepConnected() {
    synchronized (this) {
      keepsRemote = true;
    }
    return connected();
  }

  private Remote connected() {
    synchronized (connecting) {
      Remote present = remote;
      if (present == null) {
        present = connect.apply(epochs);
        synchronized (this) {
          remote = present;
        }
      }
      return present;
    }
  }

  @SuppressWarnings("ReferenceEquality") // identity is meant
  private void avoid(RaftGroup checked, boolean avoids) {
    List<Request<?>> abandoned;
    synchronized (this) {
      if (checked != member || avoidsMember == avoids) {
        return;
      }
      avoidsMember = avoids;
      abandoned = takeUnanswered();
    }
    if (avoids) {
      LOG.warn(
          "{}: this node's member does not answer, is behind or is of another epoch, so the node"
              + " uses the other members for now. The member's status gives the reason.",
          group);
    } else {
      LOG.info("{}: this node uses its own member again.", group);
    }
    abandoned.forEach(Request::abandon);
  }

  private List<Request<?>> takeUnanswered() {
    List<Request<?>> all = List.copyOf(unanswered);
    unanswered.clear();
    return all;
  }

  private static CompletionStage<Boolean> isAnswered(CompletionStage<ReadOutcome> read) {
    return read.thenApply(ReadOutcome.Answered.class::isInstance);
  }

  private static <T> CompletionStage<T> done(T value) {
    return CompletableFuture.completedFuture(value);
  }
}
