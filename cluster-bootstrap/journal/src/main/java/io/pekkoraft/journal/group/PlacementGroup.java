package io.pekkoraft.journal.group;

import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.client.ClientScheduler;
import io.pekkoraft.client.RequestQueue;
import io.pekkoraft.cluster.AwaitedGroups;
import io.pekkoraft.cluster.DistantGroup;
import io.pekkoraft.cluster.LocalGroups;
import io.pekkoraft.cluster.MembershipReport;
import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.cluster.RaftGroupSetup;
import io.pekkoraft.cluster.ServiceContext;
import io.pekkoraft.cluster.SystemGroup;
import io.pekkoraft.cluster.directory.DataDirectory;
import io.pekkoraft.cluster.directory.PartitionNames;
import io.pekkoraft.cluster.member.LocalMember;
import io.pekkoraft.cluster.member.ProcessContext;
import io.pekkoraft.journal.placement.FounderMark;
import io.pekkoraft.journal.placement.PlacementAgent;
import io.pekkoraft.journal.placement.PlacementMachine;
import io.pekkoraft.journal.placement.PlacementTable;
import io.pekkoraft.journal.placement.TableClient;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.node.NodeObservers;
import io.pekkoraft.time.Deadlines;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;

/** The system group with the journal's placement table. Every member process hosts it. */
final class PlacementGroup implements SystemGroup {
  private static final String STILL_STORES =
      "the node still stores this partition, so no group was changed. Call RaftJournal.retire,"
          + " wait until the placement is settled, and then remove the node";
  private static final String TABLE_UNKNOWN =
      "this group has not answered whether the node still stores partitions, so no group was"
          + " changed. Check that a majority of the storage nodes runs, and try again";
  private static final Duration LONGEST_DELETION = Duration.ofSeconds(5);
  private static final Duration PAUSE = Duration.ofMillis(100);

  private final ProcessContext here;
  private final LocalGroups groups;
  private final String journal;
  private final PlacementSettings settings;
  private final PlacementMachine machine;
  private final List<JournalPartition> partitions;
  private final String earlierBackup;
  private final boolean hasData;
  private final boolean hadTable;
  private @Nullable TableClient table;
  private volatile @Nullable PlacementAgent agent;

  /**
   * @param held the groups in the data directory
   * @param earlierBackup see {@link EarlierJournal#backup}
   */
  PlacementGroup(
      ProcessContext here,
      LocalGroups groups,
      String journal,
      PlacementSettings settings,
      PlacementMachine machine,
      List<JournalPartition> partitions,
      List<String> held,
      String earlierBackup) {
    this.earlierBackup = earlierBackup;
    this.here = here;
    this.groups = groups;
    this.journal = journal;
    this.settings = settings;
    this.machine = machine;
    this.partitions = partitions;
    this.hasData = held.stream().anyMatch(group -> EarlierJournal.isPart(journal, group));
    this.hadTable = held.contains(name());
  }

  /**
   * Throws if placement was used before and is now turned off. The nodes in the configured member
   * list would otherwise re-create the partitions that have moved to other nodes.
   */
  static void requireNeverUsed(String journal, List<String> held) {
    if (held.contains(PartitionNames.placementGroupOf(journal))) {
      throw OperatorException.configuration(
          PlacementSettings.REPLICAS
              + " is 'all', but the journal in this data directory has run with a number of"
              + " replicas, so its partitions may be on other nodes. Set a number again.");
    }
  }

  @Override
  public String name() {
    return PartitionNames.placementGroupOf(journal);
  }

  @Override
  public String description() {
    return "the group that places the journal's partitions (" + PlacementSettings.REPLICAS + ")";
  }

  /** Remote clients are allowed, so that a process without a member can retire nodes too. */
  @Override
  public boolean isWithheld() {
    return false;
  }

  @Override
  public boolean startsAtOnce() {
    return true;
  }

  /**
   * Entities do not need this group, so it is left out of the usual readiness check. {@link
   * #healthOfReplicas} applies a weaker check to it.
   */
  @Override
  public boolean decidesReadiness() {
    return false;
  }

  /**
   * Returns whether a rollout of the application is enabling the journal on this node for the first
   * time.
   */
  boolean isBeingAdded(AwaitedGroups awaited) {
    LocalMember member = groups.byName().get(name());
    return !hasData && member != null && awaited.isBeingAdded(member, groups);
  }

  @Override
  public void start() {
    table();
  }

  @Override
  public CompletionStage<Done> leave(Duration timeout) {
    return CompletableFuture.completedFuture(Done.done());
  }

  synchronized TableClient table() {
    if (table == null) {
      DataDirectory data = groups.data();
      RaftClient group =
          data == null ? DistantGroup.find(here.system(), name()).withoutSession() : host(data);
      table = new TableClient(group, ClientScheduler.of(here.system()));
    }
    return table;
  }

  private LocalMember host(DataDirectory data) {
    FounderMark founder;
    try {
      founder = new FounderMark(data.files(), journal, !hasData);
    } catch (IOException failed) {
      throw OperatorException.configuration(
          "the data directory " + data.path() + " cannot be used: " + failed);
    }
    NodeObservers.startsEarly(here.system(), name());
    LocalMember member = groups.start(RaftGroupSetup.of(name(), machine), earlierBackup);
    var node = new PlacementTable.StorageNode(settings.zone(), settings.replicas(), false);
    PlacementAgent started = new PlacementAgent(here, member, node, founder, partitions);
    started.start();
    agent = started;
    return member;
  }

  /**
   * Refuses to remove a node that still stores a partition, unless this process hosts that
   * partition too and can therefore change its membership.
   */
  CompletionStage<MembershipReport> guardRemoval(
      NodeId id, Duration timeout, Function<Duration, CompletionStage<MembershipReport>> removal) {
    if (groups.data() == null || id.equals(here.configuration().id())) {
      return removal.apply(timeout);
    }
    ClientScheduler clock = ClientScheduler.of(here.system());
    Duration bounded = RequestQueue.bounded(timeout);
    long deadline = clock.monotonicNanos() + bounded.toNanos();
    Supplier<Duration> left =
        () -> Duration.ofNanos(Math.max(0, deadline - clock.monotonicNanos()));
    return afterDeletions(Collections.min(List.of(bounded.dividedBy(2), LONGEST_DELETION)))
        .thenCompose(deleted -> refusals(id, left.get()))
        .thenCompose(refusals ->
            refusals.isEmpty()
                ? removal.apply(left.get())
                : CompletableFuture.completedFuture(ServiceContext.notDone(refusals)));
  }

  /**
   * Waits until this process has deleted its copies of the partitions that have just moved away.
   * Until then, such a partition would count as hosted here, although this process can no longer
   * change its membership.
   */
  private CompletionStage<Done> afterDeletions(Duration longest) {
    CompletableFuture<Done> over =
        Deadlines.complete(here.system(), new CompletableFuture<>(), longest, Done::done);
    completeUnlessLeaving(over);
    return over;
  }

  private void completeUnlessLeaving(CompletableFuture<Done> over) {
    CompletionStage<Boolean> isAnyLeaving = CompletableFuture.completedFuture(false);
    for (JournalPartition partition : partitions) {
      LocalMember copy = partition.hosted();
      if (copy != null) {
        isAnyLeaving =
            isAnyLeaving.thenCombine(
                copy.status(), (other, status) -> other || status.removed() || copy.isStopped());
      }
    }
    var unused =
        isAnyLeaving.thenAccept(isLeaving -> {
          if (isLeaving && !over.isDone() && !here.isEnding().getAsBoolean()) {
            var unusedTimer =
                Deadlines.complete(here.system(), new CompletableFuture<>(), PAUSE, Done::done)
                    .thenRun(() -> completeUnlessLeaving(over));
          } else {
            over.complete(Done.done());
          }
        });
  }

  private CompletionStage<Map<String, String>> refusals(NodeId id, Duration timeout) {
    if (partitions.stream().allMatch(it -> it.hosted() != null)) {
      return CompletableFuture.completedFuture(Map.of());
    }
    return table()
        .update(UnaryOperator.identity(), timeout)
        .thenApply(present -> refusals(present, id))
        .exceptionally(silent -> Map.of(name(), TABLE_UNKNOWN));
  }

  private Map<String, String> refusals(PlacementTable present, NodeId id) {
    Map<String, String> refusals = new TreeMap<>();
    for (JournalPartition partition : partitions) {
      if (partition.hosted() == null && present.hasOrGets(id, partition.name())) {
        refusals.put(partition.name(), STILL_STORES);
      }
    }
    return refusals;
  }

  /** Null in a process without a member. */
  @Nullable PlacementAgent agent() {
    return agent;
  }

  /** Returns the health of the replicas that this process should have. */
  CompletionStage<RaftHealth> healthOfReplicas() {
    PlacementAgent present = agent;
    LocalMember member = groups.byName().get(name());
    if (present == null || member == null) {
      return CompletableFuture.completedFuture(RaftHealth.GOOD);
    }
    return member
        .status()
        .thenCompose(status ->
            JournalReadiness.ofMember(name(), isEstablished(member, status) ? null : member))
        .thenCombine(present.health(hadTable), RaftHealth::and);
  }

  /**
   * Returns whether the local member is an established member of the placement group. No leader is
   * required, since losing a zone can cost this group its majority while all partitions work. A
   * member that has lost its disk is established only when it can vote again. Until then the node
   * is not ready, so that a rollout does not go on to replace the next node's disk.
   */
  private boolean isEstablished(LocalMember member, RaftStatus status) {
    if (hasData && !hadTable && member.epoch() == 0) {
      return true; // the group forms only at the end of the rolling restart that turns placement on
    }
    return status.role() != RaftStatus.Role.RECOVERING
        && status.role() != RaftStatus.Role.FAILED
        && status.stopped() == null
        && !status.removed()
        && status.configuration().member(status.node()) != null
        && !member.waitsToVote();
  }
}
