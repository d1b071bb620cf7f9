package io.pekkoraft.role.context;

import io.pekkoraft.api.Leadership;
import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.KeptLog;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.machine.Applier;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.Feature;
import io.pekkoraft.message.KeyRoom;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.message.ReadRequest;
import io.pekkoraft.message.RequestTracer;
import io.pekkoraft.role.NodeObserver;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * What a node stands on: the outside world, bound to actors in production and to virtual time in
 * simulations. Called from the node's own actor; no method blocks; answers come back as {@link
 * NodeCommand}s.
 *
 * <p>No method has a default, so that the compiler finds an implementation that omits one.
 */
public interface NodePorts {

  /**
   * Sends to another member; at most once, in order at best. An unreachable or unknown receiver is
   * loss. May be called from any thread: the state machine's actor answers forwarded requests.
   */
  void transmit(Envelope envelope);

  /**
   * A message has come, and is about to be handled.
   *
   * @param isLetIn false if it is dropped
   * @param committedIndex of this node
   */
  void heard(Envelope envelope, boolean isLetIn, long committedIndex);

  /**
   * Whether a peer's process answers on a connection. If the result changes after this call, the
   * node gets {@code ContactChanged}.
   */
  boolean isWatched(NodeId peer);

  /**
   * Whether the node may begin a round of pre-votes now. The groups of a process take turns at
   * that. If it has to wait, its election timer fires again when its turn has come, unless it arms
   * or cancels that timer first.
   */
  boolean takeElectionTurn();

  /** Whether this group takes turns at elections with many other groups of its process. */
  boolean hasManyElections();

  /** For how long a group must be idle before this node, as its leader, lets it sleep; 0: never. */
  long sleepAfterNanos();

  /** Whether this node has to keep its lease as a leader, although its group may sleep. */
  boolean keepsLease();

  /**
   * Starts to make a batch durable; answered by {@code Persisted} or {@code StorageFailed}. One at
   * a time.
   */
  void write(long ticket, LogBatch batch);

  /**
   * What stays on disk though a newer snapshot makes it needless here: other members need it.
   *
   * @param firstIndex the log from this entry on
   * @param snapshots the files of the snapshots of these indexes
   * @param forAbsent older entries, which stay only as far as there is room
   */
  record Kept(long firstIndex, Set<Long> snapshots, KeptLog forAbsent) {
    public Kept(long firstIndex, Set<Long> snapshots) {
      this(firstIndex, snapshots, KeptLog.NONE);
    }

    public Kept with(KeptLog log) {
      return new Kept(firstIndex, snapshots, log);
    }
  }

  /**
   * Keeps the descriptor of a durable snapshot and drops batches and snapshot files that it makes
   * needless. Best effort.
   */
  void compact(SnapshotDescriptor snapshot, Kept kept);

  /**
   * Reads the log back from the journal, from an entry on: that one, the next, and more up to
   * {@code maxBytes}. Answered by {@code LogRead}.
   */
  void readLog(long firstIndex, long maxBytes);

  /**
   * Reports how much heap the log takes, and returns how much the other groups of the process leave
   * to it. The result is positive, and may fall below what the log has.
   *
   * @param multiple of the process's budget that all logs together may take
   */
  long logAllowance(long logBytes, int multiple);

  /** Schedules the timer's message to this node, in place of an earlier one of the same timer. */
  void arm(Timeout timer, long afterNanos);

  void cancel(Timeout timer);

  /**
   * A clock that never goes back and goes on while the process is paused. Its zero means nothing.
   */
  long monotonicNanos();

  RandomGenerator random();

  /** The newest version of its behaviour that the state machine knows. */
  int version();

  /** {@link io.pekkoraft.machine.SystemMachine#allowedVersion}. */
  int allowedVersion();

  /** {@link Applier#storedIndex}. */
  long storedIndex();

  /** {@link Applier#keyRoom}. */
  KeyRoom keyRoom();

  /** {@link Applier#storedBytes}. */
  long storedBytes();

  /** {@link io.pekkoraft.machine.CheckedState#needsCheck}. The check follows a later message. */
  boolean awaitsStateCheck();

  /** {@link io.pekkoraft.machine.CheckedState#finding}. */
  String stateFinding();

  /**
   * Which features it may use, one bit each, as {@link Feature} has them. It may gain {@link
   * Feature#SLEEP} while it runs.
   */
  long features();

  /**
   * Hands committed entries to the state machine; answered by {@code Applied} or {@code
   * StateMachineFailed}. In the order of the calls, {@link #restore} and {@link #takeSnapshot}
   * included.
   *
   * @param requests per entry the request that waits for its result, or null; it is answered when
   *     the entry is applied
   */
  void apply(List<LogEntry> entries, List<@Nullable ClientRequest> requests);

  /**
   * Has the state machine answer reads, each once, in the order of the calls as {@link #apply}: it
   * holds what it was given before, and nothing that it is given later.
   */
  void query(List<ReadRequest> reads);

  /**
   * Has the state machine go on with its effects; what becomes of them comes as {@code Proposals}.
   */
  void carryOutEffects();

  /**
   * Lets the state machine write its state to a file; answered by {@code SnapshotTaken} or {@code
   * SnapshotNotTaken}.
   */
  void takeSnapshot();

  /**
   * The same of a state machine that keeps its state in a store of its own, and so writes files for
   * other members alone: this one is such a file.
   */
  void takeSnapshotToSend();

  /** The same, but never as a list of files. */
  void takeStreamToSend();

  /** A snapshot that is being written or sent cannot give way to requests for so long. */
  void hurrySnapshots(long forNanos);

  /** Of all captured states of this member so far: grows while the writing of one gets on. */
  long capturedBytesWritten();

  /**
   * Puts the state of a local snapshot file in place of the state machine's; answered by {@code
   * Applied} or a failure.
   *
   * @param snapshot of index 0, and without a file, for the state before any command
   */
  void restore(SnapshotDescriptor snapshot);

  /**
   * All that a handler has asked for was asked. What the state machine is to do may happen in here:
   * the others and the disk are busy already.
   */
  void handlerReturned();

  /**
   * Reads a part of a local snapshot file so that it can be sent; answered by {@code
   * SnapshotPartRead}, with no bytes if the file is no longer there.
   */
  void readSnapshotPart(NodeId follower, SnapshotDescriptor snapshot, long offset, int maxBytes);

  /**
   * Stores a received part. Parts of another content hash than the one before start a new file; a
   * part that does not continue what is there changes nothing. Answered by {@code
   * SnapshotPartStored}, each, in the order of the calls; after the last part only when all is
   * verified and durable.
   */
  void storeSnapshotPart(SnapshotDescriptor snapshot, long offset, Bytes bytes);

  /**
   * This node leads from now on, for all to see; or, null, it leads no longer. Called before
   * anything leaves that could let another one be elected.
   */
  void leading(@Nullable Leadership leadership);

  /** Returns the view of this node's leadership that others in its process get. */
  Leadership shown(Leadership own);

  /** Whom the application has trace its requests. */
  RequestTracer tracer();

  /** Told of everything worth counting or logging. */
  NodeObserver observer();
}
