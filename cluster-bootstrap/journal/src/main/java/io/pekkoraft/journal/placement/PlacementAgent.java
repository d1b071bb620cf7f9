package io.pekkoraft.journal.placement;

import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.client.ClientScheduler;
import io.pekkoraft.cluster.member.LocalMember;
import io.pekkoraft.cluster.member.ProcessContext;
import io.pekkoraft.cluster.remote.RemoteAdmin;
import io.pekkoraft.journal.placement.PlacementTable.StorageNode;
import io.pekkoraft.log.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out this node's share of placing the journal's partitions, in rounds that never overlap.
 * A round reads the {@link PlacementTable}, lets each {@link ReplicaKeeper} act on it, and writes
 * back this node's updates.
 */
public final class PlacementAgent {
  private static final Logger LOG = LoggerFactory.getLogger(PlacementAgent.class);
  private static final Duration IDLE_PAUSE = Duration.ofSeconds(1);
  private static final Duration BUSY_PAUSE = Duration.ofMillis(200);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /**
   * If the table still cannot be read this long after startup, the placement group, which stores
   * it, probably has no majority.
   */
  private static final Duration TABLE_TIMEOUT = Duration.ofSeconds(10);

  private final ProcessContext here;
  private final LocalMember member;
  private final NodeId self;
  private final StorageNode settings;
  private final FounderMark founder;
  private final ClientScheduler scheduler;
  private final TableClient client;
  private final List<? extends LocalReplica> replicas;
  private final List<ReplicaKeeper> keepers;
  private final Set<String> partitions;
  private final long startNanos;
  private volatile boolean hasReadTable;

  /** Whether the table has turned out to be a second one since the present round began. */
  private volatile boolean isTableInDoubt;

  private volatile String configurationError = "";
  private final AtomicLong movesGivenUp = new AtomicLong();
  private volatile long stalledNanos;
  private Planner planner = new Planner(0);

  /**
   * @param member this process's member of the placement group
   * @param settings this node's entry for the table
   */
  public PlacementAgent(
      ProcessContext here,
      LocalMember member,
      StorageNode settings,
      FounderMark founder,
      List<? extends LocalReplica> replicas) {
    this.here = here;
    this.member = member;
    this.self = member.identity().node();
    this.settings = settings;
    this.founder = founder;
    this.replicas = replicas;
    this.scheduler = ClientScheduler.of(here.system());
    this.startNanos = scheduler.monotonicNanos();
    this.client = new TableClient(member, scheduler);
    RemovalCheck removal = new RemovalCheck(RemoteAdmin.of(here.system()), here.book());
    ReplicaCheck copies = new ReplicaCheck(RemoteAdmin.of(here.system()), here.book());
    this.partitions = replicas.stream().map(LocalReplica::name).collect(Collectors.toSet());
    this.keepers =
        replicas.stream()
            .map(replica -> new ReplicaKeeper(replica, self, removal, copies, here.mayBlock()))
            .toList();
  }

  /**
   * Runs rounds until the actor system terminates, or the journal is recovered without this node.
   */
  public void start() {
    member.onSecondGroup(this::forgetTable);
    scheduler.schedule(BUSY_PAUSE, this::round);
  }

  /**
   * Stops using the partitions that a second table has named. They may be second groups too, and no
   * member of a partition that has moved away would tell them so.
   */
  private void forgetTable() {
    isTableInDoubt = true;
    replicas.forEach(LocalReplica::forgetEpoch);
  }

  private void round() {
    if (here.isEnding().getAsBoolean()) {
      return;
    }
    if (member.isReplaced()) {
      keepers.forEach(ReplicaKeeper::stopPermanently);
      return;
    }
    isTableInDoubt = false;
    var unused =
        client
            .read(TIMEOUT)
            .thenComposeAsync(
                table ->
                    table
                        .map(this::follow)
                        .orElseGet(() -> CompletableFuture.completedFuture(BUSY_PAUSE)),
                here.mayBlock())
            .exceptionally(failure -> {
              LOG.warn("A round of the journal's placement has failed: {}", failure.toString());
              return IDLE_PAUSE;
            })
            .thenAccept(pause -> scheduler.schedule(pause, this::round));
  }

  /** Acts on the table, and completes with the length of the pause before the next round. */
  private CompletionStage<Duration> follow(PlacementTable table) {
    if (!partitions.containsAll(table.partitions().keySet())) {
      configurationError =
          "pekko-raft.journal.partitions is %d here, but the journal was created with a different partition count. Configure the original count"
              .formatted(partitions.size());
      return CompletableFuture.completedFuture(IDLE_PAUSE);
    }
    if (table.partitions().size() == partitions.size()) {
      try {
        founder.remove();
      } catch (IOException failed) {
        return CompletableFuture.failedFuture(failed);
      }
    }
    CompletionStage<PlacementTable> known = CompletableFuture.completedFuture(registered(table));
    for (ReplicaKeeper keeper : keepers) {
      keeper.follow(table, isFounding());
      known =
          known.thenCombine(
              keeper.status(), (next, own) -> own.map(it -> keeper.report(next, it)).orElse(next));
    }
    if (isTableInDoubt) {
      forgetTable(); // the keepers have just used it again
    }
    hasReadTable = true;
    return known
        .thenCombineAsync(member.status(), this::planned, here.mayBlock())
        .thenCompose(next -> write(table, next));
  }

  private boolean isFounding() {
    return founder.isSet() && member.isFounder();
  }

  /**
   * Adds this node to the table, unless the node is configured as a learner and has no replicas.
   */
  private PlacementTable registered(PlacementTable table) {
    return here.configuration().learner() && !table.holdsAny(self)
        ? table
        : table.withNode(self, settings.retired(table.isRetired(self)));
  }

  private PlacementTable planned(PlacementTable table, RaftStatus own) {
    if (own.role() != RaftStatus.Role.LEADER) {
      return table;
    }
    if (planner.term() != own.term()) {
      planner = new Planner(own.term());
    }
    long nowNanos = scheduler.monotonicNanos();
    PlacementTable next = planner.plan(table, own.progress(), nowNanos);
    stalledNanos = planner.stalledNanos(nowNanos);
    int givenUp = planner.takeGivenUp();
    if (givenUp > 0) {
      movesGivenUp.addAndGet(givenUp);
      LOG.warn(
          "The move of {} does not advance, and is given up for now. Run raft why on the target"
              + " node and on the partition's leader.",
          table.move());
    }
    return next;
  }

  /**
   * Returns for how long the present move has not advanced. It is 0 unless this node leads the
   * placement group, whose leader plans the moves.
   */
  public Duration stalled() {
    return member.leadership() == null ? Duration.ZERO : Duration.ofNanos(stalledNanos);
  }

  public long movesGivenUp() {
    return movesGivenUp.get();
  }

  private CompletionStage<Duration> write(PlacementTable table, PlacementTable next) {
    boolean isIdle = next.equals(table) && next.move() == null && !isFounding();
    return client
        .replace(table, next, TIMEOUT)
        .thenApply(isReplaced -> {
          if (isReplaced && !Objects.equals(table.move(), next.move())) {
            logChange(table.move(), next);
          }
          return isIdle ? IDLE_PAUSE : BUSY_PAUSE;
        });
  }

  private static void logChange(@Nullable Move ended, PlacementTable next) {
    if (ended != null) {
      LOG.info(
          "The move of {} has ended. The replicas are on {}.",
          ended,
          next.holders(ended.partition()));
    }
    if (next.move() != null) {
      LOG.info("The move of {} begins.", next.move());
    }
  }

  /**
   * Returns the worst health among the replicas that this node should have.
   *
   * @param hasKeptDisk whether the data directory can be trusted to hold all those replicas. If so,
   *     and the table cannot be read, the node assumes that it needs only the replicas on its disk
   */
  public CompletionStage<RaftHealth> health(boolean hasKeptDisk) {
    if (!configurationError.isEmpty()) {
      return CompletableFuture.completedFuture(new RaftHealth(true, false, configurationError));
    }
    boolean trustsDisk =
        hasKeptDisk
            && !hasReadTable
            && scheduler.monotonicNanos() - startNanos >= TABLE_TIMEOUT.toNanos();
    CompletionStage<RaftHealth> all = CompletableFuture.completedFuture(RaftHealth.GOOD);
    for (ReplicaKeeper keeper : keepers) {
      all =
          all.thenCombine(
              keeper.health(trustsDisk),
              (others, own) -> others.ready() || (others.alive() && !own.alive()) ? own : others);
    }
    return all;
  }
}
