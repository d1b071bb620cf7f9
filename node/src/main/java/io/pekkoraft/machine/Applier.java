package io.pekkoraft.machine;

import io.pekkoraft.api.DurableState;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.callback.UserCode;
import io.pekkoraft.layout.SkippedEntry;
import io.pekkoraft.log.ChainHash;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.KeyRoom;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.ReadRequest;
import io.pekkoraft.persistence.snapshot.FileList;
import io.pekkoraft.persistence.snapshot.ListedState;
import io.pekkoraft.persistence.snapshot.SnapshotDamagedException;
import io.pekkoraft.persistence.snapshot.SnapshotFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies committed entries to the state machine, in order, and answers the requests that wait for
 * them. If the state machine throws, its state may hold half of a command, so nothing more is
 * applied until another state is restored.
 *
 * <p>Used only by the thread that runs the state machine. Each method returns the message, if any,
 * that the caller has to send to the member.
 */
public final class Applier {
  private static final Logger LOG = LoggerFactory.getLogger(Applier.class);

  /** In place of a {@link #storedIndex}: the state is in memory alone. */
  public static final long NO_STORE = -1;

  /** In place of a {@link #storedIndex}: the store was not asked yet, or is of no use. */
  public static final long UNKNOWN = Long.MAX_VALUE;

  private static final byte[] NOTHING = {};
  private static final int[] NO_RESULTS = {};

  private final MachineAdapter machine;
  private final SnapshotFileAccess files;
  private final StateWriting writing;
  private final QueryAnswers answers;

  /** Null if the state is in memory alone. */
  private final @Nullable OwnStore store;

  private EffectRunner carryingOut = new EffectRunner();
  private ProtocolState own = new ProtocolState();
  private volatile KeyRoom keyRoom = KeyRoom.UNUSED;
  private long appliedIndex;
  private long appliedHash = ChainHash.EMPTY;

  /** The state before any command, for the case that there is no snapshot to go back to. */
  private byte @Nullable [] first;

  private @Nullable String stopped;
  private boolean hasReportedDamage;

  public Applier(MachineAdapter machine, SnapshotFileAccess files, GroupIdentity group) {
    this.machine = machine;
    this.files = files;
    this.writing = new StateWriting(machine, files);
    DurableState durable = machine.store();
    this.answers = new QueryAnswers(machine, durable);
    this.store = durable == null ? null : new OwnStore(durable, machine, group);
  }

  /** The last entry that was applied; the state may hold more, if it is in a store of its own. */
  public long appliedIndex() {
    return appliedIndex;
  }

  /** The last entry whose effect the state holds. */
  public long stateIndex() {
    return Math.max(appliedIndex, store == null ? 0 : store.index());
  }

  /**
   * The last entry that the state machine's own store has committed; {@link #NO_STORE} or {@link
   * #UNKNOWN} otherwise. For any thread: a state machine that hangs in a command tells nothing.
   */
  public long storedIndex() {
    return store == null ? NO_STORE : store.usableIndex();
  }

  /** The size of the state machine's own store, or 0. For any thread. */
  public long storedBytes() {
    return store == null ? 0 : store.sizeBytes();
  }

  /** How full the table of idempotency keys was at the last report, for any thread. */
  public KeyRoom keyRoom() {
    return keyRoom;
  }

  /** The newest version that the state machine knows. */
  public int version() {
    return machine.version();
  }

  /** What the state has beside that of the state machine. */
  public ProtocolState own() {
    return own;
  }

  /**
   * Applies committed entries, and answers the requests that wait for them. Those entries that one
   * of them has skipped have no effect.
   *
   * @return null if there is nothing to say
   */
  public @Nullable NodeCommand apply(
      List<LogEntry> entries, List<@Nullable ClientRequest> requests) {
    NodeCommand failure = null;
    if (stopped == null && store != null && !store.isOpen()) {
      failure = open(store, entries);
    } else if (stopped == null && store == null && appliedIndex == 0 && first == null) {
      first = writing.inMemory(own);
    }
    Set<Long> skipped = SkippedEntry.indexesIn(entries);
    int[] results = new int[entries.size()];
    boolean hasResults = skipped.isEmpty(); // else they are of two histories
    for (int i = 0; i < entries.size(); i++) {
      LogEntry entry = entries.get(i);
      if (stopped == null && store != null && store.isOpen()) {
        String wrong = store.contradiction(entry);
        if (wrong != null) {
          stopped = wrong;
          store.markUnusable();
          failure =
              new NodeCommand.StateMachineFailed(entry.index(), new StateLostException(wrong));
        } else if (entry.index() <= store.index()) {
          passBy(entry, requests.get(i));
          hasResults = false;
          continue;
        }
      }
      boolean isSkipped = !skipped.isEmpty() && skipped.contains(entry.index());
      byte[] result = NOTHING;
      Outcome ofSession = null;
      boolean isSession = entry.kind() == LogEntry.Kind.SESSION && !entry.lacksPayload();
      if (stopped == null && (isSession || (entry.kind() == LogEntry.Kind.COMMAND && !isSkipped))) {
        try {
          if (isSession) {
            ofSession = own.apply(entry, isSkipped, machine);
            result = ofSession instanceof Outcome.Committed done ? done.result() : NOTHING;
          } else {
            result = own.applyCommand(entry, machine);
          }
        } catch (Throwable e) {
          stopped = "the state machine failed at this entry, " + entry.index() + ": " + e;
          Throwable cause = store == null ? e : store.explain(e);
          failure = new NodeCommand.StateMachineFailed(entry.index(), cause);
        }
      }
      if (stopped == null) {
        appliedIndex = entry.index();
        try {
          results[i] = hash(result);
        } catch (Throwable e) {
          UserCode.rethrowIfFatal(e);
          LOG.warn("hashOfState threw, so the members' states are not compared this time", e);
          hasResults = false;
        }
        appliedHash = entry.hash();
        machine.applied(entry, result);
      }
      ClientRequest request = requests.get(i);
      if (request != null && ofSession != null) {
        request.complete(ofSession);
      } else if (request != null) {
        request.complete(isSkipped ? skippedOutcome(entry) : outcome(entry, result));
      }
    }
    if (stopped != null || entries.isEmpty()) {
      return failure;
    }
    return applied(hasResults ? results : NO_RESULTS);
  }

  private int hash(byte[] result) {
    VaryingResults varying = machine.varyingResults();
    long hash =
        varying == null ? ChainHash.xxh64(result, 0, result.length, 0) : varying.digestOf(result);
    if (appliedIndex % ResultHashes.BLOCK == 0) {
      hash ^= machine.stateHash();
    }
    return Long.hashCode(hash);
  }

  // --- a state in a store of its own

  /** Before the first entry, if there is no snapshot. */
  private @Nullable NodeCommand open(OwnStore of, List<LogEntry> entries) {
    try {
      goBack(of, 0, ChainHash.EMPTY);
      return null;
    } catch (Throwable e) {
      stopped = "the state machine's store cannot be used: " + e;
      boolean hasOwnRemedy =
          UserCode.isFatal(e)
              || e instanceof LocalFailure
              || e instanceof StateLostException
              || e instanceof UnprovenStoreException
              || e instanceof UnknownVersionException;
      return new NodeCommand.StateMachineFailed(
          entries.get(0).index(), hasOwnRemedy ? e : new StoreNotOpenedException(e));
    }
  }

  /** The state is that of the store's last commit now. See {@link OwnStore#rollBack}. */
  private StatePosition goBack(OwnStore of, long index, long hash) throws IOException {
    StatePosition found = of.rollBack(index, hash);
    own = found.own();
    carryingOut = new EffectRunner();
    return found;
  }

  /** The store has this entry already. Its request was made before this start, or in a lost log. */
  private void passBy(LogEntry entry, @Nullable ClientRequest request) {
    appliedIndex = entry.index();
    appliedHash = entry.hash();
    machine.held(entry);
    if (request != null) {
      request.complete(unapplied(entry, "its answer was lost with an earlier start"));
    }
  }

  private NodeCommand commit(OwnStore to) {
    try {
      if (appliedIndex == stateIndex()) {
        to.commit(appliedIndex, appliedHash, own);
      }
      return new NodeCommand.SnapshotTaken(appliedIndex, "", 0, "");
    } catch (IOException e) {
      return new NodeCommand.SnapshotNotTaken(e);
    } catch (VirtualMachineError fatal) {
      return new NodeCommand.StateMachineFailed(appliedIndex, fatal);
    }
  }

  private NodeCommand restore(OwnStore from, SnapshotDescriptor snapshot) {
    long index = snapshot.index();
    hasReportedDamage = false;
    try {
      from.setAsideIfDamaged(snapshot, files);
      StatePosition found = goBack(from, index, snapshot.chainHash());
      if (found.reaches(index, snapshot.chainHash())) {
        appliedIndex = index;
        appliedHash = snapshot.chainHash();
        stopped = null;
        // A proven store is marked as this group's now: the proof may be cut from the log later.
        NodeCommand marked = from.isOfThisGroup() ? null : commit(from);
        return marked instanceof NodeCommand.StateMachineFailed ? marked : applied(NO_RESULTS);
      }
      if (!snapshot.hasState()) {
        return failed(
            index,
            new StateLostException(
                "its store ends at entry %d, and the log begins after %d"
                    .formatted(found.index(), index)));
      }
    } catch (Throwable e) {
      return failed(index, e);
    }
    NodeCommand report = restoreFile(snapshot);
    if (report instanceof NodeCommand.Applied) {
      appliedHash = snapshot.chainHash();
      from.forgetCommit();
      NodeCommand committed = commit(from);
      if (!(committed instanceof NodeCommand.SnapshotTaken)) {
        return committed instanceof NodeCommand.SnapshotNotTaken failed
            ? failed(index, failed.cause())
            : committed;
      }
    }
    return report;
  }

  // --- reads and effects

  /**
   * Answers reads by the present state, unless that may hold a half of a command.
   *
   * @return null if there is nothing to say
   */
  public @Nullable NodeCommand query(List<ReadRequest> reads) {
    try {
      answers.answer(reads, stateIndex(), stopped);
      return null;
    } catch (VirtualMachineError fatal) {
      return new NodeCommand.StateMachineFailed(appliedIndex, fatal);
    }
  }

  QueryAnswers answers() {
    return answers;
  }

  boolean isStopped() {
    return stopped != null;
  }

  /** Reports what a query, a commit, an export or a check has found wrong with the store. */
  public @Nullable NodeCommand checkStore() {
    Throwable diskFull = answers.takeDiskFull();
    if (diskFull != null && stopped == null) {
      return failed(appliedIndex, diskFull);
    }
    StateLostException lost = stopped == null && store != null ? store.damage() : null;
    if (lost == null || appliedIndex == 0 || hasReportedDamage) {
      return null;
    }
    hasReportedDamage = true;
    return new NodeCommand.StateMachineFailed(appliedIndex, new DamageFoundException(lost));
  }

  /**
   * Goes on with the effects of what is applied. On the leader alone.
   *
   * @return what to append; may be empty
   */
  public List<ClientRequest> carryOut() {
    return stopped == null && stateIndex() == appliedIndex
        ? carryingOut.goOn(own.effects().waiting(), machine::carryOut)
        : List.of();
  }

  private NodeCommand.Applied applied(int[] results) {
    keyRoom = own.sessions().keyRoom(machine.varyingResults());
    machine.sessionsUse(own.sessions().bytes(), keyRoom.limitBytes(), own.sessions()::knowsKey);
    StatePosition ahead = store == null ? null : store.commitAfter(appliedIndex);
    return new NodeCommand.Applied(
        appliedIndex,
        own.logTimeNanos(),
        own.dueNanos(),
        own.effectIndex(),
        own.version(),
        results,
        ahead == null ? 0 : ahead.index(),
        ahead == null ? 0 : ahead.hash(),
        own.epoch(),
        own.needsEpoch());
  }

  private static Outcome skippedOutcome(LogEntry entry) {
    return skippedOutcome(entry.index());
  }

  static Outcome skippedOutcome(long index) {
    return new Outcome.Rejected("entry " + index + " is skipped on all members");
  }

  private Outcome outcome(LogEntry entry, byte[] result) {
    return stopped == null
        ? new Outcome.Committed(entry.index(), result)
        : unapplied(entry, stopped);
  }

  /** The outcome of a committed entry that this member does not apply. */
  public static Outcome unapplied(LogEntry entry, String why) {
    return entry.kind().mayHoldCommand()
        ? new Outcome.Indeterminate("committed, and not applied here: " + why)
        : new Outcome.Committed(entry.index(), NOTHING);
  }

  /**
   * Makes a snapshot of the state, unless that may hold a half of a command.
   *
   * @param beside does the writing, by another thread, if the state was captured for that; in the
   *     order in which it is told
   * @return null if there is nothing to say yet
   */
  public @Nullable NodeCommand takeSnapshot(Consumer<Supplier<NodeCommand>> beside) {
    if (stopped == null && store != null && appliedIndex == stateIndex()) {
      return store.beginCommit(appliedIndex, appliedHash, own, beside);
    }
    return commitOrWrite(beside);
  }

  private @Nullable NodeCommand commitOrWrite(Consumer<Supplier<NodeCommand>> beside) {
    if (stopped != null) {
      return new NodeCommand.SnapshotNotTaken(new SnapshotLaterException(stopped));
    }
    return store != null ? commit(store) : writing.write(appliedIndex, own, false, beside);
  }

  /**
   * As {@link #takeSnapshot}; a state that is in a store of its own is written to a file too, for
   * another member.
   */
  public @Nullable NodeCommand takeSnapshotToSend(
      boolean mayBeList, Consumer<Supplier<NodeCommand>> beside) {
    NodeCommand taken = commitOrWrite(beside);
    if (store == null || !(taken instanceof NodeCommand.SnapshotTaken)) {
      return taken;
    }
    return stateIndex() > appliedIndex
        ? new NodeCommand.SnapshotNotTaken(
            new SnapshotLaterException("the log has yet to reach the state"))
        : writing.write(appliedIndex, own, mayBeList, beside);
  }

  /**
   * Puts the state of a snapshot in place of the present one.
   *
   * @param snapshot of index 0, and without a file, for the state before any command
   */
  public NodeCommand restore(SnapshotDescriptor snapshot) {
    if (store != null) {
      return restore(store, snapshot);
    }
    return snapshot.index() == 0 ? restoreFirst() : restoreFile(snapshot);
  }

  private NodeCommand restoreFile(SnapshotDescriptor snapshot) {
    try (InputStream in =
        files.open(new SnapshotFile(snapshot.file(), snapshot.length(), snapshot.contentHash()))) {
      return restore(snapshot.index(), in);
    } catch (IOException e) {
      // A list shares its files with the store, so it is replaced as a damaged store is.
      return e instanceof SnapshotDamagedException && FileList.isList(snapshot.file())
          ? failed(snapshot.index(), new StateLostException(String.valueOf(e.getMessage())))
          : new NodeCommand.StorageFailed(e);
    }
  }

  private NodeCommand restoreFirst() {
    byte[] state = first;
    if (state == null) {
      return failed(0, new IOException("the state before the first command could not be written"));
    }
    return restore(0, new ByteArrayInputStream(state));
  }

  private NodeCommand restore(long index, InputStream in) {
    try {
      SessionSnapshot.Parts parts = SessionSnapshot.read(in);
      UnknownVersionException.check(parts.own().version(), machine);
      machine.useVersion(parts.own().version());
      if (in instanceof ListedState listed) {
        machine.restoreFiles(listed.files());
      } else {
        machine.restore(index, parts.state());
      }
      own = parts.own();
      carryingOut = new EffectRunner(); // what has the same place may be another effect now
      appliedIndex = index;
      stopped = null;
      return applied(NO_RESULTS);
    } catch (Throwable e) {
      return failed(index, e);
    }
  }

  private NodeCommand failed(long index, Throwable cause) {
    if (store != null) {
      store.markUnusable();
    }
    stopped = "the state machine cannot restore the state of entry " + index + ": " + cause;
    return new NodeCommand.StateMachineFailed(index, cause);
  }
}
