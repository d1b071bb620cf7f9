package io.pekkoraft.role.apply;

import io.pekkoraft.api.StoppedApplying;
import io.pekkoraft.layout.SkippedEntry;
import io.pekkoraft.log.ChainHash;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.machine.Applier;
import io.pekkoraft.machine.DamageFoundException;
import io.pekkoraft.machine.StateLostException;
import io.pekkoraft.machine.TableFullException;
import io.pekkoraft.machine.UnprovenStoreException;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.context.NodePorts;
import io.pekkoraft.role.request.PendingRequests;
import io.pekkoraft.rules.ApplyRule;
import io.pekkoraft.state.NodeState;
import io.pekkoraft.state.RaftLog;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Passes committed entries to the state machine, as {@link ApplyRule} decides. A state machine that
 * throws may have applied part of a command, so it resumes only after its state has been restored.
 * Until then {@link ApplyFailure} records why it has stopped. This class is used only in the
 * member's actor.
 *
 * <p>A <em>store</em> is a database in which a state machine keeps its state on disk. The store
 * <em>commits</em> when it makes that state durable.
 */
public final class Applying {

  /** Callbacks for the component that takes snapshots. */
  public interface Listener {
    /** Called when {@link Applying#appliedIndex} may have grown. */
    default void applied() {}

    /** Called when the state machine has failed, with the last index that it applied. */
    default void stopped(long index) {}

    /** Called when a received snapshot has replaced the state, but not the log. */
    default void received(SnapshotDescriptor snapshot) {}

    /** Returns whether the log is within its budget, in the heap and on disk. */
    default boolean logHasRoom() {
      return true;
    }
  }

  /**
   * The maximum size of the entries that are queued at the state machine, where they take
   * additional heap. After a restart the whole log may be committed at once. Queuing all of it in
   * one step could delay a leader's heartbeats long enough to cause an election.
   */
  static final long MAX_QUEUED_BYTES = 1 << 20;

  // The limits on the entries that commitLazilyTo leaves waiting. They are low, because the next
  // read has to wait until those entries are applied.
  private static final int MAX_DEFERRED_ENTRIES = 32;
  private static final int MAX_DEFERRED_BYTES = 16 << 10;

  private final NodeContext node;
  private final NodePorts ports;
  private final PendingRequests requests;
  private final LogLoader loader;
  private final ApplyFailure failure;
  private final LogBeforeStore logBeforeStore;
  private final OwnResults results;

  /** Whether the most recently restored state is a snapshot that another member has just sent. */
  private boolean isReceived;

  /**
   * Whether {@link LogBeforeStore} has held back committed entries, because they are not on this
   * member's disk yet.
   */
  private boolean heldBack;

  /** Whether {@link #commitLazilyTo} has left committed entries waiting. */
  private boolean isDeferred;

  /**
   * The index of the last entry that the state machine's store contains. A new leader's commit
   * index may be lower.
   */
  private long heldIndex;

  private long heldHash;

  /** The last index that was passed to the state machine. */
  private long handed;

  /** The last index that the state machine has reported as applied. */
  private long reportedIndex;

  /** An upper bound on the heap size of the entries that are queued at the state machine. */
  private long aheadBytes;

  /** The index of the most recently restored state. */
  private long base;

  /**
   * The highest index that had been passed to the state machine before a rollback, in which the
   * member restores its own snapshot and replays the log.
   */
  private long indexBeforeRollback;

  /**
   * The requests up to this index have been dealt with. Each was either passed to the state
   * machine, or answered with the outcome that its command could not be applied.
   */
  private long refused;

  private long appliedIndex;

  private Listener listener = new Listener() {};
  private @Nullable Runnable beforeRollback;

  private int version = 1;

  /**
   * Non-null while applying is paused because the state machine's store comes from an earlier epoch
   * of the group. The pause ends when the committed log is found to contain the store's last entry.
   */
  private @Nullable UnprovenStoreException unproven;

  /** Damage to the store that has not stopped this member, or null. */
  private @Nullable StateLostException damage;

  private long damagedAt;

  public Applying(NodeContext node, NodePorts ports, PendingRequests requests) {
    this.node = node;
    this.ports = ports;
    this.requests = requests;
    this.loader = new LogLoader(node, ports, this::skips);
    this.results = new OwnResults(ports.results());
    this.failure = new ApplyFailure(node, results);
    this.logBeforeStore = new LogBeforeStore(node);
  }

  /** Returns the state machine version that is active for the next command. */
  public int version() {
    return version;
  }

  /** Returns the hashes of this member's results, and the verdict on them. */
  public OwnResults results() {
    return results;
  }

  public void listen(Listener listener) {
    this.listener = listener;
  }

  /**
   * Sets the action that runs before a rollback of the state. A leader uses it to end its lease.
   * Null removes the action.
   */
  public void beforeRollback(@Nullable Runnable action) {
    beforeRollback = action;
  }

  /** Returns the last index that the state machine has applied to its current state. */
  public long appliedIndex() {
    return appliedIndex;
  }

  /** Returns why this member has stopped applying entries, or null if it has not. */
  public @Nullable StoppedApplying stopped() {
    return failure.why();
  }

  /** Rejects a request to skip the failed command if the failure is known to have another cause. */
  public boolean rejectsSkip(ClientRequest request) {
    return failure.rejectsSkip(request);
  }

  /**
   * Returns the minimum index of the snapshot that this member needs from a peer, or 0 if it needs
   * none.
   */
  public long awaitsStateAt() {
    return isDamaged() ? damagedAt : failure.awaitsStateAt(base, listener);
  }

  /**
   * Returns whether this member is still applying entries to a damaged store. It cannot serve
   * snapshots then.
   */
  public boolean isDamaged() {
    return damage != null && !failure.exists();
  }

  /** Describes the damage to the store, or returns an empty string. */
  public String damage() {
    return damage != null && isDamaged()
        ? damage.getMessage()
            + " This member keeps running until another member can send a snapshot"
        : "";
  }

  /**
   * Called when a peer offers a verified snapshot that can replace a damaged store. The member
   * stops applying now. Otherwise the store would commit again, and the log would then drop entries
   * that must be replayed on top of that snapshot. The member does not stop before such an offer,
   * because the stores of all members may be damaged, and the whole group would then stop.
   */
  public void stateIsOffered() {
    if (damage != null && isDamaged()) {
      threw(handed, SkippedEntry.WHOLE, damage);
    }
  }

  /**
   * Returns whether this member is waiting for a snapshot, and the given snapshot is recent enough.
   */
  public boolean wants(SnapshotDescriptor snapshot) {
    long awaited = awaitsStateAt();
    return awaited > 0 && snapshot.index() >= awaited && !isDamaged();
  }

  /** Returns the last index that was passed to the state machine. */
  public long handedIndex() {
    return handed;
  }

  /**
   * Returns whether the state at this index is an intermediate state of the replay after a
   * rollback. Such a state must not be read or acted on.
   */
  public boolean isReplaying(long index) {
    return index < indexBeforeRollback;
  }

  /**
   * Returns whether the state machine's store may commit now. If not, the commit waits until the
   * applied entries are in this member's log on disk.
   */
  public boolean requestStoreCommit() {
    return ports.storedIndex() == Applier.NO_STORE || logBeforeStore.requestCommit(handed);
  }

  public boolean storeCommitWaits() {
    return logBeforeStore.commitWaits();
  }

  /**
   * Passes on the entries that {@link LogBeforeStore} has held back, so that their clients get
   * results.
   */
  public void releaseHeldBack() {
    if (heldBack) {
      logBeforeStore.release();
      advance();
    }
  }

  /** Returns the index of the most recently restored state. */
  public long restoredIndex() {
    return base;
  }

  /**
   * Returns the log entries that order a command to be skipped. A witness has no state, and ignores
   * them.
   */
  public List<LogEntry> skips() {
    return node.isWitness() ? List.of() : node.state().log().skips();
  }

  /**
   * Returns whether the member may need further entries before it can resume applying. It may need
   * an entry that skips the failing command, or a later entry without which that skip cannot be
   * committed. Until those entries arrive, the member may be unable to take a snapshot.
   *
   * @param stateIsComing whether a peer is sending a snapshot, which makes a skip unnecessary
   */
  public boolean needsMoreEntries(boolean stateIsComing) {
    List<LogEntry> skips = skips();
    boolean mayBeSkipped =
        !skips.isEmpty() && skips.get(skips.size() - 1).index() > node.state().commitIndex();
    return mayBeSkipped || unproven != null || (failure.canBeHelped(base) && !stateIsComing);
  }

  /**
   * Returns the last committed index that this member has left unapplied after a failure. The
   * requests up to that index have been answered, so their commands are not needed until the state
   * is restored. Returns 0 if there is no failure, or if the member has to be restarted anyway.
   */
  public long passedOverIndex() {
    return failure.exists() && !failure.needsOperator() ? refused : 0;
  }

  // --- restoring the state

  /** Resets the progress, because the state at this index is being restored. */
  public void restored(long index) {
    base = index;
    isReceived = false;
    handed = index;
    reportedIndex = index - 1;
    aheadBytes = 0;
    refused = index;
    unproven = null;
    damage = null;
    failure.restored(index);
  }

  /** Replaces the state with a received snapshot. */
  public void replaceState(SnapshotDescriptor snapshot) {
    results.history().expectForeignState(snapshot.index());
    ports.restore(snapshot);
    restored(snapshot.index());
    isReceived = true;
  }

  /** Returns whether the state machine reports that it has restored a received snapshot. */
  boolean confirmsReceivedState(NodeCommand.Applied applied) {
    return isReceived
        && applied.index() == base
        && applied.heldIndex() == 0; // a store that reaches the snapshot keeps its state
  }

  /** Replaces the state with a received snapshot, and keeps the log. */
  public void take(SnapshotDescriptor snapshot) {
    replaceState(snapshot);
    listener.received(snapshot);
    advance();
  }

  private void restoreOwn() {
    if (beforeRollback != null) {
      beforeRollback.run();
    }
    indexBeforeRollback = Math.max(indexBeforeRollback, handed);
    SnapshotDescriptor own = node.state().snapshot();
    boolean repeatsReceived = isReceived && base == node.state().snapshotIndex();
    ports.restore(own == null ? beforeAnyCommand() : own);
    restored(node.state().snapshotIndex());
    isReceived = repeatsReceived;
    failure.skipped();
    appliedIndex = Math.max(0, base - 1); // until the state machine confirms the restore
  }

  private SnapshotDescriptor beforeAnyCommand() {
    return new SnapshotDescriptor(
        LogPosition.ZERO, ChainHash.EMPTY, node.state().configuration(), "", 0, "");
  }

  // --- reports from the state machine

  public void applied(NodeCommand.Applied applied) {
    appliedIndex = Math.max(appliedIndex, applied.index());
    listener.applied();
    if (applied.heldIndex() > 0) {
      heldIndex = applied.heldIndex();
      heldHash = applied.heldHash();
    }
    reportedIndex = Math.max(reportedIndex, applied.index());
    if (applied.version() != version) {
      version = applied.version();
      node.observer().versionInForce(version);
    }
    if (handed < node.state().commitIndex() || !skips().isEmpty()) {
      advance();
    }
  }

  /**
   * Handles an exception from applying this part of an entry, or from restoring the state at this
   * index. A late report about a state that has since been replaced is ignored.
   */
  public void threw(long index, int part, Throwable cause) {
    if (index < base) {
      return;
    }
    if (cause instanceof DamageFoundException found) {
      damage = found.damage();
      damagedAt = index;
      node.observer().alarm(String.valueOf(found.getMessage()));
      return;
    }
    if (cause instanceof UnprovenStoreException store) {
      unproven = store;
      advance();
      return;
    }
    if (cause instanceof TableFullException) {
      restoreOwn();
      advance();
      return;
    }
    failure.threw(index, part, base, cause);
    stoppedAfter(Math.max(0, index - 1));
    advance();
  }

  /**
   * Stops applying if this leader is the only member and its store is ahead of its log. The missing
   * entries can never arrive, and new commands at those indexes would be treated as already
   * applied.
   */
  public void requireLogOfStore() {
    long last = node.state().log().lastIndex();
    if (!failure.exists()
        && heldIndex > last
        && node.state().configuration().others(node.self()).isEmpty()) {
      String why = "the state machine's store holds entries to %d, and the log ends at %d";
      threw(handed, SkippedEntry.WHOLE, new StateLostException(why.formatted(heldIndex, last)));
    }
  }

  /**
   * Resumes from the store if the committed log contains the store's last entry. Stops applying if
   * that cannot be verified, now or later.
   */
  private void verifyStore(UnprovenStoreException store, NodeState state) {
    SnapshotDescriptor proof = store.proof(state, base);
    if (proof != null) {
      ports.restore(proof);
      restored(proof.index());
    } else if (!store.mayBeProvenLater(state)) {
      unproven = null;
      long index = Math.max(1, base);
      failure.storeNotProven(index, store);
      stoppedAfter(index - 1);
    }
  }

  private void stoppedAfter(long index) {
    appliedIndex = index;
    listener.stopped(index);
  }

  // --- committed entries

  /**
   * Returns the last index in the state machine's own store if it is above the commit index and
   * matches the log, and otherwise 0. A store contains only committed entries, so the leader may
   * commit that index. The leader may have no other way to commit it, because its majority may
   * depend on a follower that is waiting for a snapshot of this state.
   */
  public long committedByState() {
    RaftLog log = node.state().log();
    boolean isInLog = heldIndex > node.state().commitIndex() && heldIndex <= log.lastIndex();
    return isInLog && log.hashAt(heldIndex) == heldHash ? heldIndex : 0;
  }

  /** Raises the commit index, and hands the newly committed entries to the state machine. */
  public void commitTo(long index) {
    if (node.state().commitTo(index) || isDeferred) {
      advance();
    }
  }

  /**
   * Raises the commit index, but lets a few small entries wait for {@link #handDeferred} or {@link
   * #commitTo}. Waking the state machine's thread costs several times more than applying such an
   * entry.
   */
  public void commitLazilyTo(long index) {
    if (node.state().commitTo(index)) {
      RaftLog log = node.state().log();
      isDeferred =
          handed >= log.base().index()
              && handed < index
              && index - handed <= MAX_DEFERRED_ENTRIES
              && log.payloadBytes(handed, index) <= MAX_DEFERRED_BYTES;
      if (!isDeferred) {
        advance();
      }
    }
  }

  /** Passes on the entries that {@link #commitLazilyTo} has left waiting. */
  public void handDeferred() {
    if (isDeferred) {
      advance();
    }
  }

  /** Passes on the committed entries that may be applied now. */
  private void advance() {
    NodeState state = node.state();
    heldBack = false;
    isDeferred = false;
    if (unproven != null) {
      verifyStore(unproven, state);
    }
    if (unproven != null) {
      return;
    }
    ApplyRule.Verdict verdict = decide(state);
    if (verdict.restores()) {
      if (!failure.exists() && reportedIndex < handed) {
        return; // wait, or late reports on the old state would count for the restored state
      }
      restoreOwn();
      verdict = decide(state);
    }
    if (!failure.exists()) {
      if (handed < state.log().unloadedIndex()) {
        handUnloaded(state, verdict.through());
      } else {
        long through =
            hasSkipToHand() ? verdict.through() : logBeforeStore.limit(verdict.through());
        heldBack = through < verdict.through();
        hand(state, through, state.log()::entry);
      }
      if (verdict.awaits() > 0 && handed >= verdict.through()) {
        failure.awaitState(verdict);
      }
    }
    if (failure.exists()) {
      refuse(state);
    }
  }

  private boolean hasSkipToHand() {
    List<LogEntry> skips = skips();
    return !skips.isEmpty() && skips.get(skips.size() - 1).index() > handed;
  }

  private ApplyRule.Verdict decide(NodeState state) {
    StoppedApplying stopped = failure.why();
    return ApplyRule.decide(
        skips(),
        state.snapshotIndex(),
        state.commitIndex(),
        handed,
        stopped == null ? handed : stopped.index());
  }

  /** Handles entries that were read back from disk. */
  public void read(NodeCommand.LogRead read) {
    if (loader.read(read)) {
      advance();
    }
  }

  /**
   * Retries postponed work. Called after each message.
   *
   * @param stateIsComing whether a peer is sending a snapshot
   */
  public void check(boolean stateIsComing) {
    if (damage != null && damage.hasPassed()) {
      damage = null;
    }
    if (failure.isRetryDue(stateIsComing)) {
      restoreOwn();
      advance();
    } else if (loader.endsPause() || heldBack) {
      advance();
    }
  }

  /** Reads the next batch from disk while the state machine applies the current one. */
  private void handUnloaded(NodeState state, long through) {
    if (reportedIndex >= handed || handed == 0) { // at 0, there is no restore to wait for
      aheadBytes = 0;
      hand(state, loader.load(handed, through), loader::entry);
    }
    loader.load(handed, through);
  }

  private void hand(NodeState state, long through, LongFunction<LogEntry> log) {
    if (through <= handed) {
      return;
    }
    // A skipped command and its skip entry must be in the same batch.
    long maxBytes = skips().isEmpty() ? MAX_QUEUED_BYTES : Long.MAX_VALUE;
    if (aheadBytes >= maxBytes) {
      aheadBytes =
          state.log().heapBytes(Math.max(reportedIndex, state.log().base().index()), handed);
    }
    List<LogEntry> entries = new ArrayList<>();
    long end = handed;
    while (end < through && aheadBytes < maxBytes) {
      end++;
      LogEntry entry = log.apply(end);
      aheadBytes += entry.heapBytes();
      entries.add(entry);
    }
    if (!entries.isEmpty()) {
      handed = end;
      refused = end;
      ports.apply(entries, requests.take(entries));
    }
  }

  private static List<LogEntry> entries(NodeState state, long after, long through) {
    List<LogEntry> entries = new ArrayList<>((int) (through - after));
    for (long index = after + 1; index <= through; index++) {
      entries.add(state.log().entry(index));
    }
    return entries;
  }

  /** Completes the requests whose entries are committed, but cannot be applied after a failure. */
  private void refuse(NodeState state) {
    StoppedApplying stopped = failure.why();
    if (refused >= state.commitIndex() || stopped == null) {
      return;
    }
    List<LogEntry> entries = entries(state, refused, state.commitIndex());
    refused = state.commitIndex();
    List<@Nullable ClientRequest> waiting = requests.take(entries);
    for (int i = 0; i < entries.size(); i++) {
      ClientRequest request = waiting.get(i);
      if (request != null) {
        request.complete(Applier.unapplied(entries.get(i), stopped.toString()));
      }
    }
  }
}
