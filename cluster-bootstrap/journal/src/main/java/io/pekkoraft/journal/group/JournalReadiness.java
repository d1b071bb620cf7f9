package io.pekkoraft.journal.group;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.client.ClientScheduler;
import io.pekkoraft.client.EpochBinding;
import io.pekkoraft.cluster.member.LocalMember;
import io.pekkoraft.journal.client.JournalClients;
import io.pekkoraft.journal.protocol.JournalPage;
import io.pekkoraft.journal.protocol.MigrationLock;
import io.pekkoraft.journal.protocol.PageQuery;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Determines whether the journal is ready in this process, for the health check and for {@code
 * whenReady}. Safe to use from any thread. The journal is ready if all of these conditions hold:
 *
 * <ul>
 *   <li>Each replica that this node should have is ready.
 *   <li>Each partition has answered at least once since this process started, and at least one
 *       partition works now. If all partitions had to work, one failed partition would make every
 *       node unready.
 *   <li>Each partition that this node stores passes the test read of its {@link WorkTrial}.
 *   <li>No partition is locked by an import.
 * </ul>
 *
 * <p>If a process without a member cannot find the journal that it has been using, it reports that
 * it is alive but not ready, so that it is not restarted. A restart would be dangerous: the members
 * may have started without their volumes and formed a new, empty journal, which the restarted
 * process could adopt.
 */
final class JournalReadiness {
  private static final byte[] LOCK = new PageQuery.LockState().encode();

  private static final String LOCKED =
      "the journal is locked by an import that has not finished. Let it finish, or run it again";

  private final List<JournalPartition> partitions;
  private final @Nullable PlacementGroup placement;

  /**
   * The last known migration lock mode of each partition. It is cached because a busy member may
   * not answer a check in time.
   */
  private final Map<String, MigrationLock.Mode> locks = new ConcurrentHashMap<>();

  /**
   * The {@link WorkTrial} of each partition, in the order of the partitions; empty until the
   * clients have started.
   */
  private volatile List<WorkTrial> trials = List.of();

  /**
   * @param placement null if every member stores every partition
   */
  JournalReadiness(List<JournalPartition> partitions, @Nullable PlacementGroup placement) {
    this.partitions = partitions;
    this.placement = placement;
  }

  void watch(JournalClients clients, ClientScheduler scheduler) {
    trials =
        IntStream.range(0, partitions.size())
            .mapToObj(i -> new WorkTrial(partitions.get(i).name(), clients.all().get(i)))
            .toList();
    WorkTrial.drive(scheduler, trials);
  }

  /** Says why some entities of this process cannot work; empty if no problem is known. */
  String obstacle() {
    return locks.containsValue(MigrationLock.Mode.IMPORT)
        ? LOCKED
        : trials.stream()
            .map(trial -> trial.health().reason())
            .filter(reason -> !reason.isEmpty())
            .findFirst()
            .orElse("");
  }

  private RaftHealth ofTrials() {
    List<RaftHealth> results = trials.stream().map(WorkTrial::health).toList();
    boolean isAnyWorking = results.stream().anyMatch(RaftHealth::ready);
    for (int i = 0; i < results.size(); i++) {
      if (!results.get(i).ready() && (!isAnyWorking || partitions.get(i).hosted() != null)) {
        return results.get(i);
      }
    }
    return new RaftHealth(true, true, obstacle());
  }

  boolean hasAnswered(JournalPartition partition) {
    return locks.containsKey(partition.name());
  }

  /** Returns the health of this node's replicas. */
  CompletionStage<RaftHealth> ofReplicas() {
    if (placement != null) {
      return placement.healthOfReplicas();
    }
    return ofEach(partition -> ofMember(partition.name(), partition.hosted()))
        .thenApply(JournalReadiness::worst);
  }

  /** Checks the partitions' availability and locks. Call it once the local replicas are ready. */
  CompletionStage<RaftHealth> ofPartitions(boolean ignoresImport) {
    return ofEach(this::ask).thenApply(answers -> judge(answers, ignoresImport));
  }

  private RaftHealth judge(List<RaftHealth> answers, boolean ignoresImport) {
    boolean isImporting = locks.containsValue(MigrationLock.Mode.IMPORT);
    if (isImporting && !ignoresImport) {
      return new RaftHealth(true, false, LOCKED);
    }
    boolean isAnyWorking = answers.stream().anyMatch(RaftHealth::ready);
    RaftHealth all = RaftHealth.GOOD;
    for (int i = 0; i < partitions.size(); i++) {
      JournalPartition partition = partitions.get(i);
      if (!answers.get(i).ready() && !(isAnyWorking && hasAnswered(partition))) {
        all = all.and(answers.get(i));
      } else if (!hasAnswered(partition)) {
        all = all.and(new RaftHealth(true, false, partition.name() + " has not answered yet"));
      }
    }
    // The trials are ignored during an import, because its lock also blocks their reads.
    return all.ready() && !isImporting ? ofTrials() : all;
  }

  /** Reads and caches the partition's migration lock, and completes with the partition's health. */
  private CompletionStage<RaftHealth> ask(JournalPartition partition) {
    LocalMember own = partition.isWitness() ? null : partition.hosted();
    if (own == null) {
      return askOthers(partition);
    }
    return ofMember(partition.name(), own)
        .thenCompose(health ->
            health.ready()
                ? own.read(LOCK, ReadConsistency.local(), RemotePartition.TIMEOUT)
                    .thenApply(lock -> recordLock(partition, lock, health))
                : askOthers(partition));
  }

  private CompletionStage<RaftHealth> askOthers(JournalPartition partition) {
    return partition
        .group()
        .readIn(EpochBinding.NONE, LOCK, ReadConsistency.linearizable(), RemotePartition.TIMEOUT)
        .thenCombine(
            partition.remoteView().health(), (lock, health) -> recordLock(partition, lock, health));
  }

  private RaftHealth recordLock(JournalPartition partition, ReadOutcome lock, RaftHealth health) {
    if (lock instanceof ReadOutcome.Answered answered) {
      var page = JournalPage.decode(answered.answer(), MigrationLock::read, answered.index(), 0);
      locks.put(partition.name(), page.items().get(0).mode());
    }
    return health;
  }

  /** Returns the health of a member. If the member is not ready, the reason names its group. */
  static CompletionStage<RaftHealth> ofMember(String group, @Nullable LocalMember member) {
    if (member == null) {
      return completedFuture(RaftHealth.GOOD);
    }
    return member
        .status()
        .thenApply(RaftHealth::of)
        .thenApply(own ->
            own.ready() ? own : new RaftHealth(own.alive(), false, group + ": " + own.reason()));
  }

  private static RaftHealth worst(List<RaftHealth> all) {
    return all.stream()
        .reduce(
            RaftHealth.GOOD,
            (others, own) -> others.ready() || (others.alive() && !own.alive()) ? own : others);
  }

  private CompletionStage<List<RaftHealth>> ofEach(
      Function<JournalPartition, CompletionStage<RaftHealth>> check) {
    CompletionStage<List<RaftHealth>> all = completedFuture(new ArrayList<>());
    for (JournalPartition partition : partitions) {
      all =
          all.thenCombine(
              check.apply(partition),
              (others, own) -> {
                others.add(own);
                return others;
              });
    }
    return all;
  }
}
