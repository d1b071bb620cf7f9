package io.pekkoraft.journal.operator;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.callback.Completions;
import io.pekkoraft.cluster.address.ClusterAddresses;
import io.pekkoraft.cluster.backup.BackupSet;
import io.pekkoraft.cluster.backup.BackupSets;
import io.pekkoraft.cluster.backup.FetchedBackups;
import io.pekkoraft.cluster.directory.DiskSpace;
import io.pekkoraft.cluster.member.LocalMember;
import io.pekkoraft.journal.group.JournalGroup;
import io.pekkoraft.journal.group.JournalPartition;
import io.pekkoraft.log.Member;
import io.pekkoraft.time.Deadlines;
import io.pekkoraft.transport.Transport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;

/** Describes this node for a {@link NodeSurvey}. Thread-safe. */
final class LocalReport {
  private static final Duration BACKUPS_WITHIN = Duration.ofSeconds(1);

  private final JournalGroup journal;
  private final ActorSystem<?> system;

  /**
   * The search for the latest backup. All requests share it, so that a hanging network mount blocks
   * only one thread.
   */
  private CompletableFuture<Optional<Instant>> backupSearch = completedFuture(Optional.empty());

  LocalReport(JournalGroup journal) {
    this.journal = journal;
    this.system = journal.here().system();
  }

  CompletionStage<FieldTree> report() {
    CompletionStage<Stream<RaftStatus>> statuses = completedFuture(Stream.empty());
    for (String group : journal.usedGroups()) {
      LocalMember member = journal.localGroups().byName().get(group);
      if (member != null) {
        statuses =
            statuses.thenCombine(
                member.status(), (others, own) -> Stream.concat(others, Stream.of(own)));
      }
    }
    return statuses
        .thenApplyAsync(this::describe, Completions.of(system).executor())
        .thenCombine(lastBackup(), (report, time) -> report.with("lastBackup", time));
  }

  private FieldTree describe(Stream<RaftStatus> statuses) {
    FieldTree report =
        FieldTree.EMPTY
            .with("address", system.address())
            .with("journal", identityOf(journal))
            .with("peers", peers())
            .with("cluster", ClusterAddresses.all(system))
            .with("replicas", statuses.map(this::replica).toList())
            .with("projections", ProjectionList.runningIn(system));
    DiskSpace disk = journal.localGroups().diskSpace();
    if (disk == null) {
      return report;
    }
    DiskSpace.Reading space = disk.recent();
    return report
        .with("id", Objects.requireNonNull(journal.here().configuration().id()).value())
        .with("freeBytes", space.freeBytes())
        .with("roomBytes", Math.max(0, space.freeBytes() - space.neededBytes()));
  }

  /**
   * Returns a name that identifies the journal. Reports carry it, because a survey may also reach a
   * process of another application.
   */
  static String identityOf(JournalGroup journal) {
    return journal.here().configuration().cluster() + "|" + journal.partitions().get(0).name();
  }

  private FieldTree replica(RaftStatus status) {
    String group = status.group().group();
    List<Member> members = status.configuration().members();
    return FieldTree.EMPTY
        .with("group", group)
        .with("term", status.term())
        .with("leads", status.role() == RaftStatus.Role.LEADER)
        .with("members", members.stream().map(member -> member.id().value()).toList())
        .with(
            "witnesses",
            members.stream().filter(Member::witness).map(member -> member.id().value()).toList())
        .with("bytes", journal.partition(group).map(JournalPartition::storeBytes).orElse(0L));
  }

  /**
   * Returns the addresses of all known nodes. Client-only nodes are not in the address book, so the
   * transport's connections and the nodes of Pekko Cluster are added.
   */
  private Set<String> peers() {
    Set<String> peers = new TreeSet<>(journal.here().book().addresses().values());
    peers.addAll(Transport.of(system).connected());
    peers.addAll(ClusterAddresses.all(system));
    return peers;
  }

  private synchronized CompletionStage<Optional<Instant>> lastBackup() {
    if (backupSearch.isDone()) {
      backupSearch =
          CompletableFuture.supplyAsync(this::findLastBackup, Completions.of(system).executor());
    }
    return Deadlines.complete(system, backupSearch.copy(), BACKUPS_WITHIN, Optional::empty)
        .thenApply(found ->
            Stream.concat(found.stream(), FetchedBackups.of(system).last().stream())
                .max(Comparator.naturalOrder()));
  }

  private Optional<Instant> findLastBackup() {
    String directory = system.settings().config().getString("pekko-raft.backup.directory");
    List<String> partitions = journal.settings().partitioning().groups();
    try {
      return directory.isBlank()
          ? Optional.empty()
          : BackupSets.in(Path.of(directory)).finished().stream()
              .filter(set -> set.isComplete() && set.groups().keySet().containsAll(partitions))
              .map(BackupSet::time)
              .findFirst();
    } catch (IOException | UncheckedIOException notMountedHere) {
      return Optional.empty();
    }
  }
}
