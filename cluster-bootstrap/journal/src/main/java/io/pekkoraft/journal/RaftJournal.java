package io.pekkoraft.journal;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.callback.Completions;
import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.journal.group.JournalGroup;
import io.pekkoraft.journal.group.JournalPartition;
import io.pekkoraft.journal.placement.PlacementTable;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.time.RequestTimeout;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.annotation.DoNotInherit;

/**
 * The Pekko extension of the replicated journal, which stores the events, snapshots and durable
 * states of persistent entities in a Raft group. The journal starts with an actor system whose
 * configuration includes {@code pekko-raft-journal.conf}. Entities do not need this class: it is
 * for waiting until the journal works, and for operating it. It is thread-safe.
 *
 * <pre>{@code
 * RaftJournal.get(system).whenReady(Duration.ofMinutes(2)).thenRun(() -> startHttpServer(system));
 * }</pre>
 */
@StableApi
@DoNotInherit
public final class RaftJournal implements Extension {
  /** The plug-in id of the journal, for {@code journalPluginId}. */
  public static final String JOURNAL_PLUGIN_ID = "pekko-raft.journal.events";

  /** The plug-in id of the snapshot store, for {@code snapshotPluginId}. */
  public static final String SNAPSHOT_PLUGIN_ID = "pekko-raft.journal.snapshots";

  /** The plug-in id of the durable-state store, for {@code durableStateStorePluginId}. */
  public static final String STATE_PLUGIN_ID = "pekko-raft.journal.state";

  /** The id of the extension. */
  public static final class Id extends ExtensionId<RaftJournal> {
    private static final Id INSTANCE = new Id();

    private Id() {}

    /** Returns the id. Pekko calls this method when it loads extensions by name. */
    public static Id getInstance() {
      return INSTANCE;
    }

    @Override
    public RaftJournal createExtension(ActorSystem<?> system) {
      return new RaftJournal(system);
    }
  }

  private final ActorSystem<?> system;
  private final JournalGroup group;

  private RaftJournal(ActorSystem<?> system) {
    this.system = system;
    this.group = JournalGroup.of(system);
  }

  /**
   * Returns the extension of an actor system.
   *
   * @throws OperatorException if the journal is not enabled, if a setting is wrong, or if a
   *     dependency is missing; the message says what to do
   */
  public static RaftJournal get(ActorSystem<?> system) {
    return Id.INSTANCE.apply(system);
  }

  /** Calls {@link #whenReady(Duration)} with {@code pekko-raft.request-timeout}. */
  public CompletionStage<Done> whenReady() {
    return whenReady(RequestTimeout.of(system));
  }

  /**
   * Waits until entities in this process can recover and persist. Entities may be started earlier,
   * but they fail if they have to wait for longer than {@code pekko-raft.request-timeout}.
   *
   * <p>Like the journal's health check, this method waits until this node's own members of the
   * journal are ready, although entities can use the members on other nodes in the meantime. Unlike
   * the health check, it does not wait for an unfinished import.
   *
   * @return a stage that fails with the reason if the journal is not ready in time
   */
  public CompletionStage<Done> whenReady(Duration timeout) {
    return group.whenReady(Objects.requireNonNull(timeout, "timeout"));
  }

  /**
   * Returns this process's member of the journal's group. Use it to read the status, make a backup
   * or transfer the leadership. Do not propose commands to it, and do not stop it. The result is
   * empty in a process that is not listed in {@code pekko-raft.node.members}.
   *
   * @throws IllegalStateException if the journal has several partitions; use {@link #members}
   */
  public Optional<RaftMember> member() {
    if (group.partitions().size() > 1) {
      throw new IllegalStateException("the journal has several partitions, so call members()");
    }
    return members().stream().findFirst();
  }

  /**
   * Returns this process's members of the journal's partitions, in the order of their slices. Do
   * not propose commands to them, and do not stop them.
   */
  public List<RaftMember> members() {
    return group.members();
  }

  /**
   * Returns where the partitions are stored, and the progress of the replica that is being moved,
   * if any. It works in any process, even in one without a member.
   *
   * @return a stage that fails with a {@link TimeoutException} if no majority of the storage nodes
   *     answers in time
   * @throws IllegalStateException unless {@code pekko-raft.journal.replicas} is a number
   */
  public CompletionStage<JournalPlacement> placement(Duration timeout) {
    return changePlacement(UnaryOperator.identity(), timeout);
  }

  /**
   * Begins to move all replicas away from a storage node, which may be down. Wait until the {@link
   * #placement} is {@linkplain JournalPlacement#isSettled settled}, and then remove the node with
   * {@code PekkoRaft.removeMember}. The call can safely be repeated.
   *
   * @param node the {@code pekko-raft.node.id} of the storage node
   * @return a stage that completes when the retirement is stored. It can time out as in {@link
   *     #placement}. It fails with an {@link IllegalArgumentException} if there is no such storage
   *     node, and with an {@link IllegalStateException} if too few nodes would remain for the
   *     configured number of replicas
   * @throws IllegalStateException unless {@code pekko-raft.journal.replicas} is a number
   */
  public CompletionStage<JournalPlacement> retire(String node, Duration timeout) {
    NodeId id = NodeId.of(node);
    return changePlacement(table -> table.withRetired(id, true), timeout);
  }

  /** Undoes {@link #retire}, so that the node gets its share of the replicas again. */
  public CompletionStage<JournalPlacement> reinstate(String node, Duration timeout) {
    NodeId id = NodeId.of(node);
    return changePlacement(table -> table.withRetired(id, false), timeout);
  }

  private CompletionStage<JournalPlacement> changePlacement(
      UnaryOperator<PlacementTable> change, Duration timeout) {
    List<String> partitions = group.partitions().stream().map(JournalPartition::name).toList();
    return group
        .placementTable()
        .update(change, Objects.requireNonNull(timeout, "timeout"))
        .thenApply(table -> new JournalPlacement(table, partitions));
  }

  /**
   * Rewrites this member's store without the events, snapshots and states that were deleted before
   * this call. It also removes the files that the member has kept from earlier backups and from
   * transfers of its store to other members. Call it in every process that has a member. In a
   * process that stores nothing, the call has no effect. Copies of the deleted data remain in
   * existing backups, and in the write-ahead log until its segments are reused.
   *
   * @return a stage that completes when the member's files no longer contain the deleted data. It
   *     waits for any backup or transfer that still uses older files. It fails with a {@link
   *     TimeoutException} after {@code timeout}, but a running rewrite continues. Partitions are
   *     purged one after the other, and each call begins again with the first partition, so allow
   *     enough time for all of them
   */
  public CompletionStage<Done> purge(Duration timeout) {
    return Completions.of(system).handOver(group.purge(Objects.requireNonNull(timeout, "timeout")));
  }
}
