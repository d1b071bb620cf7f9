package io.pekkoraft.journal.client;

import io.pekkoraft.api.Leadership;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.client.ClientScheduler;
import io.pekkoraft.client.EpochBinding;
import io.pekkoraft.journal.protocol.PageQuery;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the journal's requests to this process's member, or to the other members while they can
 * serve and this one cannot. Thread-safe.
 *
 * <p>When a request is refused or slow, a small read probes the member. If that fails too, and the
 * same read succeeds through a remote client, the requests go there until the member passes a probe
 * or the others fail one. At each switch the unanswered requests end with an unknown outcome, so
 * that the caller repeats them at once.
 *
 * <p>The others are used only in the member's epoch. Otherwise the writes of one process could
 * alternate between two groups with different histories.
 */
public final class MemberWithFallback implements RaftClient {
  private static final Logger LOG = LoggerFactory.getLogger(MemberWithFallback.class);

  /** How long the member may take for a request or a probe, and the pause between two checks. */
  private static final Duration PATIENCE = Duration.ofMillis(300);

  /** A new remote client has to connect and find the leader within its probe. */
  private static final Duration REMOTE_PATIENCE = Duration.ofSeconds(2);

  private static final byte[] PROBE = new PageQuery.LastStamp().encode();
  private static final Outcome ABANDONED_COMMAND =
      new Outcome.Indeterminate("the journal's client has changed to another member");
  private static final ReadOutcome ABANDONED_READ =
      new ReadOutcome.Refused(new Outcome.TimedOut(PATIENCE));

  /**
   * A remote client of the group.
   *
   * @param close ends the client
   */
  public record Remote(RaftClient client, Runnable close) {}

  private record Request<R>(CompletableFuture<R> result, R ifAbandoned, long sentNanos) {
    void abandon() {
      result.complete(ifAbandoned);
    }
  }

  private final RaftGroup member;
  private final Supplier<Remote> connect;
  private final ClientScheduler scheduler;
  private final RaftClient anyEpoch = new View(EpochBinding.NONE);

  /** Exists only while the member is in doubt. Only the checks write it, one after the other. */
  private volatile @Nullable Remote remote;

  // The lock guards changes of these fields. It is never held while a client is called.
  private final Set<Request<?>> unanswered = new LinkedHashSet<>();
  private volatile RaftClient route;
  private boolean wasRefused;
  private boolean isWatching;
  private boolean isRetired;

  /**
   * Creates a client, which sends nothing until it is used.
   *
   * @param connect starts a remote client; it is not called while the member serves
   */
  public MemberWithFallback(RaftGroup member, Supplier<Remote> connect, ClientScheduler scheduler) {
    this.member = member;
    this.connect = connect;
    this.scheduler = scheduler;
    this.route = member;
  }

  @Override
  public CompletionStage<Outcome> propose(byte[] command, Duration timeout) {
    return anyEpoch.propose(command, timeout);
  }

  @Override
  public CompletionStage<ReadOutcome> read(
      byte[] query, ReadConsistency consistency, Duration timeout) {
    return anyEpoch.read(query, consistency, timeout);
  }

  /** A member that has never run knows no epoch. */
  @Override
  public long epoch() {
    long own = member.epoch();
    return own != 0 ? own : route.epoch();
  }

  @Override
  public RaftClient inEpoch(long epoch) {
    return new View(new EpochBinding(epoch));
  }

  @Override
  public CompletionStage<Done> whenReady(Duration timeout) {
    return member.whenReady(timeout);
  }

  /** Ends the checks of the member as soon as no request is unanswered. */
  synchronized void retire() {
    isRetired = true;
  }

  // --- requests

  /** The requests of one epoch, whichever way they go. */
  private final class View implements RaftClient {
    private final EpochBinding binding;

    View(EpochBinding binding) {
      this.binding = binding;
    }

    @Override
    public long epoch() {
      return binding.epoch();
    }

    @Override
    public RaftClient inEpoch(long epoch) {
      return MemberWithFallback.this.inEpoch(epoch);
    }

    @Override
    public CompletionStage<Outcome> propose(byte[] command, Duration timeout) {
      return send(ABANDONED_COMMAND, to -> bound(to).propose(command, timeout));
    }

    @Override
    public CompletionStage<ReadOutcome> read(
        byte[] query, ReadConsistency consistency, Duration timeout) {
      return send(ABANDONED_READ, to -> bound(to).read(query, consistency, timeout));
    }

    private RaftClient bound(RaftClient to) {
      bindIfNew();
      return to.inEpoch(binding.epoch());
    }

    private void bindIfNew() {
      if (binding.epoch() == 0) {
        var unused = binding.admits(MemberWithFallback.this.epoch());
      }
    }

    private <R> CompletionStage<R> send(
        R ifAbandoned, Function<RaftClient, CompletionStage<R>> attempt) {
      Request<R> request =
          new Request<>(new CompletableFuture<>(), ifAbandoned, scheduler.monotonicNanos());
      CompletionStage<R> answer;
      try {
        answer = attempt.apply(register(request));
      } catch (RuntimeException e) {
        answer = CompletableFuture.failedFuture(e);
      }
      bindIfNew(); // the member may have started just now
      var unused = answer.whenComplete((result, failure) -> settle(request, result, failure));
      return request.result;
    }
  }

  /** Returns where the request has to go. */
  private synchronized RaftClient register(Request<?> request) {
    unanswered.add(request);
    if (!isWatching) {
      isWatching = scheduler.schedule(PATIENCE, this::watch);
    }
    return route;
  }

  private <R> void settle(Request<R> request, @Nullable R result, @Nullable Throwable failure) {
    synchronized (this) {
      if (!unanswered.remove(request)) {
        return; // it is being abandoned, and a closed remote client may have rejected it
      }
      wasRefused |=
          !(result instanceof Outcome.Committed || result instanceof ReadOutcome.Answered);
    }
    if (result == null) {
      request.result.completeExceptionally(failure);
    } else {
      request.result.complete(result);
    }
  }

  // --- choosing the route

  /** Runs regularly while there are requests, or a remote client. */
  private void watch() {
    boolean isInDoubt;
    boolean isOnMember;
    synchronized (this) {
      isOnMember = route == member;
      isInDoubt = !isOnMember || wasRefused || hasSlowRequest();
      wasRefused = false;
      if (unanswered.isEmpty() && (isRetired || (!isInDoubt && remote == null))) {
        isWatching = false;
        return;
      }
    }
    CompletionStage<Boolean> isFine =
        isInDoubt ? memberServes() : CompletableFuture.completedFuture(true);
    var unused =
        isFine
            .thenCompose(fine -> fine ? returnToMember() : tryOthers(isOnMember))
            .whenComplete(
                (nothing, failure) -> {
                  if (failure != null) {
                    LOG.debug("The journal's other members cannot be asked.", failure);
                  }
                  scheduler.schedule(PATIENCE, this::watch);
                });
  }

  private boolean hasSlowRequest() {
    return !unanswered.isEmpty()
        && scheduler.monotonicNanos() - unanswered.iterator().next().sentNanos
            >= PATIENCE.toNanos();
  }

  /**
   * A healthy follower answers this probe without a message to its leader. A leader needs no probe,
   * because the requests of a remote client would come to it too.
   */
  private CompletionStage<Boolean> memberServes() {
    Leadership leadership = member.leadership();
    return leadership != null && leadership.holds(scheduler.monotonicNanos())
        ? CompletableFuture.completedFuture(true)
        : probe(member, ReadConsistency.atMost(PATIENCE), PATIENCE);
  }

  private static CompletionStage<Boolean> probe(
      RaftClient client, ReadConsistency consistency, Duration timeout) {
    return client
        .read(PROBE, consistency, timeout)
        .thenApply(ReadOutcome.Answered.class::isInstance);
  }

  private CompletionStage<Done> returnToMember() {
    switchTo(member);
    Remote present = remote;
    if (present != null) {
      remote = null;
      present.close.run();
    }
    return CompletableFuture.completedFuture(Done.done());
  }

  /** Without a majority the member stays in use, since it answers reads that need no leader. */
  private CompletionStage<Done> tryOthers(boolean isOnMember) {
    Remote present = remote;
    if (present == null) {
      present = connect.get();
      remote = present;
    }
    RaftClient others = present.client;
    return probe(others.inEpoch(member.epoch()), ReadConsistency.linearizable(), REMOTE_PATIENCE)
        .thenCompose(
            othersServe ->
                othersServe && isOnMember
                    ? memberServes().thenApply(serves -> !serves) // it may have been an election
                    : CompletableFuture.completedFuture(othersServe))
        .thenApply(
            usesOthers -> {
              switchTo(usesOthers ? others : member);
              return Done.done();
            });
  }

  private void switchTo(RaftClient next) {
    List<Request<?>> abandoned;
    synchronized (this) {
      if (route == next) {
        return;
      }
      route = next;
      abandoned = List.copyOf(unanswered);
      unanswered.clear();
    }
    if (next == member) {
      LOG.info("The journal uses this node's member again.");
    } else {
      LOG.warn(
          "This node's member of the journal does not answer or is behind, so its entities use the"
              + " other members for now. The member's status gives the reason.");
    }
    abandoned.forEach(Request::abandon);
  }
}
