package io.pekkoraft.journal.placement;

import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.cluster.member.LocalMember;
import io.pekkoraft.journal.placement.PlacementTable.Replicas;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.rules.EpochRule;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts and deletes this node's replica of one partition, and changes the partition's membership
 * while that replica is the leader. An entry in the placement table is enough to start a replica,
 * but a deletion also needs a {@link RemovalCheck}.
 */
final class ReplicaKeeper {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaKeeper.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /**
   * If the member has not been ready for this many rounds of the {@link PlacementAgent}, the keeper
   * checks whether the member was removed from its group.
   */
  private static final int ROUNDS_UNTIL_CHECK = 20;

  private final LocalReplica replica;
  private final NodeId self;
  private final RemovalCheck removal;
  private final ReplicaCheck copies;
  private final Executor mayBlock;
  private CompletableFuture<?> work = CompletableFuture.completedFuture(null);
  private int roundsNotReady;
  private int roundsReplaced;

  /**
   * False if this node should have no replica, or if the replica is still moving to this node or
   * has moved away.
   */
  private volatile boolean isHolder = true;

  private volatile String whyForeign = "";
  private volatile String lastFailure = "";

  ReplicaKeeper(
      LocalReplica replica,
      NodeId self,
      RemovalCheck removal,
      ReplicaCheck copies,
      Executor mayBlock) {
    this.replica = replica;
    this.self = self;
    this.removal = removal;
    this.copies = copies;
    this.mayBlock = mayBlock;
  }

  private String name() {
    return replica.name();
  }

  /** Returns the local member's status; empty if this node has no replica. */
  CompletionStage<Optional<RaftStatus>> status() {
    LocalMember member = replica.hosted();
    return member == null
        ? CompletableFuture.completedFuture(Optional.empty())
        : member.status().thenApply(Optional::of);
  }

  /** Returns the table updated with the partition's status, if the local member is the leader. */
  PlacementTable report(PlacementTable table, RaftStatus own) {
    return own.role() == RaftStatus.Role.LEADER && !isForeign(table, own.group())
        ? MoveRule.report(table, own)
        : table;
  }

  /**
   * Begins the next step towards the placement that the table describes, unless a step is under
   * way. Only one thread at a time calls this method, and that thread may block.
   *
   * @param isFounding whether this node may form the partition; see {@link FounderMark}
   */
  void follow(PlacementTable table, boolean isFounding) {
    Replicas reported = table.partitions().get(name());
    if (reported != null) {
      LocalMember member = replica.hosted();
      replica.expectEpoch(
          member == null
              ? reported.epoch()
              : epochOf(reported, member.identity().cluster(), member.epoch()));
    }
    if (work.isDone() && whyForeign.isEmpty()) {
      work =
          status()
              .thenComposeAsync(own -> step(table, own.orElse(null), isFounding), mayBlock)
              .exceptionally(this::failed)
              .toCompletableFuture();
    }
  }

  /**
   * Stops the replica after the current step and keeps its data. Called when the journal was
   * recovered without this node. The replica might not stop by itself, because its old group may
   * still have a majority.
   */
  void stopPermanently() {
    work =
        work.thenCompose(finished -> status())
            .thenComposeAsync(
                own -> {
                  LocalMember member = replica.hosted();
                  return member == null || own.isEmpty()
                      ? done()
                      : stopForeign(member, own.get().group());
                },
                mayBlock)
            .exceptionally(this::failed);
  }

  private CompletionStage<Done> step(
      PlacementTable table, @Nullable RaftStatus own, boolean isFounding) {
    LocalMember member = replica.hosted();
    boolean isReported = table.partitions().containsKey(name());
    Move move = table.moveOf(name());
    isHolder = isReported ? table.holders(name()).contains(self) : (isFounding || member != null);
    boolean isWanted = isHolder || self.equals(move.to());
    if (member == null || own == null) {
      if (isFounding && !isReported) {
        replica.form();
      } else if (isWanted) {
        replica.join();
      }
      return done();
    }
    if (member.isStopped()) {
      replica.join(); // the replica could not be deleted, and the partition may need it again
      return done();
    }
    if (isForeign(table, own.group())) {
      replica.useOwnMember(false);
      // If only this partition was recovered, its new leader tells the old members to rejoin. Wait
      // some rounds for that before stopping the member.
      long epoch = Objects.requireNonNull(table.partitions().get(name())).epoch();
      boolean mayRejoin = GroupIdentity.replaces(epoch, own.group().incarnation());
      return mayRejoin && ++roundsReplaced < ROUNDS_UNTIL_CHECK
          ? done()
          : stopForeign(member, own.group());
    }
    roundsReplaced = 0;
    replica.useOwnMember(isHolder && !self.equals(move.from()) && !own.removed());
    if (own.role() == RaftStatus.Role.LEADER) {
      CompletionStage<Set<NodeId>> asked =
          move.equals(table.move())
              ? copies.readyMembers(own)
              : CompletableFuture.completedFuture(Set.of());
      return asked.thenCompose(
          ready -> change(member, own.configuration(), MoveRule.next(table, own, ready)));
    }
    roundsNotReady = RaftHealth.of(own).ready() ? 0 : roundsNotReady + 1;
    if (isFounding || (isWanted && roundsNotReady < ROUNDS_UNTIL_CHECK)) {
      return done();
    }
    roundsNotReady = 0;
    return removal
        .isRemoved(own, member.hasLog(), table.holders(name()))
        .thenCompose(isRemoved -> isRemoved ? delete(member) : done());
  }

  private static CompletionStage<Done> change(
      LocalMember leader, Configuration present, Configuration wanted) {
    return wanted.equals(present)
        ? done()
        : leader.changeMembers(present, wanted, TIMEOUT).thenApply(any -> Done.done());
  }

  private CompletionStage<Done> delete(LocalMember member) {
    replica.useOwnMember(false);
    return member.stop(TIMEOUT).thenComposeAsync(stopped -> replica.delete(), mayBlock);
  }

  /**
   * Returns whether the local replica belongs to a group that the journal does not use. That is the
   * case if the local epoch is neither the epoch in the table nor a successor of it.
   */
  private boolean isForeign(PlacementTable table, GroupIdentity own) {
    Replicas known = table.partitions().get(name());
    return known != null
        && own.incarnation() != 0
        && !follows(epochOf(known, own.cluster(), own.incarnation()), own.incarnation());
  }

  /**
   * Returns the partition's epoch according to the table. After a restore under another cluster
   * name, the table keeps the original cluster's epoch until the partition's leader reports the new
   * one. Until then, this method translates the original epoch into the epoch of the restored copy.
   */
  private static long epochOf(Replicas known, String cluster, long own) {
    long ofCopy = GroupIdentity.copiedTo(cluster, known.epoch());
    return follows(ofCopy, own) ? ofCopy : known.epoch();
  }

  private static boolean follows(long known, long own) {
    return EpochRule.follows(EpochRule.relate(known, own), true, true);
  }

  private CompletionStage<Done> stopForeign(LocalMember member, GroupIdentity own) {
    whyForeign =
        "this node has a copy of %s, but the journal uses another group of that name. The copy is kept and not used. Stop this process, rename its data directory, and let it join with an empty one (pekko-raft.node.join = true)"
            .formatted(own);
    LOG.error("{}", whyForeign);
    replica.useOwnMember(false);
    return member.stop(TIMEOUT);
  }

  private Done failed(Throwable failure) {
    String text = String.valueOf(Objects.requireNonNullElse(failure.getCause(), failure));
    if (!text.equals(lastFailure)) {
      lastFailure = text;
      LOG.warn("{}: a step of the placement has failed, and will be repeated: {}", name(), text);
    }
    return Done.done();
  }

  private static CompletionStage<Done> done() {
    return CompletableFuture.completedFuture(Done.done());
  }

  /**
   * Returns the replica's health. A replica that is moving to or from this node counts as healthy.
   *
   * @param trustsDisk whether to report good health if this node has no replica, on the assumption
   *     that it should have none
   */
  CompletionStage<RaftHealth> health(boolean trustsDisk) {
    return status()
        .thenApply(own -> trustsDisk && own.isEmpty() ? RaftHealth.GOOD : health(own))
        .thenApply(own ->
            own.ready() ? own : new RaftHealth(own.alive(), false, name() + ": " + own.reason()));
  }

  private RaftHealth health(Optional<RaftStatus> own) {
    if (!whyForeign.isEmpty()) {
      return new RaftHealth(true, false, whyForeign);
    }
    if (!isHolder || own.filter(RaftStatus::removed).isPresent()) {
      return RaftHealth.GOOD;
    }
    return own.map(RaftHealth::of)
        .orElseGet(() ->
            new RaftHealth(
                true,
                false,
                "this node has not started its replica, or does not know yet whether it has"
                    + " one"));
  }
}
