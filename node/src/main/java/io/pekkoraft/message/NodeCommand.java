package io.pekkoraft.message;

import io.pekkoraft.api.Explanation;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.TransferOutcome;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.persistence.RecoveredLog;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.annotation.DoNotInherit;
import org.jspecify.annotations.Nullable;

/**
 * Every message that a role can receive: messages of peers, timeouts, answers of the member's own
 * helpers, and requests of clients.
 */
@DoNotInherit
public sealed interface NodeCommand extends DeadLetterSuppression {

  <R> R accept(Visitor<R> visitor);

  /** One method per command, so that a forgotten one does not compile. */
  interface Visitor<R> {
    R onEnvelope(Envelope envelope);

    R onTimeout(Timeout timeout);

    R onConnectionClosed(ConnectionClosed closed);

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

    R onGetStatus(GetStatus get);

    R onExplain(Explain asked);
  }

  /** A message of a peer and who sent it to whom. */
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
   * The timers of a node; each is a message that it schedules for itself. Arming one again replaces
   * it.
   */
  enum Timeout implements NodeCommand {
    /** A follower has not heard a leader, or a round of asking has run out. */
    ELECTION,
    /** The leader speaks to its followers and looks whether it still has its quorum. */
    HEARTBEAT,
    /** A leadership transfer has not succeeded in its time. */
    TRANSFER;

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onTimeout(this);
    }
  }

  /**
   * The other end has closed the connection to a member's process, as happens when the process
   * dies. A hint: it may live.
   */
  record ConnectionClosed(NodeId peer) implements NodeCommand {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onConnectionClosed(this);
    }
  }

  /**
   * A process has spoken in a member's name that is not where that member is known to be. What it
   * has said is dropped.
   *
   * @param header of its message
   * @param back to that process; an envelope in place of an answer
   */
  record SaidElsewhere(Header header, Consumer<Envelope> back) implements NodeCommand {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onSaidElsewhere(this);
    }
  }

  /**
   * Asks for a leadership transfer (thesis 3.10); answered by the leader only, when it has ended.
   *
   * @param to a voter, or null for the one that is best prepared
   * @param deadlineNanos the node's clock when the answer is worth nothing any more
   * @param replyTo called at most once, in the node's actor; must not block
   */
  record TransferLeadership(
      @Nullable NodeId to, long deadlineNanos, Consumer<TransferOutcome> replyTo)
      implements NodeCommand {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onTransferLeadership(this);
    }
  }

  /** The journal has been read. */
  record Recovered(RecoveredLog log) implements NodeCommand {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onRecovered(this);
    }
  }

  /** The batch with this ticket, and all before it, are durable. */
  record Persisted(long ticket) implements NodeCommand {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onPersisted(this);
    }
  }

  /** The journal or the snapshot files failed; what was not confirmed may or may not be stored. */
  record StorageFailed(Throwable cause) implements NodeCommand {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onStorageFailed(this);
    }
  }

  /** Requests of clients: those given, or those that wait in the queue when this is handled. */
  final class Proposals implements NodeCommand {
    private final Supplier<List<ClientRequest>> source;
    private @Nullable List<ClientRequest> drawn;

    public Proposals(List<ClientRequest> requests) {
      this(() -> requests);
    }

    /**
     * @param source asked once, in the node's actor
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

    /** False if nobody has asked for them yet, and so it is not known which they are. */
    public boolean isDrawn() {
      return drawn != null;
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onProposals(this);
    }

    /** How many there are, once that is known. */
    @Override
    public String toString() {
      return "Proposals[" + (drawn == null ? "not drawn yet" : drawn.size()) + "]";
    }
  }

  /**
   * The state machine has applied all entries up to this index.
   *
   * @param logTimeNanos the newest log time among them; 0 if none says one
   * @param dueNanos the log time at which something ends that the state holds; {@link
   *     Long#MAX_VALUE} if nothing does
   * @param effectIndex the newest of them with an effect that is not done; 0 if there is none
   * @param version of the state machine, that is in force then
   * @param results a hash of the result of each of the newest entries; none after another state was
   *     put in place of the one before
   * @param heldIndex a state in a store of its own is ahead, and holds all up to here: that much
   *     was committed once, whatever this member knows now; 0 if it is not ahead
   * @param heldHash the chain hash of that entry
   * @param epoch the one that the log has named last; 0 if it has named none
   * @param needsEpoch whether the state has a use for the present epoch's name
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

    /** Of a state without an epoch. */
    public Applied(
        long index,
        long logTimeNanos,
        long dueNanos,
        long effectIndex,
        int version,
        int[] results,
        long heldIndex,
        long heldHash) {
      this(
          index,
          logTimeNanos,
          dueNanos,
          effectIndex,
          version,
          results,
          heldIndex,
          heldHash,
          0,
          false);
    }

    /** Of a state that holds nothing else. */
    public Applied(
        long index,
        long logTimeNanos,
        long dueNanos,
        long effectIndex,
        int version,
        int[] results) {
      this(index, logTimeNanos, dueNanos, effectIndex, version, results, 0, 0);
    }

    /** Of a state to which time means nothing. */
    public Applied(long index) {
      this(index, 0, Long.MAX_VALUE);
    }

    /** Of one without effects, whose version never rose. */
    public Applied(long index, long logTimeNanos, long dueNanos) {
      this(index, logTimeNanos, dueNanos, 0, 1, new int[0]);
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onApplied(this);
    }
  }

  /**
   * The state machine threw: it, and so this node, cannot go on.
   *
   * @param index the entry at which it happened
   */
  record StateMachineFailed(long index, Throwable cause) implements NodeCommand {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onStateMachineFailed(this);
    }
  }

  /**
   * The bytes of a snapshot are durable in the node's snapshot directory.
   *
   * @param index last entry that it includes
   * @param file name of the file
   * @param length its bytes
   * @param contentHash hash of its bytes, hexadecimal
   */
  record SnapshotTaken(long index, String file, long length, String contentHash)
      implements NodeCommand {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onSnapshotTaken(this);
    }
  }

  /** A snapshot could not be written; the ones before it, and the log, are as they were. */
  record SnapshotNotTaken(Throwable cause) implements NodeCommand {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onSnapshotNotTaken(this);
    }
  }

  /**
   * A part of the log, read back from the journal for a member that is far behind.
   *
   * @param firstIndex from which it was asked for
   * @param entries contiguous from there on; none if they are not there any more
   */
  record LogRead(long firstIndex, List<LogEntry> entries) implements NodeCommand {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onLogRead(this);
    }
  }

  /** A part of a snapshot, read from disk so that it can be sent. */
  record SnapshotPartRead(NodeId follower, SnapshotDescriptor snapshot, long offset, Bytes bytes)
      implements NodeCommand {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onSnapshotPartRead(this);
    }
  }

  /**
   * A received part of a snapshot is written.
   *
   * @param snapshot as the leader describes it; when {@code complete}, with the name of the local
   *     file
   * @param nextOffset how many bytes are there
   * @param complete all bytes are there, verified and durable
   */
  record SnapshotPartStored(SnapshotDescriptor snapshot, long nextOffset, boolean complete)
      implements NodeCommand {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onSnapshotPartStored(this);
    }
  }

  /**
   * Somebody wants a snapshot that has all that is applied here by now. One of the consumers is
   * called, once, in the node's actor; neither may block.
   *
   * @param withState whether it has to be a file, also of a state that is in a store of its own
   * @param unreadable an earlier answer whose file was damaged or gone; null if there was none
   * @param patienceNanos for so long its writing may give way to requests
   * @param taken told when it is durable
   * @param refused told why there is none
   * @param leastIndex the snapshot also has to hold this entry, which may not be applied yet
   */
  record TakeSnapshot(
      boolean withState,
      @Nullable SnapshotDescriptor unreadable,
      long patienceNanos,
      Consumer<SnapshotDescriptor> taken,
      Consumer<String> refused,
      long leastIndex)
      implements NodeCommand {
    /** Asks for a snapshot of what is applied now. */
    public TakeSnapshot(
        boolean withState,
        @Nullable SnapshotDescriptor unreadable,
        long patienceNanos,
        Consumer<SnapshotDescriptor> taken,
        Consumer<String> refused) {
      this(withState, unreadable, patienceNanos, taken, refused, 0);
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onTakeSnapshot(this);
    }
  }

  /**
   * What is answered to {@link Explain}.
   *
   * @param awaited for each request what it waits for, in words: empty if the node has not taken
   *     it, or has given it to the state machine
   */
  record Explained(RaftStatus status, List<String> awaited, List<Explanation.Queue> queues) {}

  /**
   * Asks how the node is, and what requests of its clients wait for; answered at once, in every
   * role.
   *
   * @param replyTo called in the node's actor; must not block
   */
  record Explain(List<ClientRequest> requests, Consumer<Explained> replyTo) implements NodeCommand {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onExplain(this);
    }
  }

  /**
   * Asks how the node is; answered at once, in every role. The consumer is called in the node's
   * actor and must not block.
   */
  record GetStatus(Consumer<RaftStatus> replyTo) implements NodeCommand {
    @Override
    public <R> R accept(Visitor<R> visitor) {
      return visitor.onGetStatus(this);
    }
  }
}
