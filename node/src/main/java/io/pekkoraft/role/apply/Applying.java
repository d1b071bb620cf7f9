package io.pekkoraft.role.apply;

import io.pekkoraft.api.StoppedApplying;
import io.pekkoraft.log.ChainHash;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.machine.Applier;
import io.pekkoraft.machine.DamageFoundException;
import io.pekkoraft.machine.StateLostException;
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
 * Hands what is committed to the state machine, as {@link ApplyRule} says. A state machine that
 * threw may have applied a half of the command: it goes on only after its state was restored, and
 * {@link ApplyFailure} says why it has stopped meanwhile. Belongs to the node's actor.
 */
public final class Applying {

  /** The part of a member that takes snapshots of what is applied. */
  public interface Listener {
    /** {@link Applying#appliedIndex} may have grown. */
    default void applied() {}

    /** The state machine threw after this entry. */
    default void stopped(long index) {}

    /** The state was replaced by that of a received snapshot, and the log stays. */
    default void received(SnapshotDescriptor snapshot) {}

    /** Whether the log is within its budget, in the heap and on disk. */
    default boolean logHasRoom() {
      return true;
    }
  }

  /**
   * So much of the log waits at the state machine, where it takes heap once more; the rest follows
   * when it has done that. After a start all of the log may be committed at once: to hand it over
   * in one go would take so long that a leader says nothing meanwhile, and is given up.
   */
  static final long MOST_BYTES_AHEAD = 1 << 20;

  private final NodeContext node;
  private final NodePorts ports;
  private final PendingRequests requests;
  private final LogLoader loader;
  private final ApplyFailure failure;
  private final LogBeforeStore logBeforeStore;

  /** Whether {@link LogBeforeStore} has held back committed entries. */
  private boolean heldBack;

  /** What the state machine's own store holds: a later leader may know of fewer commits. */
  private long heldIndex;

  private long heldHash;

  /** The last entry that the state machine was given; and those of which it has told. */
  private long handed;

  private long answered;

  /** The heap of what was handed over and is not done yet, or more. */
  private long aheadBytes;

  /** The entry whose state was restored last. */
  private long base;

  /** The state machine had been given the entries up to here when its state went back last. */
  private long reached;

  /** Of committed entries that are not handed over, those up to here were told so. */
  private long refused;

  private long appliedIndex;

  private Listener listener = new Listener() {};
  private @Nullable Runnable beforeStateGoesBack;

  /** In force, as far as the state machine is. */
  private int version = 1;

  /** Set while nothing is handed over because the log may yet prove the state machine's store. */
  private @Nullable UnprovenStoreException unproven;

  /** Damage of the store that has not stopped this member; empty if there is none. */
  private String damage = "";

  private long damagedAt;

  public Applying(NodeContext node, NodePorts ports, PendingRequests requests) {
    this.node = node;
    this.ports = ports;
    this.requests = requests;
    this.loader = new LogLoader(node, ports, this::skips);
    this.failure = new ApplyFailure(node);
    this.logBeforeStore = new LogBeforeStore(node);
  }

  /** Of the state machine's behaviour, that is in force for what comes next. */
  public int version() {
    return version;
  }

  public void listen(Listener listener) {
    this.listener = listener;
  }

  /** A leader ends its lease before its state goes back; null: this member leads no longer. */
  public void beforeStateGoesBack(@Nullable Runnable action) {
    beforeStateGoesBack = action;
  }

  /** The last entry that the state machine has applied to its present state. */
  public long appliedIndex() {
    return appliedIndex;
  }

  /** Why nothing more is applied here; null while it applies. */
  public @Nullable StoppedApplying stopped() {
    return failure.why();
  }

  /** A state of this entry or a later one, from another member, lets this one go on; 0 if none. */
  public long awaitsStateAt() {
    return isDamaged() ? damagedAt : failure.awaitsStateAt(base, listener);
  }

  /** Whether this member applies although its store is damaged. It has no state to give. */
  public boolean isDamaged() {
    return !damage.isEmpty() && !failure.exists();
  }

  /** Describes that damage; empty if there is none. */
  public String damage() {
    return isDamaged() ? damage + " This member goes on until another one offers the state" : "";
  }

  /**
   * Another member has a verified state, so a damaged store can be given up. The member stops now,
   * because its later commits would cut the log that has to follow that state.
   */
  public void stateIsOffered() {
    if (isDamaged()) {
      threw(handed, new StateLostException(damage));
    }
  }

  /** True if the state of this snapshot is what is waited for. */
  public boolean wants(SnapshotDescriptor snapshot) {
    long awaited = awaitsStateAt();
    return awaited > 0 && snapshot.index() >= awaited && !isDamaged();
  }

  /** The last entry that the state machine was given: what it is given next comes behind. */
  public long handedIndex() {
    return handed;
  }

  /**
   * Whether the state of this entry is one that the state machine passes again, without a skipped
   * command. Nobody reads it, or acts on it.
   */
  public boolean isPast(long index) {
    return index < reached;
  }

  /** Returns false if a commit of the state machine's store has to wait for the log. */
  public boolean requestStoreCommit() {
    return ports.storedIndex() == Applier.NO_STORE || logBeforeStore.requestCommit(handed);
  }

  /** {@link LogBeforeStore#commitWaits}. */
  public boolean storeCommitWaits() {
    return logBeforeStore.commitWaits();
  }

  /** Hands over the entries that wait for a commit of the store, so their clients get results. */
  public void releaseHeldBack() {
    if (heldBack) {
      logBeforeStore.release();
      advance();
    }
  }

  /** The entry whose state the state machine was given last. */
  public long restoredIndex() {
    return base;
  }

  /** The entries that have a command skipped, of those that the state here could hold. */
  public List<LogEntry> skips() {
    return node.isWitness() ? List.of() : node.state().log().skips();
  }

  /**
   * Whether it takes more of the log to go on, or may: an entry that has the command skipped at
   * which the state machine threw, or the commit of one. Until that is known there may be no
   * snapshot.
   *
   * @param stateIsComing whether another member is giving this one a state, so that it will go on
   *     without a skip
   */
  public boolean needsMoreEntries(boolean stateIsComing) {
    List<LogEntry> skips = skips();
    boolean mayBeSkipped =
        !skips.isEmpty() && skips.get(skips.size() - 1).index() > node.state().commitIndex();
    return mayBeSkipped || unproven != null || (failure.canBeHelped(base) && !stateIsComing);
  }

  /**
   * The last committed entry that a stopped member has passed over. Its requests are answered, and
   * its commands are not needed before the state is restored. Returns 0 while the member applies,
   * and if it has to be restarted anyway.
   */
  public long passedOverIndex() {
    return failure.exists() && !failure.needsOperator() ? refused : 0;
  }

  // --- states

  /** The state machine is being given the state of this snapshot, in place of its own. */
  public void restored(long index) {
    base = index;
    handed = index;
    answered = index - 1;
    aheadBytes = 0;
    refused = index;
    unproven = null;
    damage = "";
    failure.restored(index);
  }

  /** The log stays: only the state is replaced, by one that was sent for that. */
  public void take(SnapshotDescriptor snapshot) {
    ports.restore(snapshot);
    restored(snapshot.index());
    listener.received(snapshot);
    advance();
  }

  private void restoreOwn() {
    if (beforeStateGoesBack != null) {
      beforeStateGoesBack.run();
    }
    reached = Math.max(reached, handed);
    SnapshotDescriptor own = node.state().snapshot();
    ports.restore(own == null ? beforeAnyCommand() : own);
    restored(node.state().snapshotIndex());
    failure.skipped();
    appliedIndex = Math.max(0, base - 1); // until it reports the restored state
  }

  private SnapshotDescriptor beforeAnyCommand() {
    return new SnapshotDescriptor(
        LogPosition.ZERO, ChainHash.EMPTY, node.state().configuration(), "", 0, "");
  }

  // --- what the state machine says

  public void applied(NodeCommand.Applied applied) {
    appliedIndex = Math.max(appliedIndex, applied.index());
    listener.applied();
    if (applied.heldIndex() > 0) {
      heldIndex = applied.heldIndex();
      heldHash = applied.heldHash();
    }
    answered = Math.max(answered, applied.index());
    if (applied.version() != version) {
      version = applied.version();
      node.observer().versionInForce(version);
    }
    if (handed < node.state().commitIndex() || !skips().isEmpty()) {
      advance();
    }
  }

  /**
   * The state machine threw, at this entry or when it was to restore the state of it. Told late, it
   * means a state that has been replaced since.
   */
  public void threw(long index, Throwable cause) {
    if (index < base) {
      return;
    }
    if (cause instanceof DamageFoundException) {
      damage = String.valueOf(cause.getMessage());
      damagedAt = index;
      node.observer().alarm(damage);
      return;
    }
    if (cause instanceof UnprovenStoreException store) {
      unproven = store;
      advance();
      return;
    }
    failure.threw(index, base, cause);
    stoppedAfter(Math.max(0, index - 1));
    advance();
  }

  /**
   * Called by a leader. If it is alone, the rest of the log that its store has seen will never
   * come: new commands would be taken for those that the store holds.
   */
  public void requireLogOfStore() {
    long last = node.state().log().lastIndex();
    if (!failure.exists()
        && heldIndex > last
        && node.state().configuration().others(node.self()).isEmpty()) {
      String why = "the state machine's store holds entries to %d, and the log ends at %d";
      threw(handed, new StateLostException(why.formatted(heldIndex, last)));
    }
  }

  /** Goes on from the store if the log proves it, and stops if it never will. */
  private void judge(UnprovenStoreException store, NodeState state) {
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

  // --- what is committed

  /**
   * The last entry of the log that is known to be committed since this member's state holds it: by
   * itself it may be unable to commit, if a member that it needs lacks just that state.
   */
  public long committedByState() {
    RaftLog log = node.state().log();
    boolean isInLog = heldIndex > node.state().commitIndex() && heldIndex <= log.lastIndex();
    return isInLog && log.hashAt(heldIndex) == heldHash ? heldIndex : 0;
  }

  /** Raises the commit index, and hands the newly committed entries to the state machine. */
  public void commitTo(long index) {
    if (node.state().commitTo(index)) {
      advance();
    }
  }

  /** Hands over what is committed and may be applied now. */
  private void advance() {
    NodeState state = node.state();
    heldBack = false;
    if (unproven != null) {
      judge(unproven, state);
    }
    if (unproven != null) {
      return;
    }
    ApplyRule.Verdict verdict = decide(state);
    if (verdict.restores()) {
      if (!failure.exists() && answered < handed) {
        return; // what it still says would be taken for the new state's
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

  /** The journal has answered. */
  public void read(NodeCommand.LogRead read) {
    if (loader.read(read)) {
      advance();
    }
  }

  /** Called often. */
  public void look() {
    if (failure.isRetryDue()) {
      restoreOwn();
      advance();
    } else if (loader.endsPause() || heldBack) {
      advance();
    }
  }

  /** The next entries are read while the state machine applies those before. */
  private void handUnloaded(NodeState state, long through) {
    if (answered >= handed || handed == 0) { // a start without a snapshot restores nothing
      aheadBytes = 0;
      hand(state, loader.load(handed, through), loader::entry);
    }
    loader.load(handed, through);
  }

  private void hand(NodeState state, long through, LongFunction<LogEntry> log) {
    if (through <= handed) {
      return;
    }
    // What is skipped, and the entry that has it skipped, go together.
    long mostBytes = skips().isEmpty() ? MOST_BYTES_AHEAD : Long.MAX_VALUE;
    if (aheadBytes >= mostBytes) {
      aheadBytes = state.log().heapBytes(Math.max(answered, state.log().base().index()), handed);
    }
    List<LogEntry> entries = new ArrayList<>();
    long end = handed;
    while (end < through && aheadBytes < mostBytes) {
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

  /** What is committed behind the place where applying has stopped has no result here. */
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
