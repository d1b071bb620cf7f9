package io.pekkoraft.testkit.fullstack.storage;

import io.pekkoraft.log.HardState;
import io.pekkoraft.log.JournalEvent;
import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.machine.SessionSnapshot;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.StorageFile;
import io.pekkoraft.testkit.safety.LogView;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The log that a member would recover if only its flushed data survived. It is read from the bytes
 * on the disk, by the same rules that a member follows at a restart.
 *
 * @param founded whether a log exists at all
 * @param entries the entries by index
 * @param snapshot the newest snapshot, or null
 * @param state identifies the state in the snapshot's file; null if there is no such file
 * @param truncations the log truncations, except those that were written in the same batch as a
 *     change of the term
 * @param holes descriptions of the entries that do not continue the preceding entry, because their
 *     index or their hash of that entry is wrong
 */
public record DurableLog(
    boolean founded,
    HardState hardState,
    NavigableMap<Long, LogEntry> entries,
    @Nullable SnapshotDescriptor snapshot,
    @Nullable StateMark state,
    List<Truncation> truncations,
    List<String> holes)
    implements LogView {
  /**
   * Identifies a state by the index of the last applied command, and a hash of all commands up to
   * that index.
   */
  public record StateMark(long index, long chain) {
    /** Marks a snapshot file that is corrupt or missing because of injected damage. */
    static final StateMark DAMAGED = new StateMark(-1, -1);
  }

  /**
   * @param first the first entry that was removed
   * @param replacement the first entry of the batch that truncated the log; null if that batch has
   *     no entries
   */
  public record Truncation(LogPosition first, @Nullable LogEntry replacement) {}

  /** Returns whether the snapshot file is damaged. A member must refuse to restore such a file. */
  public boolean isStateDamaged() {
    return StateMark.DAMAGED.equals(state);
  }

  @Override
  public boolean holds(long index) {
    return index == 0
        || entries.containsKey(index)
        || (snapshot != null && state != null && snapshot.index() >= index);
  }

  @Override
  public @Nullable Long hash(long index) {
    if (snapshot != null && snapshot.index() == index) {
      return snapshot.chainHash();
    }
    LogEntry entry = entries.get(index);
    return entry == null ? null : entry.hash();
  }

  /** Returns the last index of the entries or the snapshot, or 0 if the log is empty. */
  public long lastIndex() {
    long covered = snapshot == null ? 0 : snapshot.index();
    return entries.isEmpty() ? covered : Math.max(covered, entries.lastKey());
  }

  public static DurableLog read(Storage journal, Storage descriptors, Storage snapshots) {
    return of(DurableEvents.read(journal, descriptors), snapshots, false);
  }

  /**
   * @param mayBeDamaged whether the snapshot file may be missing or corrupt
   */
  public static DurableLog of(DurableEvents stored, Storage snapshots, boolean mayBeDamaged) {
    try {
      return of(stored.snapshot(), stored.events().values(), snapshots, mayBeDamaged);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns a placeholder for an unreadable log. Its list of {@code holes} is not empty, so the
   * invariant checks report a violation.
   */
  public static DurableLog unreadable() {
    return new DurableLog(
        true,
        HardState.INITIAL,
        new TreeMap<>(),
        null,
        null,
        List.of(),
        List.of("it cannot be read"));
  }

  /**
   * @param snapshot the snapshot from which recovery starts, or null
   * @param events the events after the snapshot, in order
   */
  public static DurableLog of(
      @Nullable SnapshotDescriptor snapshot, Collection<JournalEvent> events, Storage snapshots)
      throws IOException {
    return of(snapshot, events, snapshots, false);
  }

  private static DurableLog of(
      @Nullable SnapshotDescriptor snapshot,
      Collection<JournalEvent> events,
      Storage snapshots,
      boolean mayBeDamaged)
      throws IOException {
    Fold fold = new Fold(snapshot);
    events.forEach(fold::add);
    return fold.complete(!events.isEmpty() || snapshot != null, snapshots, mayBeDamaged);
  }

  private static final class Fold {
    private final NavigableMap<Long, LogEntry> entries = new TreeMap<>();
    private final List<Truncation> truncations = new ArrayList<>();
    private final List<String> holes = new ArrayList<>();
    private HardState hardState = HardState.INITIAL;
    private @Nullable SnapshotDescriptor snapshot;

    Fold(@Nullable SnapshotDescriptor snapshot) {
      this.snapshot = snapshot;
    }

    void add(JournalEvent event) {
      if (event instanceof LogBatch batch) {
        SnapshotDescriptor received = batch.snapshot();
        if (received != null) {
          entries.clear();
          if (snapshot == null || received.index() >= snapshot.index()) {
            snapshot = received;
          }
        }
        if (batch.truncateFrom() != 0) {
          noteTruncation(batch);
          entries.tailMap(batch.truncateFrom(), true).clear();
        }
        batch.entries().forEach(this::append);
        hardState = batch.hardState();
      }
    }

    /**
     * Records a truncation, unless the batch also changes the term. Such a batch may combine
     * appends from several leaders. It can therefore remove an entry and add the same entry again,
     * which would look like a needless truncation.
     */
    private void noteTruncation(LogBatch batch) {
      LogEntry old = entries.get(batch.truncateFrom());
      if (old != null && batch.hardState().term() == hardState.term()) {
        LogEntry replacement = batch.entries().isEmpty() ? null : batch.entries().get(0);
        truncations.add(new Truncation(old.position(), replacement));
      }
    }

    /** Appends an entry. Gaps are allowed only in the range that the snapshot covers. */
    private void append(LogEntry entry) {
      long covered = snapshot == null ? 0 : snapshot.index();
      if (!entries.isEmpty() && entry.index() == covered + 1 && entries.lastKey() < covered) {
        entries.clear();
      }
      Map.Entry<Long, LogEntry> last = entries.lastEntry();
      if (last != null) {
        checkNext(entry, last.getValue().position(), last.getValue().hash());
      } else if (snapshot != null && entry.index() > covered) {
        checkNext(entry, snapshot.position(), snapshot.chainHash());
      }
      entries.put(entry.index(), entry);
    }

    private void checkNext(LogEntry entry, LogPosition before, long hash) {
      if (entry.index() != before.index() + 1 || entry.previousHash() != hash) {
        holes.add(entry + " does not continue the log after " + before);
      }
    }

    DurableLog complete(boolean founded, Storage snapshots, boolean mayBeDamaged)
        throws IOException {
      SnapshotDescriptor newest = snapshot;
      StateMark state = null;
      if (newest != null && mayBeDamaged && !isWhole(snapshots, newest)) {
        state = StateMark.DAMAGED;
      } else if (newest != null && snapshots.list().contains(newest.file())) {
        state = mark(snapshots, newest.file());
      }
      return new DurableLog(
          founded, hardState, entries, newest, state, List.copyOf(truncations), List.copyOf(holes));
    }

    private static boolean isWhole(Storage snapshots, SnapshotDescriptor snapshot)
        throws IOException {
      if (!snapshots.list().contains(snapshot.file())) {
        return false;
      }
      try (StorageFile file = snapshots.openForReading(snapshot.file())) {
        byte[] content = new byte[(int) snapshot.length()];
        int length = file.read(0, content, 0, content.length);
        byte[] hash = MessageDigest.getInstance("SHA-256").digest(content);
        return length == content.length
            && HexFormat.of().formatHex(hash).equals(snapshot.contentHash());
      } catch (NoSuchAlgorithmException e) {
        throw new IllegalStateException("every Java platform has SHA-256", e);
      }
    }

    /**
     * Reads the index and hash that the state machine of the kit's own tests writes into a
     * snapshot. They come after the session data, if there is any.
     */
    private static StateMark mark(Storage snapshots, String name) throws IOException {
      try (StorageFile file = snapshots.openForReading(name)) {
        byte[] bytes = new byte[(int) file.size()];
        int length = file.read(0, bytes, 0, bytes.length);
        ByteBuffer read =
            ByteBuffer.wrap(
                SessionSnapshot.read(new ByteArrayInputStream(bytes, 0, length))
                    .state()
                    .readNBytes(2 * Long.BYTES));
        return new StateMark(read.getLong(), read.getLong());
      }
    }
  }
}
