package io.pekkoraft.message;

import io.pekkoraft.api.Explanation;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.TransferOutcome;
import io.pekkoraft.layout.SkippedEntry;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.persistence.RecoveredLog;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * Any message that a member's actor can receive: a message from a peer, a timeout, a reply from one
 * of the member's own helpers, or a client request.
 */
@InternalApi
public sealed interface NodeCommand extends DeadLetterSuppression {

  <R> R accept(Visitor<R> visitor);

  /** Has one method for each command, so a handler that omits a command does not compile. */
  interface Visitor<R> {
    R onEnvelope(Envelope envelope);

    R onTimeout(Timeout timeout);

    R onConnectionClosed(ConnectionClosed closed);

    R onContactChanged(ContactChanged changed);

    R onSaidElsewhere(SaidElsewhere said);

    R onRecovered(Recovered recovered);

    R onPersisted(Persisted persisted);

    R onStorageFailed(StorageFailed failed);

    R onProposals(Proposals proposals);

    R onApplied(Applied applied);

    R onStateMachineFailed(StateMachineFailed failed);

    R onSnapshotTaken(SnapshotTaken taken);

    R onSnapshotNotTaken(SnapshotNotTaken notTaken);

    R onSnapshotPartRead(SnapshotPartRead read);

    R onSnapshotPartStored(SnapshotPartStored stored);

    R onLogRead(LogRead read);

    R onTransferLeadership(TransferLeadership transfer);

    R onTakeSnapshot(TakeSnapshot take);

    R onHoldWrites(HoldWrites hold);

    R onGetStatus(GetStatus get);

    R onGetFitFollowers(GetFitFollowers get);

    R onExplain(Explain asked);
  }

  /** A message from a peer, with the header that names its sender and receiver. */
  record Envelope(Header header, PeerMessage message) implements NodeCommand, Carried {
    @Override
    public boolean isBulk() {
      return message.isBulk();
    }

    @Override
    public long carriedBytes() {
      return message.carriedBytes();
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onEnvelope(this);
    }
  }

  /**
   * The timers of a member. Each is a message that the member schedules for itself, and starting a
   * timer again replaces it.
   */
  enum Timeout implements NodeCommand {
    /** A follower has not heard from a leader in time, or a round of voting has timed out. */
    ELECTION,
    /** The leader has to send heartbeats and check that a majority still answers. */
    HEARTBEAT,
    /** A leadership transfer has timed out. */
    TRANSFER,
    /** The leader has to tell its followers of a recent commit. */
    COMMIT_NOTICE;

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onTimeout(this);
    }
  }

  /**
   * The connection to a peer's process was closed from the peer's side, as happens when that
   * process dies. This is only a hint: the peer may still be running.
   */
  record ConnectionClosed(NodeId peer) implements NodeCommand {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onConnectionClosed(this);
    }
  }

  /**
   * A peer's process has become reachable or unreachable. This message wakes a sleeping member, and
   * has no other effect.
   */
  record ContactChanged() implements NodeCommand {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onContactChanged(this);
    }
  }

  /**
   * Reports that a message was dropped because it names a member as its sender, but arrived from an
   * address other than that member's known address.
   *
   * @param header the header of that message
   * @param back sends an envelope to the process that sent the message
   */
  record SaidElsewhere(Header header, Consumer<Envelope> back) implements NodeCommand {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onSaidElsewhere(this);
    }
  }

  /**
   * Requests a leadership transfer (thesis 3.10). Only the leader carries it out, and it replies
   * when the transfer has ended.
   *
   * @param to the voter that should take over, or null to let the leader choose the most suitable
   *     one
   * @param deadlineNanos the time on the member's clock after which the caller no longer waits
   * @param replyTo called at most once, in the member's actor. It must not block
   */
  record TransferLeadership(
      @Nullable NodeId to, long deadlineNanos, Consumer<TransferOutcome> replyTo)
      implements NodeCommand {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onTransferLeadership(this);
    }
  }

  /** The member's log has been read from disk. */
  record Recovered(RecoveredLog log) implements NodeCommand {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onRecovered(this);
    }
  }

  /**
   * The batch of log writes whose number is {@code ticket} is durable, and so are all earlier
   * batches.
   */
  record Persisted(long ticket) implements NodeCommand {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onPersisted(this);
    }
  }

  /**
   * Storing the log or a snapshot has failed. Writes that were not confirmed may or may not be
   * stored.
   */
  record StorageFailed(Throwable cause) implements NodeCommand {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onStorageFailed(this);
    }
  }

  /**
   * Client requests: either a given list, or those that are queued when the member handles this
   * message.
   */
  final class Proposals implements NodeCommand {
    private final Supplier<List<ClientRequest>> source;
    private @Nullable List<ClientRequest> drawn;

    public Proposals(List<ClientRequest> requests) {
      this(() -> requests);
    }

    /**
     * Creates a message whose requests are fetched when they are first needed.
     *
     * @param source called once, in the member's actor
     */
    public Proposals(Supplier<List<ClientRequest>> source) {
      this.source = source;
    }

    public List<ClientRequest> requests() {
      if (drawn == null) {
        drawn = source.get();
      }
      return drawn;
    }

    /** Returns false until {@link #requests} has fetched the requests. */
    public boolean isDrawn() {
      return drawn != null;
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onProposals(this);
    }

    /** Returns a description, which includes the number of requests once they have been fetched. */
    @Override
    public String toString() {
      return "Proposals[" + (drawn == null ? "not drawn yet" : drawn.size()) + "]";
    }
  }

  /**
   * Begins or ends a <i>hold</i>, which is a period in which the leader appends no commands.
   * Commands wait until all holds have ended, so the caller must end its hold soon.
   *
   * @param lastIndex receives the leader's last index, or 0 if the member does not lead
   */
  record HoldWrites(long id, boolean begins, LongConsumer lastIndex) implements NodeCommand {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onHoldWrites(this);
    }
  }

  /**
   * The state machine has applied all entries up to this index.
   *
   * @param logTimeNanos the latest log time in those entries, or 0 if none has a time
   * @param dueNanos the log time at which the next thing in the state expires, such as a timer or a
   *     session, or {@link Long#MAX_VALUE} if nothing does
   * @param effectIndex the index of the latest entry with a pending effect, or 0 if there is none
   * @param version the version of the state machine that is active at {@code index}
   * @param results always empty
   * @param heldIndex the last index in the state machine's own store if the store is ahead of
   *     {@code index} or has kept its state in a restore, and otherwise 0. The entry at {@code
   *     heldIndex} is committed, even if this member's commit index is lower
   * @param heldHash the chain hash of the entry at {@code heldIndex}
   * @param epoch the latest epoch that is recorded in the log, or 0 if there is none
   * @param needsEpoch whether the state needs the current epoch to be recorded in the log
   */
  @SuppressWarnings("ArrayRecordComponent") // handed over, not compared
  record Applied(
      long index,
      long logTimeNanos,
      long dueNanos,
      long effectIndex,
      int version,
      int[] results,
      long heldIndex,
      long heldHash,
      long epoch,
      boolean needsEpoch)
      implements NodeCommand {

    /** Creates the message for a state that does not use time. */
    public Applied(long index) {
      this(index, 0, Long.MAX_VALUE);
    }

    /** Creates the message for a state that has no effects and is at version 1. */
    public Applied(long index, long logTimeNanos, long dueNanos) {
      this(index, logTimeNanos, dueNanos, 0, 1, new int[0], 0, 0, 0, false);
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onApplied(this);
    }
  }

  /**
   * The state machine threw, so the member cannot apply further entries.
   *
   * @param index the entry at which it threw
   * @param part the {@linkplain SkippedEntry part} of that entry
   */
  record StateMachineFailed(long index, int part, Throwable cause) implements NodeCommand {
    public StateMachineFailed(long index, Throwable cause) {
      this(index, SkippedEntry.WHOLE, cause);
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onStateMachineFailed(this);
    }
  }

  /**
   * A snapshot is durable in the member's snapshot directory.
   *
   * @param index the last entry that it includes
   * @param file the name of the file
   * @param length its size in bytes
   * @param contentHash the hash of its bytes in hexadecimal
   */
  record SnapshotTaken(long index, String file, long length, String contentHash)
      implements NodeCommand {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onSnapshotTaken(this);
    }
  }

  /** A snapshot could not be written. The earlier snapshots and the log are unchanged. */
  record SnapshotNotTaken(Throwable cause) implements NodeCommand {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onSnapshotNotTaken(this);
    }
  }

  /**
   * A part of the log was read back from disk, for a member that is far behind.
   *
   * @param firstIndex the index from which entries were requested
   * @param entries the consecutive entries from that index, or none if they no longer exist
   */
  record LogRead(long firstIndex, List<LogEntry> entries) implements NodeCommand {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onLogRead(this);
    }
  }

  /** A part of a snapshot was read from disk, so that it can be sent. */
  record SnapshotPartRead(NodeId follower, SnapshotDescriptor snapshot, long offset, Bytes bytes)
      implements NodeCommand {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onSnapshotPartRead(this);
    }
  }

  /**
   * A received part of a snapshot was written.
   *
   * @param snapshot the snapshot as its sender describes it. When {@code complete} is true, the
   *     descriptor names the local file instead of the sender's
   * @param nextOffset the number of bytes that are stored so far
   * @param complete true if all bytes are stored, verified and durable
   */
  record SnapshotPartStored(SnapshotDescriptor snapshot, long nextOffset, boolean complete)
      implements NodeCommand {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onSnapshotPartStored(this);
    }
  }

  /**
   * Requests a snapshot that includes everything that this member has applied. Exactly one of
   * {@code taken} and {@code refused} is called, once, in the member's actor. Neither may block.
   *
   * @param withState whether the snapshot must be a file, even if the state is in a durable store
   *     of its own
   * @param unreadable a snapshot from an earlier request whose file turned out to be damaged or
   *     missing, or null
   * @param patienceNanos how long the writing of the snapshot may be throttled in favour of client
   *     requests
   * @param leastIndex the index of an entry that the snapshot must also include, and that may not
   *     be applied yet; 0 for none
   * @param releasesOlder whether the member releases the older snapshots that it still keeps for
   *     finished backups and transfers. If so, the reply waits for any older snapshot that is still
   *     being written
   * @param unwantedIndex entries up to this one are no longer kept for slow followers; 0 for none
   * @param begun receives the snapshot's last index as soon as that index is fixed. It may be
   *     called more than once, and must not block
   * @param taken receives the snapshot when it is durable
   * @param refused receives the reason why there is no snapshot
   */
  record TakeSnapshot(
      boolean withState,
      @Nullable SnapshotDescriptor unreadable,
      long patienceNanos,
      long leastIndex,
      boolean releasesOlder,
      long unwantedIndex,
      LongConsumer begun,
      Consumer<SnapshotDescriptor> taken,
      Consumer<String> refused)
      implements NodeCommand {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onTakeSnapshot(this);
    }
  }

  /**
   * The reply to {@link Explain}.
   *
   * @param awaited a description of what each request is waiting for. A description is empty if the
   *     member has not taken the request from the queue yet, or has already passed it to the state
   *     machine
   */
  record Explained(RaftStatus status, List<String> awaited, List<Explanation.Queue> queues) {}

  /**
   * Asks for the member's status, and for the reason why each of the given client requests is still
   * waiting. The member replies at once, in every role.
   *
   * @param replyTo called in the member's actor. It must not block
   */
  record Explain(List<ClientRequest> requests, Consumer<Explained> replyTo) implements NodeCommand {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onExplain(this);
    }
  }

  /**
   * Asks for the member's status. The member replies at once, in every role. The consumer is called
   * in the member's actor and must not block.
   */
  record GetStatus(Consumer<RaftStatus> replyTo) implements NodeCommand {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onGetStatus(this);
    }
  }

  /**
   * Asks how long each follower has been ready to take over the leadership, in nanoseconds. The
   * answer is empty unless this member leads and could hand over without interrupting anything. The
   * member replies at once, and does not wake if it sleeps.
   *
   * @param replyTo called in the member's actor. It must not block
   */
  record GetFitFollowers(Consumer<Map<NodeId, Long>> replyTo) implements NodeCommand {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onGetFitFollowers(this);
    }
  }
}
