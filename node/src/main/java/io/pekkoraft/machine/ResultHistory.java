package io.pekkoraft.machine;

import io.pekkoraft.log.LogEntry;
import io.pekkoraft.persistence.snapshot.ResultFile;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The running hash of a member's results, for each entry since its snapshot. The hash at an index
 * is the sum of one term for each entry after the <em>origin</em>. So two histories with one origin
 * have the same hash at an index only if all results since then are the same, however long ago they
 * were computed.
 *
 * <p>Snapshots do not contain the hash. A member finds the hash for its own snapshot in its {@link
 * ResultFile}. Without one, it begins a new origin, and later {@linkplain #adopt adopts} that of
 * its leader. So a lost file costs a comparison, but never causes a false difference.
 *
 * <p>The hashes after the present index are the member's <em>past</em>: it has applied those
 * entries before, and must get the same hashes again.
 *
 * <p>Thread-safe. The {@link Applier} adds hashes, and the member compares them with its peers'.
 */
public final class ResultHistory {
  /** Stands for a hash that is not known. */
  public static final int UNKNOWN = 0;

  private static final int HEADER_BYTES = 40;
  private static final int SPARE_FILE_BYTES = 64 << 10;

  private final int revision;
  private final VerdictInStore verdictInStore = new VerdictInStore();

  /**
   * One slot for each index from {@link #first} on. A slot has half of the entry's chain hash, and
   * then the hash without the {@link #offset}. It is 0 if a skip has changed that hash.
   */
  private long[] slots = new long[0];

  private long first;
  private int count;
  private long origin;
  private int offset;

  /** The index of the present state, or -1 before there is one. */
  private long newest = -1;

  private int running;
  private boolean holdsToPast;
  private long foreignIndex = -1;

  /** The last index at which the whole state was hashed outside the running hash, or 0. */
  private long notedIndex;

  private long notedState;

  /** The first index that the file lacks. */
  private long unwritten;

  /** The size of the file, or -1 if it has to be replaced. */
  private long fileBytes = -1;

  private boolean hasChanged;
  private Runnable onChange = () -> {};

  public ResultHistory() {
    this(0, List.of());
  }

  /**
   * @param revision the operator's number for the behavior of the state machine. The records of
   *     another revision are ignored
   * @param records the earlier results of {@link #takeUnwritten}, of which the last may be missing
   */
  public ResultHistory(int revision, List<ByteBuffer> records) {
    this.revision = revision;
    for (ByteBuffer record : records) {
      if (record.remaining() < HEADER_BYTES || record.getInt() != revision) {
        return;
      }
      long from = record.getLong();
      first = count == 0 ? from : first;
      if (from != first + count) {
        return;
      }
      origin = record.getLong();
      offset = record.getInt();
      notedIndex = record.getLong();
      notedState = record.getLong();
      while (record.remaining() >= Long.BYTES) {
        append(record.getLong());
      }
    }
    unwritten = first + count;
    fileBytes = count == 0 ? -1 : records.stream().mapToLong(ByteBuffer::limit).sum();
  }

  public int revision() {
    return revision;
  }

  /** Returns the verdict that the state machine's store keeps, if it has a store. */
  public VerdictInStore verdictInStore() {
    return verdictInStore;
  }

  // --- the applier's side

  /** Goes on from a state that was restored or kept. */
  synchronized void resume(long index, long chainHash) {
    if (isSameEntry(slot(index), slot(chainHash, 0))) {
      newest = index;
      running = (int) slot(index);
    } else {
      beginAt(index, chainHash);
    }
  }

  /** Goes on from a snapshot, of which the past says nothing if another member has sent it. */
  synchronized void restored(long index, long chainHash) {
    if (index == foreignIndex) {
      foreignIndex = -1;
      forget();
    }
    resume(index, chainHash);
  }

  /** Begins a new origin. */
  synchronized void beginAt(long index, long chainHash) {
    forget();
    first = index;
    origin = index;
    newest = index;
    append(slot(chainHash, 0));
  }

  /**
   * Adds the next entry.
   *
   * @param digest the hash of its result
   * @param isSettled false between a skipped command and its skip. Members that have not seen the
   *     skip yet have other results there
   * @return false if the member's past has another hash, in which case nothing is added
   */
  public synchronized boolean add(LogEntry entry, long digest, boolean isSettled) {
    long index = entry.index();
    if (newest != index - 1) {
      resume(index - 1, entry.previousHash());
    }
    long term = (digest ^ (digest >>> 32) ^ index) * 0x9E3779B97F4A7C15L;
    int sum = running + Long.hashCode((term ^ (term >>> 29)) * 0xBF58476D1CE4E5B9L);
    long slot = isSettled ? slot(entry.hash(), sum) : 0;
    if (index < first + count && slot != slot(index)) {
      if (holdsToPast && isSameEntry(slot, slot(index))) {
        return false;
      }
      dropFrom(index);
    }
    if (index == first + count) {
      append(slot);
      changed();
    }
    newest = index;
    running = sum;
    return true;
  }

  /** Returns whether the past has a digest of the state at this index. */
  synchronized boolean hasStateAt(long index) {
    return holdsToPast && index == notedIndex;
  }

  synchronized boolean hadState(long digest) {
    return digest == notedState;
  }

  /** Returns whether the present state is new, so that the past has no digest of it. */
  synchronized boolean lacksState() {
    return newest == first + count - 1 && newest > first && newest != notedIndex;
  }

  synchronized void noteState(long digest) {
    notedIndex = newest;
    notedState = digest;
    changed();
  }

  // --- the member's side

  /** Sets whether a result must equal that of the past. Otherwise it replaces the past. */
  public synchronized void holdToPast(boolean holds) {
    holdsToPast = holds;
  }

  /** Announces that another member's snapshot is about to replace the state. */
  public synchronized void expectForeignState(long index) {
    foreignIndex = index;
  }

  /** Forgets all hashes. */
  public synchronized void forget() {
    dropFrom(first);
    newest = -1;
    origin = 0;
    offset = 0;
    running = 0;
  }

  /** Returns the running hash at an applied index, or {@link #UNKNOWN}. */
  public synchronized int hashAt(long index) {
    return index > newest || slot(index) == 0 ? UNKNOWN : (int) slot(index) + offset + 1;
  }

  /** Returns the first index from this one on whose hash is known, or else {@link #newest}. */
  public synchronized long knownFrom(long index) {
    long known = Math.max(index, first);
    while (known < newest && slot(known) == 0) {
      known++;
    }
    return Math.min(known, newest);
  }

  /** Returns the last applied index, or -1 before there is a state. */
  public synchronized long newest() {
    return newest;
  }

  public synchronized long origin() {
    return origin;
  }

  /**
   * Takes over another member's origin, and its hash at one index. Later results are then compared
   * with that member's. Does nothing if the own hash at that index is unknown.
   */
  public synchronized boolean adopt(long otherOrigin, long index, int hash) {
    int own = hashAt(index);
    if (own != UNKNOWN) {
      origin = otherOrigin;
      offset += hash - own;
      changed();
    }
    return own != UNKNOWN;
  }

  /** Lets the hashes before this index go. */
  public synchronized void keepFrom(long index) {
    long dropped = Math.min(index, newest) - first;
    if (dropped > count / 4) {
      slots = Arrays.copyOfRange(slots, (int) dropped, count);
      count = slots.length;
      first += dropped;
    }
  }

  // --- the file

  /** Sets the action that runs at the first change after each {@link #takeUnwritten}. */
  public synchronized void onChange(Runnable action) {
    onChange = action;
  }

  /** Returns the next record of the file, or null if nothing has changed. */
  public synchronized ResultFile.@Nullable Change takeUnwritten() {
    if (!hasChanged) {
      return null;
    }
    hasChanged = false;
    boolean replaces =
        fileBytes < 0
            || unwritten < first
            || fileBytes > 2L * Long.BYTES * count + SPARE_FILE_BYTES;
    ByteBuffer record = recordFrom(replaces ? first : unwritten);
    fileBytes = (replaces ? 0 : fileBytes) + record.limit();
    unwritten = first + count;
    return new ResultFile.Change(replaces, record);
  }

  /** Returns one record with all hashes. */
  public synchronized ByteBuffer asRecord() {
    return recordFrom(first);
  }

  private ByteBuffer recordFrom(long from) {
    int skipped = (int) (from - first);
    ByteBuffer record = ByteBuffer.allocate(HEADER_BYTES + Long.BYTES * (count - skipped));
    record.putInt(revision).putLong(from).putLong(origin).putInt(offset);
    record.putLong(notedIndex).putLong(notedState);
    record.asLongBuffer().put(slots, skipped, count - skipped);
    return record.rewind();
  }

  private void changed() {
    if (!hasChanged) {
      hasChanged = true;
      onChange.run();
    }
  }

  private void dropFrom(long index) {
    count = (int) (index - first);
    notedIndex = 0;
    fileBytes = -1;
    changed();
  }

  private void append(long slot) {
    if (count == slots.length) {
      slots = Arrays.copyOf(slots, count + count / 4 + 16);
    }
    slots[count++] = slot;
  }

  private long slot(long index) {
    return index < first || index >= first + count ? 0 : slots[(int) (index - first)];
  }

  private static long slot(long chainHash, int sum) {
    return (chainHash | 1) << 32 | Integer.toUnsignedLong(sum);
  }

  private static boolean isSameEntry(long slot, long other) {
    return slot >>> 32 == other >>> 32;
  }
}
