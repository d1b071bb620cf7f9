package io.pekkoraft.machine;

import io.pekkoraft.api.DurableState;
import io.pekkoraft.api.PreparedCommit;
import io.pekkoraft.callback.UserCode;
import io.pekkoraft.layout.SkippedEntry;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.persistence.snapshot.SnapshotFile;
import io.pekkoraft.persistence.snapshot.StoredVerdict;
import java.io.IOException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a state machine's {@link DurableState}. Tracks the log position of the store's last commit,
 * and checks that the commit belongs to this group and this log. Used by the thread of the {@link
 * Applier}.
 *
 * <p>A store that was written before the group was recovered, restored or formed again belongs to
 * another <em>incarnation</em> of the group. Such a store is never overwritten, because it may hold
 * the only copy of some writes.
 */
final class OwnStore {
  private final DurableState state;
  private final MachineAdapter machine;
  private final GroupIdentity group;
  private final VerdictInStore verdict;

  /** The position of the last commit, or null until the store is opened. */
  private @Nullable StatePosition stored;

  private volatile long usableIndex = Applier.UNKNOWN;
  private @Nullable BackgroundCommit background;
  private volatile long sizeBytes;

  OwnStore(
      DurableState state, MachineAdapter machine, GroupIdentity group, VerdictInStore verdict) {
    this.verdict = verdict;
    this.state = state;
    this.machine = machine;
    this.group = group;
  }

  /** Returns whether the position of the last commit has been read. */
  boolean isOpen() {
    return stored != null;
  }

  /** The last entry that the store holds; 0 if it is not open. */
  long index() {
    return stored == null ? 0 : stored.index();
  }

  /**
   * A thread-safe variant of {@link #index}. Returns {@link Applier#UNKNOWN} if the store is not
   * open or is unusable.
   */
  long usableIndex() {
    return usableIndex;
  }

  /** Returns the last known {@link DurableState#sizeBytes}. Thread-safe. */
  long sizeBytes() {
    return sizeBytes;
  }

  /** Marks the store as unusable until the next rollback or commit. */
  void markUnusable() {
    usableIndex = Applier.UNKNOWN;
  }

  /** False if the last commit was made by another incarnation of the group. */
  boolean isOfThisGroup() {
    return stored != null && stored.group().equals(group);
  }

  /** Returns the last commit if it includes the given index, otherwise null. */
  @Nullable StatePosition commitWith(long index) {
    return stored != null && stored.index() >= index ? stored : null;
  }

  /**
   * Rolls the state back to the last commit. A store from another incarnation of the group is
   * accepted only if its last commit has the given index and hash, which come from the committed
   * part of the log.
   */
  StatePosition rollBack(long index, long hash) throws IOException {
    finishBackgroundCommit();
    byte[] position = rollBackUndamaged();
    StatePosition found =
        position == null ? StatePosition.before(group) : StatePosition.read(position);
    if (!found.group().hasSameNames(group)) {
      throw new IOException(
          "the state machine's store belongs to the group %s, not to %s: give each member of each"
                  .formatted(found.group(), group)
              + " group a store of its own, or move this one aside");
    }
    if (!found.group().equals(group) && (found.index() != index || found.hash() != hash)) {
      throw new UnprovenStoreException(found.group(), found.index(), found.hash());
    }
    UnknownVersionException.check(found.own().version(), machine);
    machine.useVersion(found.own().version());
    sizeBytes = state.sizeBytes();
    // A recovery chooses the state to go on with, so an earlier incarnation's verdict is void.
    verdict.setCommitted(found.group().equals(group) ? found.verdict() : null);
    if (stored == null) {
      verdict.opened();
    }
    stored = found;
    usableIndex = found.index();
    return found;
  }

  /**
   * Describes how the entry conflicts with the store's state, or returns null if there is no
   * conflict.
   */
  @Nullable String contradiction(LogEntry entry) {
    if (stored == null) {
      return null;
    }
    if (entry.index() == stored.index() && entry.hash() != stored.hash()) {
      return "the state machine's store has a different history from the log, at entry "
          + entry.index();
    }
    if (entry.kind() == LogEntry.Kind.SKIP && entry.index() > stored.index()) {
      long skipped = SkippedEntry.ofPayload(entry.payload()).index();
      if (skipped <= stored.index()) {
        return "entry "
            + skipped
            + " is skipped, but the state machine's store already includes it";
      }
    }
    return null;
  }

  /** Resets the commit position after a snapshot has replaced the state. */
  void forgetCommit() {
    stored = StatePosition.before(group);
    verdict.setInForce(null);
  }

  /** Commits the current state, whose last applied entry has the given index and hash. */
  void commit(long index, long hash, ProtocolState own) throws IOException {
    finishBackgroundCommit();
    StatePosition position = new StatePosition(group, index, hash, own, verdict.at(index));
    byte[] bytes = position.toBytes();
    StateCalls.guarded(() -> {
      sizeBytes = state.sizeBytes();
      state.commit(bytes);
      return bytes;
    });
    stored = position;
    usableIndex = position.index();
    verdict.setCommitted(position.verdict());
  }

  /**
   * Commits like {@link #commit}. If the store allows it, the slow part is passed to {@code
   * beside}, which runs it as a background task.
   *
   * @return the message that tells the member the result of the commit, or null if the background
   *     task will return that message
   */
  @Nullable NodeCommand beginCommit(
      long index, long hash, ProtocolState own, Consumer<Supplier<NodeCommand>> beside) {
    finishBackgroundCommit();
    StatePosition position = new StatePosition(group, index, hash, own, verdict.at(index));
    PreparedCommit prepared;
    try {
      StateCalls.guarded(() -> sizeBytes = state.sizeBytes());
      prepared = StateCalls.guarded(() -> state.prepareCommit(position.toBytes()));
    } catch (IOException e) {
      return new NodeCommand.SnapshotNotTaken(e);
    } catch (VirtualMachineError fatal) {
      return new NodeCommand.StateMachineFailed(index, fatal);
    }
    // The commit may become durable at any moment, so the position is updated now. From here on, an
    // operator can no longer skip a command that the commit includes.
    stored = position;
    usableIndex = index;
    if (prepared == null) {
      verdict.setCommitted(position.verdict());
      return new NodeCommand.SnapshotTaken(index, "", 0, "");
    }
    StoredVerdict included = position.verdict();
    background =
        new BackgroundCommit(
            index,
            () -> {
              prepared.complete();
              verdict.setCommitted(included);
            });
    beside.accept(background::finish);
    return null;
  }

  private void finishBackgroundCommit() {
    if (background != null) {
      background.finish(); // the background task still reports the outcome
      background = null;
    }
  }

  private byte @Nullable [] rollBackUndamaged() throws IOException {
    requireUndamaged();
    try {
      return state.rollback();
    } catch (IOException | RuntimeException e) {
      requireUndamaged();
      throw e;
    }
  }

  private void requireUndamaged() throws StateLostException {
    StateLostException lost = damage();
    if (lost != null) {
      throw lost;
    }
  }

  /** Null unless the store has found that it is damaged. */
  @Nullable StateLostException damage() {
    IOException found = state instanceof ReplaceableStore store ? store.damage() : null;
    return found == null ? null : new StateLostException(String.valueOf(found.getMessage()), found);
  }

  /**
   * Returns the exception to report. If the store is damaged, the damage is reported instead of
   * {@code thrown}. Otherwise the operator would be told to skip a command that is not at fault.
   */
  Throwable explain(Throwable thrown) {
    StateLostException lost = UserCode.isFatal(thrown) ? null : damage();
    if (lost == null) {
      return thrown;
    }
    markUnusable();
    return lost;
  }

  /**
   * Moves a damaged store aside if a readable snapshot can replace it. Otherwise the store stays,
   * because it may hold the only copy of the state.
   */
  void setAsideIfDamaged(SnapshotDescriptor replacement, SnapshotFileAccess files)
      throws IOException {
    finishBackgroundCommit();
    StateLostException lost = damage();
    if (replacement.hasState() && lost != null) {
      var file =
          new SnapshotFile(replacement.file(), replacement.length(), replacement.contentHash());
      try {
        files.open(file).close(); // verifies the snapshot, which may share files with the store
      } catch (IOException e) {
        throw lost.with("its store is damaged, and the snapshot cannot be read: " + e);
      }
      // After an outage under all members, the sender may only have noticed its end first.
      ReplaceableStore store = (ReplaceableStore) state;
      if (store.damage() instanceof PassingDamage passing) {
        passing.checkNow();
      }
      if (store.damage() != null) {
        store.setAside();
      }
    }
  }
}
