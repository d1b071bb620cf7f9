package io.pekkoraft.cluster;

import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.cluster.config.JournalConfiguration;
import io.pekkoraft.cluster.config.PlacementSettings;
import io.pekkoraft.cluster.member.ProcessContext;
import io.pekkoraft.cluster.placement.TableClient;
import io.pekkoraft.journal.client.JournalClients;
import io.pekkoraft.time.TimeAndChance;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/** The replicated journal as a whole: its partitions, and this process's clients of them. */
@InternalApi
public final class JournalGroup {
  private final ProcessContext here;
  private final JournalConfiguration settings;
  private final List<JournalPartition> partitions;

  /** Null if every member stores every partition. */
  private final @Nullable PlacementGroup placement;

  private volatile @Nullable JournalClients clients;

  /**
   * @param awaited null in a process without a member
   * @throws OperatorException if the settings do not fit the data directory
   */
  JournalGroup(
      ProcessContext here,
      LocalGroups groups,
      JournalConfiguration settings,
      @Nullable AwaitedGroups awaited) {
    List<String> heldGroups = awaited == null ? List.of() : awaited.held();
    PartitionCountCheck.requireSame(settings.partitioning(), heldGroups);
    this.here = here;
    this.settings = settings;
    this.partitions =
        settings.partitioning().groups().stream()
            .map(name -> new JournalPartition(here, groups, settings, name, awaited))
            .toList();
    String journal = settings.partitioning().journal();
    PlacementSettings placing = settings.placement();
    if (placing == null) {
      PlacementGroup.requireNeverUsed(journal, heldGroups);
    }
    this.placement =
        placing == null
            ? null
            : new PlacementGroup(here, groups, journal, placing, partitions, heldGroups);
  }

  /**
   * Returns the journal of an actor system.
   *
   * @throws OperatorException if the journal is not enabled, or the configuration is wrong
   */
  public static JournalGroup of(ActorSystem<?> system) {
    JournalGroup journal =
        PekkoRaft.get(system) instanceof LocalPekkoRaft local ? local.journal() : null;
    if (journal == null) {
      throw OperatorException.configuration(
          "the replicated journal is not enabled ("
              + JournalConfiguration.ENABLED
              + "). Put this line at the top of application.conf:"
              + " include classpath(\"pekko-raft-journal.conf\")");
    }
    return journal;
  }

  public static Optional<JournalGroup> ifEnabled(ActorSystem<?> system) {
    return system.settings().config().getBoolean(JournalConfiguration.ENABLED)
        ? Optional.of(of(system))
        : Optional.empty();
  }

  /** Returns the partitions in the order of their slices. */
  public List<JournalPartition> partitions() {
    return partitions;
  }

  List<SystemGroup> systemGroups() {
    return Stream.<SystemGroup>concat(partitions.stream(), Stream.ofNullable(placement)).toList();
  }

  @Nullable PlacementGroup placement() {
    return placement;
  }

  boolean isPlaced() {
    return placement != null;
  }

  /**
   * @throws IllegalStateException if every member stores every partition
   */
  public TableClient placementTable() {
    if (placement == null) {
      throw new IllegalStateException(
          "every member stores all of the journal. To place its partitions, set "
              + PlacementSettings.REPLICAS
              + " to a number");
    }
    return placement.table();
  }

  /** Returns the health of the replicas here, and of the partitions that are elsewhere. */
  CompletionStage<RaftHealth> healthOfPlacement() {
    return Objects.requireNonNull(placement)
        .healthOfReplicas()
        .thenCombine(healthFromOutside(), (own, others) -> own.ready() ? others : own);
  }

  /** Returns the partition whose group has this name. */
  public Optional<JournalPartition> partition(String group) {
    return partitions.stream().filter(it -> it.name().equals(group)).findFirst();
  }

  /** Whether the journal would have a group of this name with another number of partitions. */
  boolean reserves(String group) {
    return settings.partitioning().otherCountIn(List.of(group)).isPresent();
  }

  public JournalClients clients() {
    JournalClients present = clients;
    return present == null ? start() : present;
  }

  /** Starts the partitions and the clients, unless they have started. */
  synchronized JournalClients start() {
    JournalClients present = clients;
    if (present == null) {
      present = separateClients();
      here.system().classicSystem().registerOnTermination(present::close);
      clients = present;
    }
    return present;
  }

  /** Returns clients with boot ids of their own, which the caller has to close. */
  public JournalClients separateClients() {
    List<RaftClient> groups = partitions.stream().map(JournalPartition::group).toList();
    return new JournalClients(here.system(), settings.partitioning(), groups, settings.client());
  }

  /** Returns this process's members, in the order of their partitions. */
  public List<RaftMember> members() {
    return partitions.stream().flatMap(it -> it.member().stream()).toList();
  }

  /** Completes when all partitions are ready. */
  public CompletionStage<Done> whenReady(Duration timeout) {
    JournalPartition first = partitions.get(0);
    CompletionStage<Done> all = first.whenReady(timeout);
    for (JournalPartition partition : partitions.subList(1, partitions.size())) {
      all = all.thenCombine(partition.whenReady(timeout), (others, own) -> own);
    }
    return PartitionCountCheck.explain(here.system(), settings.partitioning(), first, all, timeout);
  }

  /** Returns the health of the partitions of which this process has no member. */
  CompletionStage<RaftHealth> healthFromOutside() {
    CompletionStage<RaftHealth> all = CompletableFuture.completedFuture(RaftHealth.GOOD);
    for (JournalPartition partition : partitions) {
      if (partition.member().isEmpty()) {
        all = all.thenCombine(partition.fromOutside().health(), RaftHealth::and);
      }
    }
    return all;
  }

  /** Purges one partition after the other, because each needs room for copies of its store. */
  public CompletionStage<Done> purge(Duration timeout) {
    TimeAndChance time = TimeAndChance.of(here.system());
    long beganNanos = time.monotonicNanos();
    CompletionStage<Done> all = CompletableFuture.completedFuture(Done.done());
    for (JournalPartition partition : partitions) {
      all =
          all.thenCompose(
              before -> partition.purge(timeout.minusNanos(time.monotonicNanos() - beganNanos)));
    }
    return all;
  }
}
