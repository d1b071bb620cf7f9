package io.pekkoraft.journal.group;

import io.pekkoraft.api.Explanation;
import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.client.ClientScheduler;
import io.pekkoraft.client.GroupRoute;
import io.pekkoraft.client.Readiness;
import io.pekkoraft.client.RequestQueue;
import io.pekkoraft.cluster.AwaitedGroups;
import io.pekkoraft.cluster.LocalGroups;
import io.pekkoraft.cluster.MembershipReport;
import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.cluster.ServiceContext;
import io.pekkoraft.cluster.SystemGroup;
import io.pekkoraft.cluster.SystemService;
import io.pekkoraft.cluster.SystemService.Meters;
import io.pekkoraft.cluster.SystemServices;
import io.pekkoraft.cluster.member.ProcessContext;
import io.pekkoraft.journal.admin.JournalAdmin;
import io.pekkoraft.journal.client.JournalClients;
import io.pekkoraft.journal.placement.PlacementAgent;
import io.pekkoraft.journal.placement.PlacementMachine;
import io.pekkoraft.journal.placement.TableClient;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.time.Termination;
import io.pekkoraft.time.TimeAndChance;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/** The journal's system service, which owns the partitions and this process's clients. */
public final class JournalGroup implements SystemService {
  private final ProcessContext here;
  private final LocalGroups localGroups;
  private final JournalConfiguration settings;
  private final List<JournalPartition> partitions;

  /** Null if every member stores every partition. */
  private final @Nullable PlacementGroup placement;

  /** Null in a process without a member. */
  private final @Nullable AwaitedGroups awaited;

  private final JournalReadiness readiness;
  private final OutlivedEntities outlived;
  private volatile @Nullable JournalClients clients;

  /**
   * @throws OperatorException if the settings do not fit the data directory
   */
  JournalGroup(ServiceContext context, JournalConfiguration settings) {
    this.awaited = context.awaited();
    List<String> heldGroups = awaited == null ? List.of() : awaited.held();
    PartitionCountCheck.requireSame(settings.partitioning(), heldGroups);
    this.here = context.here();
    this.localGroups = context.groups();
    this.settings = settings;
    this.outlived = new OutlivedEntities(here.system());
    String journal = settings.partitioning().journal();
    boolean isEmpty = heldGroups.stream().noneMatch(group -> EarlierJournal.isPart(journal, group));
    String backup =
        awaited != null && isEmpty
            ? EarlierJournal.backup(here.system().settings().config(), journal)
            : "";
    PlacementSettings placing = settings.placement();
    PlacementMachine table = new PlacementMachine(settings.allowedVersion());
    IntSupplier allowedVersion = placing == null ? settings::allowedVersion : table::version;
    this.partitions =
        settings.partitioning().groups().stream()
            .map(name -> new JournalPartition(context, settings, name, backup, allowedVersion))
            .toList();
    if (placing == null) {
      PlacementGroup.requireNeverUsed(journal, heldGroups);
    }
    this.placement =
        placing == null
            ? null
            : new PlacementGroup(
                here, context.groups(), journal, placing, table, partitions, heldGroups, backup);
    this.readiness = new JournalReadiness(partitions, placement);
  }

  /**
   * Returns the journal of an actor system.
   *
   * @throws OperatorException if the journal is not enabled, or the configuration is wrong
   */
  public static JournalGroup of(ActorSystem<?> system) {
    for (SystemService service : SystemServices.of(system)) {
      if (service instanceof JournalGroup journal) {
        return journal;
      }
    }
    throw OperatorException.configuration(
        "the replicated journal is not enabled ("
            + JournalConfiguration.ENABLED
            + "). Put this line at the top of application.conf:"
            + " include classpath(\"pekko-raft-journal.conf\")");
  }

  public ProcessContext here() {
    return here;
  }

  public JournalConfiguration settings() {
    return settings;
  }

  /**
   * Returns this process's groups, which also give access to the data directory and its disk space.
   */
  public LocalGroups localGroups() {
    return localGroups;
  }

  /** Returns the addresses of the member processes, as far as this process knows them. */
  public CompletionStage<? extends Collection<String>> contactPoints() {
    return partitions.get(0).remoteView().addresses();
  }

  /** Returns the partitions in the order of their slices. */
  public List<JournalPartition> partitions() {
    return partitions;
  }

  @Override
  public List<SystemGroup> systemGroups() {
    return Stream.<SystemGroup>concat(partitions.stream(), Stream.ofNullable(placement)).toList();
  }

  @Override
  public List<String> usedGroups() {
    return Stream.<SystemGroup>concat(
            partitions.stream(), Stream.ofNullable(awaited == null ? null : placement))
        .map(SystemGroup::name)
        .toList();
  }

  @Override
  public Optional<Supplier<CompletionStage<Explanation>>> remoteExplanation(String group) {
    return partition(group).filter(it -> it.member().isEmpty()).map(it -> it.remoteView()::why);
  }

  @Override
  public void addMeters(Meters meters) {
    for (int i = 0; i < partitions.size(); i++) {
      JournalMeters.add(partitions.get(i), clients().all().get(i), meters);
    }
    PlacementAgent agent = placement == null ? null : placement.agent();
    if (placement != null && agent != null) {
      JournalMeters.add(placement.name(), agent, meters);
    }
    ProjectionWatch.of(here.system()).addMeters(meters);
  }

  @Override
  public CompletionStage<MembershipReport> guardRemoval(
      NodeId id, Duration timeout, Function<Duration, CompletionStage<MembershipReport>> removal) {
    return placement == null
        ? removal.apply(timeout)
        : placement.guardRemoval(id, timeout, removal);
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

  /**
   * Returns the journal's health. If every member stores every partition, a local member that is
   * not ready is ignored here, because the general health check reports it.
   */
  @Override
  public CompletionStage<RaftHealth> health() {
    if (awaited != null && placement != null && placement.isBeingAdded(awaited)) {
      return CompletableFuture.completedFuture(RaftHealth.GOOD);
    }
    return readiness
        .ofReplicas()
        .thenCompose(own ->
            own.ready()
                ? readiness.ofPartitions(false)
                : CompletableFuture.completedFuture(placement == null ? RaftHealth.GOOD : own));
  }

  @Override
  public String obstacle() {
    String ofPartitions = readiness.obstacle();
    return ofPartitions.isEmpty() ? FailingEntities.of(here.system()).obstacle() : ofPartitions;
  }

  /** Returns the partition whose group has this name. */
  public Optional<JournalPartition> partition(String group) {
    return partitions.stream().filter(it -> it.name().equals(group)).findFirst();
  }

  /** Reserves the names that the journal would have with another number of partitions. */
  @Override
  public void requireUnreserved(String group) {
    if (settings.partitioning().otherCountIn(List.of(group)).isPresent()) {
      throw OperatorException.configuration(
          "the name '"
              + group
              + "' is reserved for the replicated journal (pekko-raft.journal.group). Choose"
              + " another name.");
    }
  }

  @Override
  public void start() {
    clients();
    if (awaited != null) {
      StoreChecks.start(here.system(), partitions);
    }
    var unused = JournalAdmin.serving(this);
  }

  public JournalClients clients() {
    JournalClients present = clients;
    return present == null ? startClients() : present;
  }

  /** Starts the partitions and the clients, unless they have started. */
  private synchronized JournalClients startClients() {
    JournalClients present = clients;
    if (present == null) {
      present = separateClients();
      Termination.release(here.system(), present::close);
      outlived.watch(present);
      readiness.watch(present, ClientScheduler.of(here.system()));
      clients = present;
    }
    return present;
  }

  public OutlivedEntities outlived() {
    return outlived;
  }

  /**
   * Returns new clients. They have their own boot ids, so the journal treats them as the clients of
   * another process. The caller has to close them.
   */
  public JournalClients separateClients() {
    List<GroupRoute> groups = partitions.stream().map(JournalPartition::group).toList();
    return new JournalClients(here.system(), settings.partitioning(), groups, settings.client());
  }

  /** Returns this process's members, in the order of their partitions. */
  public List<RaftMember> members() {
    return partitions.stream().flatMap(it -> it.member().stream()).toList();
  }

  /**
   * Completes when the journal is ready, as defined by {@link JournalReadiness}. It does not wait
   * for an import to release its lock on the journal.
   */
  public CompletionStage<Done> whenReady(Duration timeout) {
    ClientScheduler clock = ClientScheduler.of(here.system());
    long endNanos = clock.monotonicNanos() + RequestQueue.bounded(timeout).toNanos();
    CompletionStage<Done> found = CompletableFuture.completedFuture(Done.done());
    for (JournalPartition partition : partitions) {
      GroupRoute route = partition.group();
      if (awaited == null && !readiness.hasAnswered(partition)) {
        // Wait for the route first, because only its remote client can report why no leader is
        // found.
        found = found.thenCombine(route.whenReady(timeout), (others, own) -> own);
      }
    }
    CompletionStage<Done> ready =
        found.thenCompose(done ->
            Readiness.await(
                clock,
                Duration.ofNanos(Math.max(0, endNanos - clock.monotonicNanos())),
                this::checkReadiness));
    return PartitionCountCheck.explain(
        here.system(), settings.partitioning(), partitions.get(0), ready, timeout);
  }

  private CompletionStage<RaftHealth> checkReadiness() {
    return readiness
        .ofReplicas()
        .thenCompose(own ->
            own.ready()
                // Ignore an import's lock, because an interrupted import can resume only when
                // the journal is ready.
                ? readiness.ofPartitions(true)
                : CompletableFuture.completedFuture(own));
  }

  /**
   * Purges the partitions one at a time, because each purge needs disk space for the files that it
   * rewrites.
   */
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
