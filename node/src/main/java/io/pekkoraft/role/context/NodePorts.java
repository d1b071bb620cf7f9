package io.pekkoraft.role.context;

import io.pekkoraft.api.Leadership;
import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.KeptLog;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.machine.Applier;
import io.pekkoraft.machine.CheckedState.Finding;
import io.pekkoraft.machine.ResultHistory;
import io.pekkoraft.machine.UnreadableCommands;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.Feature;
import io.pekkoraft.message.KeyRoom;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.message.ReadRequest;
import io.pekkoraft.message.RequestTracer;
import io.pekkoraft.persistence.snapshot.StoredVerdict;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A member's interface to the network, disk, clock and state machine. It is implemented with actors
 * in production, and on virtual time in simulations. The methods are called from the member's actor
 * and never block. Results come back as {@link NodeCommand}s.
 *
 * <p>No method has a default, so that the compiler finds an implementation that omits one.
 */
public interface NodePorts {

  /**
   * Sends a message at most once, without a guarantee of order. A message to an unreachable or
   * unknown peer is dropped. This method must be thread-safe, because the state machine's actor
   * also calls it, to reply to forwarded requests.
   */
  void transmit(Envelope envelope);

  /**
   * Reports an incoming message before it is handled.
   *
   * @param accepted false if the message will be dropped
   * @param committedIndex this member's commit index
   */
  void heard(Envelope envelope, boolean accepted, long committedIndex);

  /**
   * Returns whether the transport has a connection on which the peer's process responds. If the
   * result changes after this call, the member receives {@code ContactChanged}.
   */
  boolean isWatched(NodeId peer);

  /**
   * Returns whether the member may start a pre-vote now. The groups of a process take turns at
   * holding elections. If the member has to wait, its election timer fires again when its turn
   * comes, unless it arms or cancels that timer first.
   */
  boolean takeElectionTurn();

  /**
   * Returns whether this group is one of many groups in this process that are taking turns at
   * holding elections.
   */
  boolean hasManyElections();

  /**
   * Returns how long the group must be idle before it sleeps, or 0 if it never sleeps. A sleeping
   * group sends no heartbeats.
   */
  long sleepAfterNanos();

  /** Returns whether this member must keep its lease as leader, even if its group could sleep. */
  boolean keepsLease();

  /**
   * Starts writing a batch. The reply is {@code Persisted} or {@code StorageFailed}. Only one write
   * may be in flight.
   */
  void write(long ticket, LogBatch batch);

  /**
   * The data that compaction must keep on disk, because other members need it.
   *
   * @param firstIndex the first log entry to keep
   * @param snapshots the indexes of the snapshot files to keep
   * @param forAbsent older entries for absent members, which are kept only while there is space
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
   * Stores the descriptor of a durable snapshot, and deletes the batches and snapshot files that
   * the snapshot supersedes. This is done on a best-effort basis.
   */
  void compact(SnapshotDescriptor snapshot, Kept kept);

  /**
   * Reads log entries back from disk: the given entry, the next one, and more up to {@code
   * maxBytes}. The reply is {@code LogRead}.
   */
  void readLog(long firstIndex, long maxBytes);

  /**
   * Reports the log's heap usage, and returns this log's share of the heap budget. All groups of
   * the process share that budget. The share is positive, but may be less than the current usage.
   *
   * @param multiple the share is calculated as if the budget were this many times as large
   */
  long logAllowance(long logBytes, int multiple);

  /** Starts the timer, replacing any pending timeout of the same kind. */
  void arm(Timeout timer, long afterNanos);

  void cancel(Timeout timer);

  /**
   * Reads a monotonic clock that keeps running while the process is paused. Its origin is
   * arbitrary.
   */
  long monotonicNanos();

  /** Reads the wall clock, in microseconds since 1970. It may be wrong, and may jump. */
  long timeOfDayMicros();

  RandomGenerator random();

  /** Returns the newest version that the state machine supports. */
  int version();

  /** See {@link io.pekkoraft.machine.SystemMachine#allowedVersion}. */
  int allowedVersion();

  /** See {@link Applier#agendaVersion}. */
  int agendaVersion();

  /** See {@link Applier#storedIndex}. */
  long storedIndex();

  /** See {@link Applier#unreadableCommands}. */
  UnreadableCommands unreadableCommands();

  /** See {@link Applier#keyRoom}. */
  KeyRoom keyRoom();

  /** See {@link Applier#hasWaiters}. */
  boolean hasWaiters();

  /** See {@link io.pekkoraft.machine.EffectWatch#trouble}. */
  String effectTrouble();

  /** See {@link Applier#storedBytes}. */
  long storedBytes();

  /** See {@link Applier#results}. */
  ResultHistory results();

  /**
   * See {@link io.pekkoraft.machine.CheckedState#needsCheck}. A pending check starts only after
   * this member has handled another message.
   */
  boolean awaitsStateCheck();

  /** See {@link io.pekkoraft.machine.CheckedState#finding}. */
  Finding stateFinding();

  /**
   * Returns the bit set of the {@link Feature}s that this member may use. {@link Feature#SLEEP} may
   * be added at run time.
   */
  long features();

  /**
   * Passes committed entries to the state machine. The reply is {@code Applied} or {@code
   * StateMachineFailed}. Calls of this method, {@link #restore} and {@link #takeSnapshot} are
   * executed in order.
   *
   * @param requests for each entry, the request to complete when the entry is applied, or null
   */
  void apply(List<LogEntry> entries, List<@Nullable ClientRequest> requests);

  /**
   * Passes reads to the state machine, which answers each once. They see the entries of all earlier
   * calls of {@link #apply}, and none of later calls.
   */
  void query(List<ReadRequest> reads);

  /**
   * Tells the state machine to run its pending effects. Their outcomes come back as {@code
   * Proposals}.
   */
  void carryOutEffects();

  /**
   * Tells the state machine to take a snapshot. The reply is {@code SnapshotTaken} or {@code
   * SnapshotNotTaken}.
   */
  void takeSnapshot();

  /**
   * Like {@link #takeSnapshot}, but always writes a file. For a state machine with its own store,
   * {@code takeSnapshot} only commits the store, so a file has to be requested when the state is
   * sent to others.
   */
  void takeSnapshotToSend();

  /** Returns the verdict against this member that was on disk when it started, or null. */
  @Nullable StoredVerdict storedVerdict();

  /** Replaces the verdict on disk, or removes it if the argument is null. There is no reply. */
  void storeVerdict(@Nullable StoredVerdict verdict);

  DiskOrigin origin();

  /** Lifts the throttling of snapshot writes and transfers for the given time. */
  void hurrySnapshots(long forNanos);

  /**
   * Returns how many bytes of the state have been written to snapshots so far. A growing number
   * shows that a snapshot is making progress.
   */
  long capturedBytesWritten();

  /**
   * Replaces the state machine's state with a local snapshot. The reply is {@code Applied} or a
   * failure.
   *
   * @param snapshot the snapshot; index 0 without a file stands for the initial state
   */
  void restore(SnapshotDescriptor snapshot);

  /**
   * Called after a handler's messages and writes have been flushed. An implementation may run the
   * state machine inside this call, because that no longer delays the peers or the disk.
   */
  void handlerReturned();

  /**
   * Reads a part of a local snapshot file for sending. The reply is {@code SnapshotPartRead}, which
   * is empty if the file no longer exists.
   */
  void readSnapshotPart(NodeId follower, SnapshotDescriptor snapshot, long offset, int maxBytes);

  /**
   * Stores a received part of a snapshot. A part with a new content hash starts a new file, and a
   * part at an unexpected offset is ignored. Each call is answered by {@code SnapshotPartStored},
   * in order. The last part is answered only when the whole snapshot is verified and durable.
   */
  void storeSnapshotPart(SnapshotDescriptor snapshot, long offset, Bytes bytes);

  /**
   * Publishes this member's leadership, or withdraws it if the argument is null. The withdrawal
   * precedes any message that could let another member be elected.
   */
  void leading(@Nullable Leadership leadership);

  /** Returns a read-only view of this member's leadership, for other code in the same process. */
  Leadership shown(Leadership own);

  RequestTracer tracer();

  NodeObserver observer();
}
