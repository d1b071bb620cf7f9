package io.pekkoraft.cluster;

import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.client.ClientScheduler;
import io.pekkoraft.client.WeakReads;
import io.pekkoraft.cluster.config.JournalConfiguration;
import io.pekkoraft.cluster.directory.DataDirectory;
import io.pekkoraft.cluster.member.LocalMember;
import io.pekkoraft.cluster.member.ProcessContext;
import io.pekkoraft.journal.client.BatchingJournalClient;
import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.client.MemberWithFallback;
import io.pekkoraft.journal.machine.JournalMachine;
import io.pekkoraft.journal.protocol.JournalBatch;
import io.pekkoraft.journal.store.DamagedFiles;
import io.pekkoraft.journal.store.MemoryStore;
import io.pekkoraft.journal.store.OrderedStore;
import io.pekkoraft.journal.store.RocksStore;
import io.pekkoraft.node.NodeObservers;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.StorageProvider;
import io.pekkoraft.time.Deadlines;
import io.pekkoraft.time.TimeAndChance;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * One group of the replicated journal, with this process's member, its store, and the way to the
 * group. A member's process uses its own member while that can serve. Any other process, and a
 * witness, asks the members of the others.
 */
@InternalApi
public final class JournalPartition implements SystemGroup {
  private static final Duration LONGEST_TIMER = Duration.ofDays(30);

  /**
   * @param group what the client sends its requests to
   * @param member null in a process without one
   * @param store null in a process without a member, and on a witness
   */
  private record Started(
      RaftClient group, @Nullable LocalMember member, @Nullable MemberStore store) {}

  private final ProcessContext here;
  private final LocalGroups groups;
  private final JournalConfiguration settings;
  private final String name;
  private volatile @Nullable Started started;

  JournalPartition(
      ProcessContext here, LocalGroups groups, JournalConfiguration settings, String name) {
    this.here = here;
    this.groups = groups;
    this.settings = settings;
    this.name = name;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public String description() {
    return "the group of the replicated journal (pekko-raft.journal.group)";
  }

  /** Entities in processes without a member write to it. */
  @Override
  public boolean isWithheld() {
    return false;
  }

  /** The other members need this one, whether or not this process ever runs an entity. */
  @Override
  public boolean startsAtOnce() {
    return true;
  }

  @Override
  public void start() {
    started();
  }

  /** Entities go on writing until the members stop, since Sharding hands them over later. */
  @Override
  public CompletionStage<Done> leave(Duration timeout) {
    return CompletableFuture.completedFuture(Done.done());
  }

  /** Returns what the journal's clients send their requests to. They keep it for good. */
  RaftClient group() {
    return started().group();
  }

  /** Empty unless this process stores the journal in real files. */
  public Optional<Path> storeDirectory() {
    return Optional.ofNullable(groups.data())
        .filter(data -> settings.usesRocksDb() && !data.owner().witness())
        .map(data -> data.store(name()));
  }

  /** Returns how a process without a member sees the group. */
  public DistantJournal fromOutside() {
    return new DistantJournal(here, name(), started().group());
  }

  /** Empty in a process without a member. */
  public Optional<RaftMember> member() {
    return Optional.ofNullable(started().member());
  }

  /** Completes when this process's member is ready or, without one, the leader is found. */
  CompletionStage<Done> whenReady(Duration timeout) {
    return started().group().whenReady(timeout);
  }

  /** Removes from this process's store and snapshots all that was deleted before this call. */
  CompletionStage<Done> purge(Duration timeout) {
    Started present = started();
    LocalMember member = present.member();
    MemberStore store = present.store();
    if (member == null || store == null) {
      return CompletableFuture.completedFuture(Done.done());
    }
    // No other member may answer in its place.
    JournalClient ofMember = new BatchingJournalClient(here.system(), member, settings.client());
    TimeAndChance time = TimeAndChance.of(here.system());
    long beganNanos = time.monotonicNanos();
    CompletableFuture<Done> purged =
        ofMember
            .persistenceIds(0, 0, 1, ReadConsistency.linearizable()) // the member catches up
            .whenComplete((page, failure) -> ofMember.close())
            .thenCompose(caughtUp -> member.snapshot(timeout))
            .thenCompose(committed -> store.purge())
            .thenApply(nothing -> Done.done())
            .toCompletableFuture();
    byte[] emptyBatch = new JournalBatch(1, 0, 0, 0, List.of()).encode();
    return Deadlines.fail(here.system(), purged, timeout, "the purge has not finished yet")
        .thenCompose(
            rewritten ->
                member.removeSnapshotFiles(
                    emptyBatch, timeout.minusNanos(time.monotonicNanos() - beganNanos)));
  }

  private Started started() {
    Started present = started;
    return present == null ? startOnce() : present;
  }

  private synchronized Started startOnce() {
    Started present = started;
    if (present == null) {
      DataDirectory data = groups.data();
      present = data == null ? connect(null) : host(data);
      started = present;
    }
    return present;
  }

  private Started connect(@Nullable LocalMember witness) {
    RaftClient remote = findMembers().withoutSession();
    return new Started(remote, witness, null);
  }

  private Started host(DataDirectory data) {
    MemberStore store =
        new MemberStore(() -> open(data.store(name())), () -> setAside(data.store(name())));
    data.beforeReplacing(name(), store::release);
    // These callbacks run in reverse order, so the store is closed before the directory is
    // unlocked.
    here.system().classicSystem().registerOnTermination(store::close);
    NodeObservers.startsEarly(here.system(), name());
    LocalMember member =
        groups.start(
            RaftGroupSetup.of(name(), new JournalMachine(store, settings.partitioning().count())));
    if (data.owner().witness()) {
      return connect(member);
    }
    commitRegularly(member);
    RaftClient group =
        new MemberWithFallback(member, this::findOthers, ClientScheduler.of(here.system()));
    return new Started(group, member, store);
  }

  /** A replay reads page after page, so one member that is behind would delay every long replay. */
  private DistantGroup findMembers() {
    return DistantGroup.find(here.system(), name(), WeakReads.AT_LEADER);
  }

  private MemberWithFallback.Remote findOthers() {
    DistantGroup others = findMembers();
    return new MemberWithFallback.Remote(others.withoutSession(), others::close);
  }

  private OrderedStore open(Path directory) throws IOException {
    if (settings.usesRocksDb()) {
      return RocksStore.open(directory, settings.store());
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

  /** A quiet journal seldom fills its log, and files with deleted data go only at a commit. */
  private void commitRegularly(LocalMember member) {
    Duration wanted = settings.commitEvery();
    Duration every = wanted.compareTo(LONGEST_TIMER) < 0 ? wanted : LONGEST_TIMER;
    ActorSystem<?> system = here.system();
    var unused =
        system
            .scheduler()
            .scheduleWithFixedDelay(
                every, every, () -> member.snapshot(every), system.executionContext());
  }
}
