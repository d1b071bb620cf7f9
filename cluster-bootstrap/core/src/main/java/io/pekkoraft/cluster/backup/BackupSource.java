package io.pekkoraft.cluster.backup;

import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.cluster.member.LocalMember;
import io.pekkoraft.cluster.remote.RemoteAdmin;
import io.pekkoraft.cluster.remote.RemoteAnswer;
import io.pekkoraft.cluster.remote.RemoteAnswer.Replica;
import io.pekkoraft.cluster.remote.RemoteQuestion;
import io.pekkoraft.host.HostedMember;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.persistence.snapshot.OutgoingBackup;
import io.pekkoraft.time.Deadlines;
import io.pekkoraft.transport.AddressBook;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the backups of this process's members to a local or remote {@link BackupDriver}. A driver
 * can pause a group's writes and keep backups open during its {@link BackupRun}, but it may crash
 * at any time. So paused writes resume after a timeout, and a run's backups are closed when the
 * driver stops sending requests.
 */
public final class BackupSource implements RemoteAdmin.Source {
  /** The longest time for which one request can pause a group's writes. */
  static final Duration LONGEST_HOLD = Duration.ofSeconds(1);

  /** The time within which this source answers each request of a driver. */
  static final Duration ANSWERS_WITHIN = Duration.ofSeconds(2);

  /** The minimum time for which a run's backups stay open after the driver's last request. */
  static final Duration PATIENCE = Duration.ofSeconds(30);

  private static final Logger LOG = LoggerFactory.getLogger(BackupSource.class);
  private static final Duration LONGEST_SNAPSHOT = Duration.ofHours(1);
  private static final Bytes NOTHING = new Bytes(new byte[0]);

  /** Access to the groups of this process. Called on any thread. */
  public interface Groups {
    Map<String, LocalMember> members();

    /** Returns the names of the groups in the data directory. */
    List<String> stored();

    /**
     * Whether the group was deleted in this process. Blocks.
     *
     * @param within the maximum age of the deletion; zero for no limit
     */
    boolean wasDeleted(String group, Duration within);

    List<String> partitions();

    /** Returns the reason why the member cannot be backed up now, or an empty string if it can. */
    CompletionStage<String> obstacle(String group);
  }

  private record Export(
      int attempt, CompletableFuture<Long> begun, CompletableFuture<OutgoingBackup> backup) {}

  private static final class Session {
    final Map<String, Export> exports = new TreeMap<>();
    boolean wasHeard = true;
  }

  private final ActorSystem<?> system;
  private final NodeId node;
  private final AddressBook book;
  private final Groups groups;
  private final Executor mayBlock;
  private final Map<Long, Session> sessions = new HashMap<>();

  public BackupSource(ActorSystem<?> system, NodeId node, AddressBook book, Groups groups) {
    this.system = system;
    this.node = node;
    this.book = book;
    this.groups = groups;
    this.mayBlock = BackupDriver.mayBlock(system);
  }

  @Override
  public CompletionStage<RemoteAnswer.Inventory> inventory() {
    Map<String, LocalMember> members = new TreeMap<>(groups.members());
    Set<String> idle = new ConcurrentSkipListSet<>(groups.stored());
    Map<String, Replica> replicas = new ConcurrentSkipListMap<>();
    List<CompletableFuture<?>> asked = new ArrayList<>();
    members.forEach((name, member) -> {
      if (member.hasLog()) {
        idle.add(name);
      }
      if (member.run() != null && !member.isStopped()) {
        CompletionStage<String> obstacle = groups.obstacle(name).exceptionally(unknown -> "");
        asked.add(
            member
                .status()
                .thenAcceptBoth(obstacle, (status, why) -> replicas.put(name, replica(status, why)))
                .toCompletableFuture());
      }
    });
    return CompletableFuture.allOf(asked.toArray(CompletableFuture<?>[]::new))
        .thenApply(all -> {
          replicas.values().removeIf(replica -> replica.group().incarnation() == 0);
          idle.removeAll(replicas.keySet());
          return new RemoteAnswer.Inventory(
              node,
              groups.partitions(),
              List.copyOf(book.addresses().values()),
              List.copyOf(replicas.values()),
              List.copyOf(idle));
        });
  }

  private static Replica replica(RaftStatus status, String obstacle) {
    boolean hasState =
        status.appliedIndex() > 0
            && !status.removed()
            && status.stopped() == null
            && !status.has(RaftStatus.Condition.CONTRADICTED)
            && status.role() != RaftStatus.Role.FAILED
            && !status.configuration().isWitness(status.node());
    boolean leads = status.role() == RaftStatus.Role.LEADER;
    return new Replica(
        status.group(), status.term(), status.appliedIndex(), leads, hasState, obstacle);
  }

  @Override
  public CompletionStage<RemoteAnswer.Backup> answer(RemoteQuestion.Backup question) {
    CompletionStage<RemoteAnswer.Backup> answer;
    try {
      answer = take(question);
    } catch (IOException refused) {
      answer = CompletableFuture.failedFuture(refused);
    }
    return answer.exceptionally(
        failure -> new RemoteAnswer.Backup(0, NOTHING, Steps.text(failure)));
  }

  private synchronized CompletionStage<RemoteAnswer.Backup> take(RemoteQuestion.Backup asked)
      throws IOException {
    Session session = sessions.get(asked.run());
    if (session != null) {
      session.wasHeard = true;
    }
    long hold = asked.run() + asked.attempt();
    CompletionStage<Long> index = CompletableFuture.completedFuture(0L);
    switch (asked.step()) {
      case HOLD -> index = member(asked).holdWrites(hold, LONGEST_HOLD);
      case BEGIN -> index = whenBegun(asked);
      case CONFIRM -> index = confirm(member(asked), asked.group(), hold);
      case RELEASE -> member(asked).releaseWrites(hold);
      case READ -> {
        return read(export(session, asked), asked);
      }
      case CLOSE -> {
        close(export(session, asked));
        Objects.requireNonNull(session).exports.remove(asked.group());
      }
      case DELETED -> {
        Duration within = Duration.ofSeconds(asked.position());
        index = Steps.blocking(mayBlock, () -> groups.wasDeleted(asked.group(), within) ? 1L : 0L);
      }
      case FETCHED ->
          index =
              Steps.blocking(
                  mayBlock,
                  () -> {
                    FetchedBackups.of(system).fetched(Instant.ofEpochSecond(asked.position()));
                    return 0L;
                  });
      case KEEP -> {}
      case END -> end(asked.run());
    }
    return index.thenApply(value -> new RemoteAnswer.Backup(value, NOTHING, ""));
  }

  private HostedMember member(RemoteQuestion.Backup asked) throws IOException {
    LocalMember member = groups.members().get(asked.group());
    HostedMember run = member == null ? null : member.run();
    if (run == null) {
      throw new IOException("its member does not run");
    }
    return run;
  }

  private CompletionStage<Long> confirm(HostedMember member, String group, long hold) {
    return member
        .currentIndex(LONGEST_HOLD)
        .whenComplete((index, failure) -> member.releaseWrites(hold))
        .thenCompose(index ->
            groups
                .obstacle(group)
                .thenCompose(why ->
                    why.isEmpty() ? CompletableFuture.completedFuture(index) : Steps.failed(why)));
  }

  /**
   * Begins a backup and returns the index of the last entry in it, or 0 if the member is busy and
   * the driver has to wait. The request names an entry that the backup must include. The stage
   * fails on a follower that lacks this entry, because the follower may never receive it.
   */
  private CompletionStage<Long> whenBegun(RemoteQuestion.Backup asked) throws IOException {
    HostedMember member = member(asked);
    return orZero(begin(asked).begun())
        .thenCompose(index ->
            index != 0
                ? CompletableFuture.completedFuture(index)
                : member.status().thenCompose(status -> unlessBehind(status, asked.position())));
  }

  private static CompletionStage<Long> unlessBehind(RaftStatus status, long index) {
    return status.role() == RaftStatus.Role.LEADER || status.appliedIndex() >= index
        ? CompletableFuture.completedFuture(0L)
        : Steps.failed("its member is behind the leader");
  }

  private Export begin(RemoteQuestion.Backup asked) throws IOException {
    HostedMember member = member(asked);
    if (!sessions.containsKey(asked.run())) {
      sessions.put(asked.run(), new Session());
      endIfSilent(asked.run());
    }
    Session session = Objects.requireNonNull(sessions.get(asked.run()));
    Export before = session.exports.get(asked.group());
    if (before != null && before.attempt() >= asked.attempt()) {
      return export(session, asked);
    }
    if (before != null) {
      close(before);
    }
    CompletableFuture<Long> begun = new CompletableFuture<>();
    CompletableFuture<OutgoingBackup> backup =
        member
            .backupThrough(asked.position(), begun::complete, LONGEST_SNAPSHOT)
            .thenApply(OutgoingBackup::new)
            .whenComplete((opened, failure) -> {
              if (failure != null) {
                begun.completeExceptionally(failure);
              }
            })
            .toCompletableFuture();
    Export export = new Export(asked.attempt(), begun, backup);
    session.exports.put(asked.group(), export);
    return export;
  }

  private static Export export(@Nullable Session session, RemoteQuestion.Backup asked)
      throws IOException {
    Export export = session == null ? null : session.exports.get(asked.group());
    if (export == null || export.attempt() != asked.attempt()) {
      throw new IOException("the backup is gone, perhaps because the process was restarted");
    }
    return export;
  }

  private CompletionStage<Long> orZero(CompletableFuture<Long> index) {
    return Deadlines.complete(system, index.copy(), ANSWERS_WITHIN, () -> 0L);
  }

  private CompletionStage<RemoteAnswer.Backup> read(Export export, RemoteQuestion.Backup asked) {
    return orZero(export.backup().thenApply(opened -> 1L))
        .thenCompose(isWritten ->
            isWritten == 0
                ? CompletableFuture.completedFuture(new RemoteAnswer.Backup(0, NOTHING, ""))
                : export
                    .backup()
                    .thenCompose(backup ->
                        Steps.blocking(
                            mayBlock, () -> backup.read(asked.position(), asked.length())))
                    .thenApply(part -> new RemoteAnswer.Backup(1, new Bytes(part), "")));
  }

  private synchronized void endIfSilent(long run) {
    Session session = sessions.get(run);
    if (session != null && session.wasHeard) {
      session.wasHeard = false;
      var unused = Steps.pause(system, PATIENCE).thenRunAsync(() -> endIfSilent(run), mayBlock);
    } else {
      end(run);
    }
  }

  private void end(long run) {
    Session session = sessions.remove(run);
    if (session != null) {
      session.exports.values().forEach(this::close);
    }
  }

  private void close(Export export) {
    var unused =
        export
            .backup()
            .thenAcceptAsync(
                backup -> {
                  try {
                    backup.close();
                  } catch (IOException failed) {
                    LOG.debug("a backup could not be closed: {}", failed.toString());
                  }
                },
                mayBlock);
  }
}
