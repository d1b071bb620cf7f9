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
import io.pekkoraft.persistence.file.TransientIoException;
import io.pekkoraft.persistence.file.UnreadableBlockException;
import io.pekkoraft.persistence.snapshot.FileList;
import io.pekkoraft.persistence.snapshot.ListedState;
import io.pekkoraft.persistence.snapshot.SnapshotDamagedException;
import io.pekkoraft.persistence.snapshot.SnapshotFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies committed entries to the state machine, in order, and answers the requests that wait for
 * them. If the state machine throws, a command may be partly applied, so no further entry is
 * applied until the state has been restored.
 *
 * <p>Used only by the thread that runs the state machine. Each method returns the message, if any,
 * that the caller has to send to the member.
 */
public final class Applier {
  private static final Logger LOG = LoggerFactory.getLogger(Applier.class);

  /** The {@link #storedIndex} of a state machine that keeps its state only in memory. */
  public static final long NO_STORE = -1;

  /** The {@link #storedIndex} of a store that is not open yet or is unusable. */
  public static final long UNKNOWN = Long.MAX_VALUE;

  private static final byte[] NOTHING = {};
  private static final int[] NO_RESULTS = {};

  private final MachineAdapter machine;
  private final SnapshotFileAccess files;
  private final StateWriting writing;
  private final QueryAnswers answers;

  /** The state machine's own store, or null if the state is only in memory. */
  private final @Nullable OwnStore store;

  private final ResultHistory history;
  private final ResultRecorder results;

  private final EffectWatch effects;

  /** The entry at which a table's refusal has escaped, or 0; see {@link TableLimits}. */
  private long fullTableIndex;

  private EffectRunner effectRunner = new EffectRunner();
  private ProtocolState own = new ProtocolState();
  private volatile KeyRoom keyRoom = KeyRoom.UNUSED;
  private volatile UnreadableCommands unreadable = UnreadableCommands.IRRELEVANT;
  private long appliedIndex;
  private long appliedHash = ChainHash.EMPTY;

  /** The serialized initial state, for a rollback before the first snapshot. */
  private byte @Nullable [] initialState;

  private @Nullable String stopped;
  private @Nullable StateLostException reportedDamage;

  /** Creates an applier for a state machine that requests no effects. */
  public Applier(MachineAdapter machine, SnapshotFileAccess files, GroupIdentity group) {
    this(machine, files, group, new EffectWatch(() -> 0), new ResultHistory());
  }

  public Applier(
      MachineAdapter machine,
      SnapshotFileAccess files,
      GroupIdentity group,
      EffectWatch effects,
      ResultHistory history) {
    this.effects = effects;
    this.history = history;
    this.results = new ResultRecorder(machine, history);
    this.machine = machine;
    this.files = files;
    this.writing = new StateWriting(machine, files);
    DurableState durable = machine.store();
    this.answers = new QueryAnswers(machine, durable);
    this.store =
        durable == null ? null : new OwnStore(durable, machine, group, history.verdictInStore());
  }

  /**
   * Returns the index of the last applied entry. A state machine's own store may be further ahead.
   */
  public long appliedIndex() {
    return appliedIndex;
  }

  /** Returns the index of the last entry that the state includes. */
  public long stateIndex() {
    return Math.max(appliedIndex, store == null ? 0 : store.index());
  }

  /**
   * Returns the last index that the state machine's store has committed, or {@link #NO_STORE} or
   * {@link #UNKNOWN}. Thread-safe, so that the value is available even if the state machine hangs.
   */
  public long storedIndex() {
    return store == null ? NO_STORE : store.usableIndex();
  }

  /** Returns the size of the state machine's store, or 0 if it has no store. Thread-safe. */
  public long storedBytes() {
    return store == null ? 0 : store.sizeBytes();
  }

  /** Returns the hashes of the results. Thread-safe. */
  public ResultHistory results() {
    return history;
  }

  /** Records a digest of the whole state, which takes time in proportion to its size. */
  public void noteState() {
    if (stopped == null) {
      results.noteState();
    }
  }

  /**
   * Returns how full the table of idempotency keys was at the last report to the member.
   * Thread-safe.
   */
  public KeyRoom keyRoom() {
    return keyRoom;
  }

  /** See {@link RunningQuery#reportWaiters}. Thread-safe. */
  public boolean hasWaiters() {
    return answers.hasWaiters();
  }

  /** Returns the rule for unreadable commands, as of the last report to the member. Thread-safe. */
  public UnreadableCommands unreadableCommands() {
    UnreadableCommands known = unreadable;
    return known == UnreadableCommands.IRRELEVANT && machine.isTyped()
        ? UnreadableCommands.PASSED_OVER
        : known;
  }

  /** Thread-safe. */
  public EffectWatch effects() {
    return effects;
  }

  /** The newest version that the state machine knows. */
  public int version() {
    return machine.version();
  }

  /** See {@link UsesAgenda#agendaVersion}. */
  public int agendaVersion() {
    return machine.agendaVersion();
  }

  /** Returns the replicated state that the protocol keeps beside the state machine's state. */
  public ProtocolState own() {
    return own;
  }

  /**
   * Applies committed entries and answers their requests. A command is not applied if a {@code
   * SKIP} entry in the same batch refers to it.
   *
   * @return the message for the member, or null if there is none
   */
  public @Nullable NodeCommand apply(
      List<LogEntry> entries, List<@Nullable ClientRequest> requests) {
    NodeCommand failure = null;
    if (stopped == null && store != null && !store.isOpen()) {
      failure = open(store, entries);
    } else if (stopped == null && store == null && appliedIndex == 0 && initialState == null) {
      initialState = new SnapshotSource.Live(machine, own).inMemory();
    }
    Set<Long> skipped = SkippedEntry.indexesIn(entries);
    long firstSkipped = skipped.isEmpty() ? Long.MAX_VALUE : Collections.min(skipped);
    long lastSkip = skipped.isEmpty() ? 0 : lastSkipIn(entries);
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
          advancePastStored(entry, requests.get(i));
          continue;
        }
      }
      Set<Integer> skippedParts =
          !skipped.isEmpty() && skipped.contains(entry.index())
              ? SkippedEntry.partsIn(entries, entry)
              : Set.of();
      boolean isSkipped = skippedParts.contains(SkippedEntry.WHOLE);
      byte[] result = NOTHING;
      Outcome ofSession = null;
      boolean isSession = entry.kind() == LogEntry.Kind.SESSION && !entry.lacksPayload();
      if (stopped == null && (isSession || (entry.kind() == LogEntry.Kind.COMMAND && !isSkipped))) {
        try {
          own.limits().beginEntry(entry.index() == fullTableIndex);
          if (isSession) {
            ofSession = own.apply(entry, skippedParts, machine);
            result = ofSession instanceof Outcome.Committed done ? done.result() : NOTHING;
          } else {
            result = own.applyCommand(entry, machine);
          }
        } catch (Throwable e) {
          stopped = "the state machine failed at this entry, " + entry.index() + ": " + e;
          failure =
              new NodeCommand.StateMachineFailed(entry.index(), own.part(), explainApply(entry, e));
        }
      }
      boolean isSettled = entry.index() < firstSkipped || entry.index() >= lastSkip;
      if (stopped == null && !results.record(entry, result, isSettled)) {
        ResultChangedException changed = new ResultChangedException();
        stopped = changed.getMessage() + " (entry " + entry.index() + ")";
        failure = new NodeCommand.StateMachineFailed(entry.index(), changed);
        ofSession = null;
        machine.applied(entry, result); // so that the test kit can show both results
      }
      if (stopped == null) {
        appliedIndex = entry.index();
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
    answers.entriesEnded(stopped == null);
    if (stopped != null || entries.isEmpty()) {
      return failure;
    }
    return applied();
  }

  private Throwable explainApply(LogEntry entry, Throwable thrown) {
    if (!own.limits().haveCaused(thrown)) {
      return store == null ? thrown : store.explain(thrown);
    }
    LOG.warn(
        "The state machine did not handle a full table at entry {}. The member applies its log"
            + " again, and timers and effects are limited only by the heap from now on",
        entry.index(),
        thrown);
    fullTableIndex = entry.index();
    return new TableFullException(thrown);
  }

  private static long lastSkipIn(List<LogEntry> entries) {
    return entries.stream()
        .filter(entry -> entry.kind() == LogEntry.Kind.SKIP)
        .mapToLong(LogEntry::index)
        .max()
        .orElse(0);
  }

  // --- state machines with their own store

  /** Opens the store before the first entry is applied, if no snapshot was restored. */
  private @Nullable NodeCommand open(OwnStore of, List<LogEntry> entries) {
    try {
      StatePosition found = resetToLastCommit(of, 0, ChainHash.EMPTY);
      history.resume(found.index(), found.hash());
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

  /** Resets the state to the store's last commit. See {@link OwnStore#rollBack}. */
  private StatePosition resetToLastCommit(OwnStore of, long index, long hash) throws IOException {
    StatePosition found = of.rollBack(index, hash);
    own = found.own();
    effectRunner = new EffectRunner();
    return found;
  }

  /**
   * Advances past an entry that the store already includes. The entry is not applied again, so a
   * request that waits for it gets no result.
   */
  private void advancePastStored(LogEntry entry, @Nullable ClientRequest request) {
    appliedIndex = entry.index();
    appliedHash = entry.hash();
    machine.held(entry);
    if (request != null) {
      request.complete(unapplied(entry, "its result was lost in a restart"));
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
    reportedDamage = null;
    try {
      from.setAsideIfDamaged(snapshot, files);
      StatePosition found = resetToLastCommit(from, index, snapshot.chainHash());
      if (found.reaches(index, snapshot.chainHash())) {
        appliedIndex = index;
        appliedHash = snapshot.chainHash();
        stopped = null;
        history.resume(found.index(), found.hash());
        // If the store was written before the group was recovered, restored or formed again, commit
        // it under the group's new identity now. Until then, only a matching log entry proves that
        // the store belongs to this group, and compaction may delete that entry.
        NodeCommand marked = from.isOfThisGroup() ? null : commit(from);
        return marked instanceof NodeCommand.StateMachineFailed ? marked : applied(index);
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
            ? failed(index, from.explain(failed.cause()))
            : committed;
      }
    }
    return report;
  }

  // --- reads and effects

  /**
   * Answers reads from the current state, or rejects them if a command may be partly applied.
   *
   * @return the message for the member, or null if there is none
   */
  public @Nullable NodeCommand query(List<ReadRequest> reads) {
    try {
      ChangedByReaderException changed = answers.answer(reads, stateIndex(), stopped);
      return changed == null ? null : stopToRebuild(changed);
    } catch (VirtualMachineError fatal) {
      return new NodeCommand.StateMachineFailed(appliedIndex, fatal);
    }
  }

  private NodeCommand stopToRebuild(ChangedByReaderException changed) {
    stopped = String.valueOf(changed.getMessage());
    return new NodeCommand.StateMachineFailed(appliedIndex, changed);
  }

  QueryAnswers answers() {
    return answers;
  }

  boolean isStopped() {
    return stopped != null;
  }

  /**
   * Returns a message for the member if a query, a commit, an export or a check has found a
   * transient error or damage in the store, or if a check or a snapshot has changed the state.
   */
  public @Nullable NodeCommand checkStore() {
    ComparedByValue values = machine.comparedByValue();
    ChangedByReaderException changed = values == null ? null : values.takeChange();
    if (changed != null && stopped == null) {
      return stopToRebuild(changed);
    }
    Throwable storeError = answers.takeStoreError();
    if (storeError != null && stopped == null) {
      return failed(appliedIndex, storeError);
    }
    StateLostException lost = stopped == null && store != null ? store.damage() : null;
    boolean isReported = reportedDamage != null && !reportedDamage.hasPassed();
    if (lost == null || appliedIndex == 0 || isReported) {
      return null;
    }
    reportedDamage = lost;
    return new NodeCommand.StateMachineFailed(appliedIndex, new DamageFoundException(lost));
  }

  /**
   * Starts or retries the pending effects. Called only on the leader.
   *
   * @return the requests that record completed effects in the log
   */
  public List<ClientRequest> carryOut() {
    return stopped == null && stateIndex() == appliedIndex
        ? effectRunner.poll(own.effects(), machine, effects.nowNanos())
        : List.of();
  }

  private NodeCommand.Applied applied() {
    return applied(appliedIndex + 1);
  }

  /**
   * @param heldFrom the lowest index at which the store's last commit is reported as held
   */
  private NodeCommand.Applied applied(long heldFrom) {
    unreadable = own.unreadableCommands();
    effects.show(own.effects());
    keyRoom = own.sessions().keyRoom(machine.varyingResults());
    machine.sessionsUse(own.sessions().bytes(), keyRoom.limitBytes(), own.sessions()::knowsKey);
    StatePosition ahead = store == null ? null : store.commitWith(heldFrom);
    return new NodeCommand.Applied(
        appliedIndex,
        own.logTimeNanos(),
        own.dueNanos(),
        own.effectIndex(),
        own.version(),
        NO_RESULTS,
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
   * Takes a snapshot, unless a command may be partly applied.
   *
   * @param background runs the tasks that write captured states, in order and on another thread
   * @return the message for the member, or null if the background task will return it
   */
  public @Nullable NodeCommand takeSnapshot(Consumer<Supplier<NodeCommand>> background) {
    if (stopped == null && store != null && appliedIndex == stateIndex()) {
      return noteStoreError(store.beginCommit(appliedIndex, appliedHash, own, background));
    }
    return commitOrWrite(background);
  }

  /**
   * Records a transient store error that made a commit fail. On an idle member, no command or query
   * would discover that error.
   */
  private @Nullable NodeCommand noteStoreError(@Nullable NodeCommand ofCommit) {
    if (ofCommit instanceof NodeCommand.SnapshotNotTaken failed) {
      answers.noteIfTransient(failed.cause().getCause());
    }
    return ofCommit;
  }

  private @Nullable NodeCommand commitOrWrite(Consumer<Supplier<NodeCommand>> background) {
    if (stopped != null) {
      return new NodeCommand.SnapshotNotTaken(new SnapshotLaterException(stopped));
    }
    return store != null
        ? noteStoreError(commit(store))
        : writing.write(appliedIndex, own, false, background);
  }

  /**
   * Like {@link #takeSnapshot}. If the state machine has its own store, that store is also
   * exported, so that it can be sent to another member.
   */
  public @Nullable NodeCommand takeSnapshotToSend(Consumer<Supplier<NodeCommand>> background) {
    NodeCommand taken = commitOrWrite(background);
    if (store == null || !(taken instanceof NodeCommand.SnapshotTaken)) {
      return taken;
    }
    return stateIndex() > appliedIndex
        ? new NodeCommand.SnapshotNotTaken(
            new SnapshotLaterException("the store is still ahead of the applied log"))
        : writing.write(appliedIndex, own, /* mayBeList= */ true, background);
  }

  /**
   * Replaces the current state with a snapshot.
   *
   * @param snapshot the snapshot; index 0 without a file denotes the initial state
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
      return restore(snapshot.index(), snapshot.chainHash(), in);
    } catch (IOException e) {
      if (TransientIoException.isCauseOf(e)) {
        return failed(snapshot.index(), e);
      }
      // A snapshot that is a list of files shares those files with the store. So if such a snapshot
      // is damaged, the store counts as damaged too.
      return (e instanceof SnapshotDamagedException || e instanceof UnreadableBlockException)
              && FileList.isList(snapshot.file())
          ? failed(snapshot.index(), new StateLostException(String.valueOf(e.getMessage()), e))
          : new NodeCommand.StorageFailed(e);
    }
  }

  private NodeCommand restoreFirst() {
    byte[] state = initialState;
    if (state == null) {
      return failed(0, new IOException("the state before the first command could not be written"));
    }
    return restore(0, ChainHash.EMPTY, new ByteArrayInputStream(state));
  }

  private NodeCommand restore(long index, long chainHash, InputStream in) {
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
      effectRunner = new EffectRunner(); // the same id may now denote a different effect
      appliedIndex = index;
      stopped = null;
      history.restored(index, chainHash);
      return applied();
    } catch (Throwable e) {
      return failed(index, explainRestore(e));
    }
  }

  /**
   * A snapshot is verified just before it is restored. So a failed read during the restore is
   * transient, and the verification of the next attempt decides whether the file has a bad block.
   */
  private Throwable explainRestore(Throwable thrown) {
    if (thrown instanceof UnreadableBlockException
        || thrown.getCause() instanceof UnreadableBlockException) {
      return new TransientIoException(String.valueOf(thrown.getMessage()), thrown);
    }
    return store == null ? thrown : store.explain(thrown);
  }

  private NodeCommand failed(long index, Throwable cause) {
    if (store != null) {
      store.markUnusable();
    }
    stopped = "the state machine cannot restore the state of entry " + index + ": " + cause;
    return new NodeCommand.StateMachineFailed(index, cause);
  }
}
