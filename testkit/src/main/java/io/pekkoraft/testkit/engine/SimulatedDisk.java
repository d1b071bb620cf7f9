package io.pekkoraft.testkit.engine;

import io.pekkoraft.log.ChainHash;
import io.pekkoraft.log.HardState;
import io.pekkoraft.log.JournalEvent.Founded;
import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.KeptLog;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.persistence.RecoveredLog;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a member has on disk: exactly what a crash now would leave. Beside the batches themselves it
 * keeps their fold, made in another way than the node makes it at recovery, so that the two check
 * each other.
 */
public final class SimulatedDisk {
  private final Founded founded;
  private final Map<String, byte[]> files = new HashMap<>();
  private final List<LogBatch> batches = new ArrayList<>();
  private @Nullable SnapshotDescriptor descriptor;

  /** So many of the batches are older than the descriptor: not deleted yet, or kept for others. */
  private int replaced;

  private boolean fresh = true;

  // the fold of all batches ever made durable
  private HardState hardState = HardState.INITIAL;
  private long[] hashes = new long[64];
  private long lastIndex;
  private long floor;

  private final DiskTrouble trouble = new DiskTrouble();

  // a snapshot that is being received; what is there of it outlives a crash
  private @Nullable SnapshotDescriptor receiving;
  private byte[] received = {};
  private int receivedLength;
  private long nextFile = 1;

  public SimulatedDisk(Founded founded) {
    this.founded = founded;
  }

  /** What is on it now, on another disk: as a backup, a volume's snapshot or {@code cp} has it. */
  public SimulatedDisk copy() {
    SimulatedDisk copy = new SimulatedDisk(founded);
    copy.files.putAll(files);
    copy.batches.addAll(batches);
    copy.descriptor = descriptor;
    copy.replaced = replaced;
    copy.fresh = fresh;
    copy.hardState = hardState;
    copy.hashes = hashes.clone();
    copy.lastIndex = lastIndex;
    copy.floor = floor;
    copy.nextFile = nextFile;
    return copy;
  }

  public DiskTrouble trouble() {
    return trouble;
  }

  public RecoveredLog read() {
    boolean first = fresh;
    fresh = false;
    return new RecoveredLog(
        founded, descriptor, List.copyOf(batches.subList(replaced, batches.size())), first);
  }

  // --- the journal

  public void add(LogBatch batch) {
    batches.add(batch);
    hardState = batch.hardState();
    SnapshotDescriptor snapshot = batch.snapshot();
    if (snapshot != null) {
      floor = snapshot.index();
      lastIndex = floor;
      setHash(floor, snapshot.chainHash());
    }
    if (batch.truncateFrom() > 0) {
      lastIndex = Math.min(lastIndex, batch.truncateFrom() - 1);
    }
    for (LogEntry entry : batch.entries()) {
      lastIndex = entry.index();
      setHash(lastIndex, entry.hash());
    }
  }

  private void setHash(long index, long hash) {
    if (index >= hashes.length) {
      hashes = Arrays.copyOf(hashes, (int) Math.max(index + 1, hashes.length * 2L));
    }
    hashes[(int) index] = hash;
  }

  public HardState hardState() {
    return hardState;
  }

  public long lastIndex() {
    return lastIndex;
  }

  public long lastHash() {
    return lastIndex == 0 ? ChainHash.EMPTY : hashes[(int) lastIndex];
  }

  /** Of the last entry; 0 if there is none but in a snapshot. */
  long lastTerm() {
    for (int at = batches.size() - 1; at >= 0; at--) {
      List<LogEntry> entries = batches.get(at).entries();
      for (int i = entries.size() - 1; i >= 0; i--) {
        if (entries.get(i).index() == lastIndex) {
          return entries.get(i).term();
        }
      }
    }
    return 0;
  }

  public long snapshotIndex() {
    return Math.max(floor, descriptor == null ? 0 : descriptor.index());
  }

  /**
   * True if a crash now leaves the entry with this chain hash here, or a snapshot that covers it.
   */
  public boolean holds(long index, long hash) {
    return index <= lastIndex && (index < floor || index == 0 || hashes[(int) index] == hash);
  }

  // --- cutting the journal; a crash may come between any two of these

  /**
   * Keeps the descriptor: a recovery begins with it from now on, behind the batches that it
   * replaces; the newest stays, on which nothing rests any more.
   *
   * @return false if it is no news
   */
  public boolean keep(SnapshotDescriptor snapshot) {
    if (descriptor != null && descriptor.index() >= snapshot.index()) {
      return false;
    }
    descriptor = snapshot;
    while (replaced < batches.size() - 1 && endsBy(batches.get(replaced), snapshot.index())) {
      replaced++;
    }
    return true;
  }

  /** But for the log from an entry on, and for as much of the kept log as is allowed. */
  void dropReplacedBatches(long firstIndex, KeptLog kept) {
    int dropped = 0;
    while (dropped < replaced && endsBy(batches.get(dropped), firstIndex - 1)) {
      dropped++;
    }
    long room = kept.allowedBytes(Long.MAX_VALUE);
    int unwanted = 0;
    while (unwanted < dropped && endsBy(batches.get(unwanted), kept.firstIndex() - 1)) {
      unwanted++;
    }
    for (; dropped > unwanted; dropped--) {
      room -= batches.get(dropped - 1).entries().stream().mapToLong(LogEntry::payloadBytes).sum();
      if (room < 0) {
        break;
      }
    }
    batches.subList(0, dropped).clear();
    replaced -= dropped;
  }

  /** But for those of some indexes. */
  void deleteOldFiles(Set<Long> needed) {
    long kept = descriptor == null ? 0 : descriptor.index();
    files.keySet().removeIf(file -> indexOf(file) < kept && !needed.contains(indexOf(file)));
  }

  /** The log from an entry on, two entries at least; none if it does not go back so far. */
  public List<LogEntry> readLog(long firstIndex, long maxBytes) {
    List<LogEntry> read = new ArrayList<>();
    long bytes = 0;
    for (LogEntry entry : logFrom(firstIndex)) {
      bytes += entry.payload().length;
      if (read.size() > 1 && bytes > maxBytes) {
        break;
      }
      read.add(entry);
    }
    return read;
  }

  /** The entries that follow each other without a gap, from this index on. */
  private List<LogEntry> logFrom(long firstIndex) {
    List<LogEntry> log = new ArrayList<>();
    for (LogBatch batch : batches) {
      if (batch.snapshot() != null) {
        log.clear();
      }
      if (batch.truncateFrom() > 0 && batch.truncateFrom() < firstIndex + log.size()) {
        log.subList((int) Math.max(0, batch.truncateFrom() - firstIndex), log.size()).clear();
      }
      for (LogEntry entry : batch.entries()) {
        long position = entry.index() - firstIndex;
        if (position == log.size()) {
          log.add(entry);
        } else if (position >= 0 && position < log.size()) {
          log.set((int) position, entry);
        }
      }
    }
    return log;
  }

  private static boolean endsBy(LogBatch batch, long index) {
    SnapshotDescriptor snapshot = batch.snapshot();
    int size = batch.entries().size();
    return (size == 0 || batch.entries().get(size - 1).index() <= index)
        && (snapshot == null || snapshot.index() <= index);
  }

  // --- snapshot files

  public byte @Nullable [] file(String name) {
    return files.get(name);
  }

  /** For a new file; it says what that covers. */
  String nameFile(long index) {
    return index + "-" + nextFile++;
  }

  /** From now on the file is durable. */
  public void putFile(String name, byte[] bytes) {
    files.put(name, bytes);
  }

  private static long indexOf(String file) {
    return Long.parseLong(file, 0, file.indexOf('-'), 10);
  }

  static String contentHash(byte[] bytes) {
    return Long.toHexString(ChainHash.xxh64(bytes, 0, bytes.length, 0));
  }

  /**
   * Appends a part if it continues what is there.
   *
   * @return how many bytes are there
   */
  long receive(SnapshotDescriptor snapshot, long offset, byte[] bytes) {
    if (!isReceiving(snapshot)) {
      receiving = snapshot;
      received = new byte[(int) snapshot.length()];
      receivedLength = 0;
    }
    if (offset == receivedLength && receivedLength < received.length) {
      System.arraycopy(bytes, 0, received, receivedLength, bytes.length);
      receivedLength += bytes.length;
    }
    return receivedLength;
  }

  /** Whatever the file is called; of another index it is another one, even with the same state. */
  private boolean isReceiving(SnapshotDescriptor snapshot) {
    return receiving != null
        && receiving.contentHash().equals(snapshot.contentHash())
        && receiving.position().equals(snapshot.position());
  }

  /** The file of a snapshot whose bytes are all there and right, or null. */
  @Nullable String receivedFile(SnapshotDescriptor snapshot) {
    if (receivedLength < snapshot.length() || !isReceiving(snapshot)) {
      return null;
    }
    if (!contentHash(received).equals(snapshot.contentHash())) {
      receiving = null; // it is thrown away
      receivedLength = 0;
      return null;
    }
    String name = nameFile(snapshot.index());
    putFile(name, received);
    return name;
  }

  /** How much of a snapshot that is being received is there. */
  public long receivedBytes() {
    return receivedLength;
  }

  /**
   * Breaks the chain of hashes at the last entry.
   *
   * @return false if no batch holds an entry
   */
  public boolean damageLastEntry() {
    for (int at = batches.size() - 1; at >= 0 && lastIndex > snapshotIndex(); at--) {
      LogBatch batch = batches.get(at);
      for (int i = 0; i < batch.entries().size(); i++) {
        LogEntry entry = batch.entries().get(i);
        if (entry.index() == lastIndex && entry.hash() == lastHash()) {
          List<LogEntry> entries = new ArrayList<>(batch.entries());
          entries.set(
              i,
              LogEntry.following(
                  ~entry.previousHash(),
                  entry.index(),
                  entry.term(),
                  entry.kind(),
                  entry.payload()));
          batches.set(
              at, new LogBatch(batch.hardState(), batch.snapshot(), batch.truncateFrom(), entries));
          return true;
        }
      }
    }
    return false;
  }
}
