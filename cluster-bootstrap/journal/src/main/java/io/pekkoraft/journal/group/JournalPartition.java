package io.pekkoraft.journal.group;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.client.ClientScheduler;
import io.pekkoraft.client.EpochRoute;
import io.pekkoraft.client.GroupRoute;
import io.pekkoraft.client.WeakReads;
import io.pekkoraft.cluster.AwaitedGroups;
import io.pekkoraft.cluster.LocalGroups;
import io.pekkoraft.cluster.RaftGroupSetup;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.cluster.ServiceContext;
import io.pekkoraft.cluster.SystemGroup;
import io.pekkoraft.cluster.directory.DataDirectory;
import io.pekkoraft.cluster.directory.DiskSpace;
import io.pekkoraft.cluster.directory.PartitionNames;
import io.pekkoraft.cluster.member.LocalMember;
import io.pekkoraft.cluster.member.ProcessContext;
import io.pekkoraft.journal.client.BatchingJournalClient;
import io.pekkoraft.journal.client.ConditionWait;
import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.machine.JournalMachine;
import io.pekkoraft.journal.placement.LocalReplica;
import io.pekkoraft.journal.protocol.JournalPage;
import io.pekkoraft.journal.protocol.MigrationLock;
import io.pekkoraft.journal.protocol.PageQuery;
import io.pekkoraft.journal.store.DamagedFiles;
import io.pekkoraft.journal.store.MemoryStore;
import io.pekkoraft.journal.store.OrderedStore;
import io.pekkoraft.journal.store.ReadWatch;
import io.pekkoraft.journal.store.RocksStore;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.machine.GroupPolicy;
import io.pekkoraft.node.NodeObservers;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.StorageProvider;
import io.pekkoraft.time.Deadlines;
import io.pekkoraft.time.Termination;
import io.pekkoraft.time.TimeAndChance;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.IntSupplier;
import java.util.function.UnaryOperator;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;

/**
 * One partition of the replicated journal: the local member, its store, and the route to the group.
 * Requests go to the local member while it can serve them. A witness, or a process without a
 * member, uses remote members. With placement, the local member is started and deleted as replicas
 * move.
 */
public final class JournalPartition implements SystemGroup, LocalReplica {
  /**
   * How long one step of a purge waits for the store to commit, and for the end of a backup that
   * still reads the old files.
   */
  private static final Duration LONGEST_PURGE_PAUSE = Duration.ofHours(1);

  /** An epoch that no group has. Requests wait while the route expects it. */
  private static final long NO_GROUP = -1;

  /** The copy of the partition in this process. A witness never opens its store. */
  private record Hosted(LocalMember member, MemberStore store) {}

  private final ServiceContext context;
  private final ProcessContext here;
  private final LocalGroups groups;
  private final JournalConfiguration settings;
  private final String name;
  private final String earlierBackup;
  private final IntSupplier allowedVersion;

  /** Null in a process without a member. */
  private final @Nullable AwaitedGroups awaited;

  private volatile @Nullable GroupRoute route;
  private volatile @Nullable VoterReporter reporter;
  private volatile @Nullable Hosted hosted;

  /**
   * @param earlierBackup see {@link EarlierJournal#backup}
   * @param allowedVersion see {@link JournalMachine#allowedVersion}
   */
  JournalPartition(
      ServiceContext context,
      JournalConfiguration settings,
      String name,
      String earlierBackup,
      IntSupplier allowedVersion) {
    this.allowedVersion = allowedVersion;
    this.earlierBackup = earlierBackup;
    this.context = context;
    this.here = context.here();
    this.groups = context.groups();
    this.settings = settings;
    this.name = name;
    this.awaited = context.awaited();
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public String description() {
    return "the group of the replicated journal (pekko-raft.journal.group)";
  }

  /** Remote clients are allowed, because entities also run in processes without a member. */
  @Override
  public boolean isWithheld() {
    return false;
  }

  /**
   * The local member starts even if this process runs no entity, because the group needs it for a
   * majority.
   */
  @Override
  public boolean startsAtOnce() {
    return true;
  }

  @Override
  public void start() {
    group();
  }

  @Override
  public boolean isPartition() {
    return true;
  }

  @Override
  public CompletionStage<String> obstacleToBackup() {
    LocalMember member = hosted();
    if (member == null) {
      return CompletableFuture.completedFuture("");
    }
    return member
        .read(new PageQuery.LockState().encode(), ReadConsistency.local(), Duration.ofSeconds(1))
        .thenApply(read -> {
          if (!(read instanceof ReadOutcome.Answered lock)) {
            throw new IllegalStateException("the journal's lock cannot be read: " + read);
          }
          var page = JournalPage.decode(lock.answer(), MigrationLock::read, 0, 0);
          return page.items().get(0).mode() == MigrationLock.Mode.IMPORT
              ? "the journal is being imported, and is backed up when the import is complete"
              : "";
        });
  }

  /**
   * Does nothing. Entities must still be able to write, because Cluster Sharding moves them to
   * other nodes only later in the shutdown.
   */
  @Override
  public CompletionStage<Done> leave(Duration timeout) {
    return CompletableFuture.completedFuture(Done.done());
  }

  /** Returns the route for the journal's clients. Every call returns the same object. */
  GroupRoute group() {
    GroupRoute present = route;
    return present == null ? startOnce() : present;
  }

  /** Empty unless this process stores the journal in real files. */
  public Optional<Path> storeDirectory() {
    return Optional.ofNullable(groups.data())
        .filter(data -> settings.usesRocksDb() && !data.owner().witness())
        .map(data -> data.store(name()));
  }

  /** Returns the disk space of this process's store. Blocks. */
  public long storeBytes() {
    return storeDirectory().map(JournalMeters::size).orElse(0.0).longValue();
  }

  /** Proposes a no-op command through the local member. Returns its log index, or 0 on failure. */
  public CompletionStage<Long> proposeNoOp(Duration timeout) {
    LocalMember member = hosted();
    return member == null
        ? CompletableFuture.completedFuture(0L)
        : member
            .propose(StoreCommits.emptyBatch(), timeout)
            .thenApply(
                outcome -> outcome instanceof Outcome.Committed committed ? committed.index() : 0L);
  }

  /** Returns a view of this partition that asks remote members for its health and status. */
  RemotePartition remoteView() {
    String placementGroup =
        isPlaced() && groups.data() == null
            ? PartitionNames.placementGroupOf(settings.partitioning().journal())
            : null;
    return new RemotePartition(here, name(), group(), placementGroup);
  }

  /** Empty in a process without a member. */
  public Optional<RaftMember> member() {
    return Optional.ofNullable(hosted());
  }

  boolean isWitness() {
    DataDirectory data = groups.data();
    return data != null && data.owner().witness();
  }

  /** Removes all data that was deleted before this call from the local store and snapshots. */
  public CompletionStage<Done> purge(Duration timeout) {
    Hosted present = hosted;
    if (present == null || isWitness()) {
      return CompletableFuture.completedFuture(Done.done());
    }
    LocalMember member = present.member();
    MemberStore store = present.store();
    // This client bypasses the route, because only the local member may answer.
    JournalClient ofMember =
        new BatchingJournalClient(here.system(), EpochRoute.to(member), settings.client());
    TimeAndChance time = TimeAndChance.of(here.system());
    long beganNanos = time.monotonicNanos();
    byte[] emptyBatch = StoreCommits.emptyBatch();
    // The store's old files use disk space for as long as one of its commits (checkpoints on disk)
    // or a snapshot has hard links to them.
    OrderedStore.Committer committer =
        () -> member.removeSnapshotFiles(emptyBatch, LONGEST_PURGE_PAUSE);
    CompletableFuture<Done> purged =
        ConditionWait.forRemovals(
                here.system(), ofMember, timeout) // also waits for a lagging member
            .whenComplete((page, failure) -> ofMember.close())
            .thenCompose(areRemoved ->
                areRemoved
                    ? member.removeSnapshotFiles(emptyBatch, timeout)
                    : CompletableFuture.failedFuture(
                        new TimeoutException("deleted events are still being removed")))
            .thenCompose(committed -> store.purge(committer))
            .thenApply(nothing -> Done.done())
            .toCompletableFuture();
    return Deadlines.fail(here.system(), purged, timeout, "the purge has not finished yet")
        .thenCompose(rewritten ->
            member.removeSnapshotFiles(
                emptyBatch, timeout.minusNanos(time.monotonicNanos() - beganNanos)));
  }

  /**
   * Reads all files of the local store to find damage, which the member then reports and repairs.
   */
  CompletionStage<?> verifyStore() {
    Hosted present = hosted;
    if (present == null) {
      return CompletableFuture.completedFuture(Done.done());
    }
    // A member notices that its store is damaged only after a request. The member may be idle, so
    // send it a query after the verification.
    byte[] query = new PageQuery.LastStamp().encode();
    return present
        .store()
        .verify()
        .thenCompose(
            done -> present.member().read(query, ReadConsistency.local(), RemotePartition.TIMEOUT));
  }

  private synchronized GroupRoute startOnce() {
    GroupRoute present = route;
    if (present == null) {
      present =
          new GroupRoute(
              name,
              here.list().ids().size() == 1,
              new PageQuery.LastStamp().encode(),
              // Read at the leader, because a lagging member would delay each page of a replay.
              epochs -> context.findMembers(name, WeakReads.AT_LEADER, epochs),
              ClientScheduler.of(here.system()));
      DataDirectory data = groups.data();
      if (data == null || isPlaced()) {
        present.use(null);
      }
      if (data != null) {
        LocalMember member = startMember(data);
        if (member != null && mayBeSecondGroup(member, data)) {
          present.expect(NO_GROUP);
        }
        present.use(member);
      }
      route = present;
    }
    return present;
  }

  /**
   * Whether the member may have been formed for a placement table that this node has given up
   * since. Only the present table can tell.
   */
  private boolean mayBeSecondGroup(LocalMember member, DataDirectory data) {
    String table = PartitionNames.placementGroupOf(settings.partitioning().journal());
    return isPlaced() && member.isAlone() && data.isLater(table);
  }

  /** Returns the member that serves this process's requests, or null if there is none. */
  private @Nullable LocalMember startMember(DataDirectory data) {
    // These callbacks run in reverse order, so the store is closed before the directory is
    // unlocked.
    Termination.release(here.system(), this::closeStore);
    NodeObservers.startsEarly(here.system(), name());
    if (isPlaced()) {
      startPeriodicTasks();
      boolean isHeld = Objects.requireNonNull(awaited).held().contains(name);
      // The placement is not known yet, so start a member only if its data is already here.
      return isHeld ? host(RaftGroupSetup::joiningAsLearner) : null;
    }
    LocalMember member = host(UnaryOperator.identity());
    if (data.owner().witness()) {
      return null;
    }
    startPeriodicTasks();
    return member;
  }

  private void startPeriodicTasks() {
    DiskSpace disk = Objects.requireNonNull(groups.diskSpace());
    new StoreCommits(here, disk, this::hosted).start(settings.commitEvery());
    VoterReporter started = new VoterReporter(here, disk, this::hosted);
    reporter = started;
    started.start();
  }

  private void stored(int bytes) {
    VoterReporter present = reporter;
    if (present != null) {
      present.stored(bytes);
    }
  }

  private synchronized LocalMember host(UnaryOperator<RaftGroupSetup> options) {
    LocalMember before = hosted();
    if (before != null && !before.isReleased()) {
      throw new IllegalStateException("the member of '" + name + "' has not stopped yet");
    }
    closeStore();
    DataDirectory data = Objects.requireNonNull(groups.data());
    MemberStore store =
        new MemberStore(
            reads -> open(data.store(name()), reads),
            () -> setAside(data.store(name())),
            this::stored);
    data.beforeReplacing(name(), store::release);
    GroupPolicy policy = isPlaced() ? GroupPolicy.PLACED_PARTITION : GroupPolicy.PARTITION;
    JournalMachine machine =
        new JournalMachine(store, settings.partitioning().count(), policy, allowedVersion);
    LocalMember member;
    try {
      member = groups.start(options.apply(RaftGroupSetup.of(name(), machine)), earlierBackup);
    } catch (RuntimeException failed) {
      store.close(); // a termination can fail the start after the member has opened the store
      throw failed;
    }
    member.setProblemSource(ProjectionWatch.of(here.system())::remark);
    hosted = new Hosted(member, store);
    return member;
  }

  private synchronized void closeStore() {
    Hosted present = hosted;
    if (present != null) {
      present.store().close();
    }
  }

  /** With placement, {@link PlacementGroup} reports the health of the local member instead. */
  @Override
  public boolean decidesReadiness() {
    return !isPlaced();
  }

  private boolean isPlaced() {
    return settings.placement() != null;
  }

  @Override
  public @Nullable LocalMember hosted() {
    Hosted present = hosted;
    return present == null ? null : present.member();
  }

  @Override
  public void form() {
    host(setup -> setup.formedOn(here.list().ids().stream().map(NodeId::value).toList()));
  }

  @Override
  public void join() {
    host(RaftGroupSetup::joiningAsLearner);
  }

  @Override
  public void useOwnMember(boolean uses) {
    group().use(uses ? hosted() : null);
  }

  @Override
  public void expectEpoch(long epoch) {
    group().expect(epoch);
  }

  @Override
  public void forgetEpoch() {
    group().expect(NO_GROUP);
  }

  @Override
  public CompletionStage<Done> delete() {
    closeStore();
    return groups.delete(
        name,
        () -> {
          hosted = null;
          Objects.requireNonNull(awaited).forget(name);
        });
  }

  private OrderedStore open(Path directory, ReadWatch reads) throws IOException {
    if (settings.usesRocksDb()) {
      return RocksStore.open(directory, settings.store(), reads);
    }
    return MemoryStore.open(storage(directory));
  }

  private Storage storage(Path directory) throws IOException {
    ClassLoader loader = here.system().dynamicAccess().classLoader();
    return StorageProvider.named(settings.storageProvider(), loader).open(directory);
  }

  private void setAside(Path directory) throws IOException {
    if (settings.usesRocksDb()) {
      DamagedFiles.setAside(directory);
    } else {
      try (Storage files = storage(directory)) {
        DamagedFiles.setAside(files, files.list());
      }
    }
  }
}
