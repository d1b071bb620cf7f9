package io.pekkoraft.journal.client;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.client.ClientScheduler;
import io.pekkoraft.client.EpochBinding;
import io.pekkoraft.log.GroupIdentity;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;

/**
 * The way to a partition whose replicas move: through this process's member while it has one, and
 * otherwise through a remote client. A request ends on the way on which it began. Thread-safe.
 */
public final class PartitionRoute implements RaftClient {
  private static final Outcome ONLY_FOREIGN_GROUP =
      new Outcome.NoLeader(
          "this node has reached another group than the one in its placement table. Stop the"
              + " processes that are left from before a recovery, a restore or a new formation");

  private final RaftClient remote;
  private final ClientScheduler scheduler;
  private @Nullable RaftGroup member;
  private volatile RaftClient route;
  private volatile @Nullable GroupIdentity expected;

  /**
   * @param remote stays open, so that it follows the moves and is ready when the member goes
   */
  public PartitionRoute(RaftClient remote, ClientScheduler scheduler) {
    this.remote = remote;
    this.scheduler = scheduler;
    this.route = remote;
  }

  /** Sends later requests to this member, or to the other processes if it is null. */
  public synchronized void use(@Nullable RaftGroup next) {
    if (next == member) {
      return;
    }
    if (route instanceof MemberWithFallback previous) {
      previous.retire();
    }
    member = next;
    route =
        next == null
            ? remote
            : new MemberWithFallback(
                next, () -> new MemberWithFallback.Remote(remote, () -> {}), scheduler);
  }

  /** From now on, only this group and those that replace it serve requests. */
  public void expect(GroupIdentity group) {
    expected = group;
  }

  /** Returns the given epoch, or the expected one if the given one must not serve. */
  private long orExpected(long epoch) {
    GroupIdentity group = expected;
    return group != null
            && epoch != 0
            && !group.isReplacedBy(new GroupIdentity(group.cluster(), group.group(), epoch))
        ? group.incarnation()
        : epoch;
  }

  /** While its group has no leader, a remote client follows any other epoch that has one. */
  private boolean followsForeignGroup() {
    long followed = remote.epoch();
    return orExpected(followed) != followed;
  }

  /** A rejection would fail the entity at once, although its own group may be back in time. */
  private Outcome repeatable(Outcome outcome) {
    return outcome instanceof Outcome.Rejected && followsForeignGroup()
        ? ONLY_FOREIGN_GROUP
        : outcome;
  }

  private RaftClient unbound() {
    return followsForeignGroup() ? inEpoch(epoch()) : route;
  }

  @Override
  public CompletionStage<Outcome> propose(byte[] command, Duration timeout) {
    return unbound().propose(command, timeout);
  }

  @Override
  public CompletionStage<ReadOutcome> read(
      byte[] query, ReadConsistency consistency, Duration timeout) {
    return unbound().read(query, consistency, timeout);
  }

  @Override
  public long epoch() {
    long known = route.epoch();
    return orExpected(known != 0 ? known : remote.epoch());
  }

  @Override
  public RaftClient inEpoch(long epoch) {
    return new View(new EpochBinding(epoch));
  }

  /** A member may be removed while the caller waits, so it is enough that the leader is found. */
  @Override
  public CompletionStage<Done> whenReady(Duration timeout) {
    return remote.whenReady(timeout);
  }

  /** The requests of one epoch, whichever way they go. */
  private final class View implements RaftClient {
    private final EpochBinding binding;

    View(EpochBinding binding) {
      this.binding = binding;
    }

    /** An unbound view takes the first epoch that becomes known. */
    @Override
    public long epoch() {
      if (binding.epoch() == 0) {
        var unused = binding.admits(PartitionRoute.this.epoch());
      }
      return binding.epoch();
    }

    @Override
    public RaftClient inEpoch(long epoch) {
      return PartitionRoute.this.inEpoch(epoch);
    }

    @Override
    public CompletionStage<Outcome> propose(byte[] command, Duration timeout) {
      if (isOver()) {
        return CompletableFuture.completedFuture(refusal());
      }
      return send(to -> to.propose(command, timeout)).thenApply(PartitionRoute.this::repeatable);
    }

    @Override
    public CompletionStage<ReadOutcome> read(
        byte[] query, ReadConsistency consistency, Duration timeout) {
      if (isOver()) {
        return CompletableFuture.completedFuture(new ReadOutcome.Refused(refusal()));
      }
      return send(to -> to.read(query, consistency, timeout))
          .thenApply(
              outcome ->
                  outcome instanceof ReadOutcome.Refused refused
                      ? new ReadOutcome.Refused(repeatable(refused.why()))
                      : outcome);
    }

    /** The view may have been bound before the expected group was known. */
    private boolean isOver() {
      long own = epoch();
      return orExpected(own) != own;
    }

    private Outcome refusal() {
      return EpochBinding.refusal(PartitionRoute.this.epoch());
    }

    private <R> CompletionStage<R> send(Function<RaftClient, CompletionStage<R>> request) {
      long epoch = epoch();
      RaftClient bound = route.inEpoch(epoch);
      CompletionStage<R> answer = request.apply(bound);
      return epoch != 0
          ? answer
          : answer.whenComplete((result, failure) -> binding.admits(bound.epoch()));
    }
  }
}
