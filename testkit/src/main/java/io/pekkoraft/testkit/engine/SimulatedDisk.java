package io.pekkoraft.testkit.engine;

import io.pekkoraft.log.ChainHash;
import io.pekkoraft.log.HardState;
import io.pekkoraft.log.JournalEvent.Founded;
import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.KeptLog;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.machine.ResultHistory;
import io.pekkoraft.persistence.RecoveredLog;
import io.pekkoraft.persistence.snapshot.StoredVerdict;
import io.pekkoraft.role.context.DiskOrigin;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A member's durable data, which is exactly the data that would survive a crash now. This class
 * keeps the written batches, and computes the hard state and the log from them. It does not use the
 * member's recovery code for that, so its results are an independent check of the state that the
 * member recovers.
 */
public final class SimulatedDisk implements DiskOrigin {
  private final Founded founded;
  private final Map<String, byte[]> files = new HashMap<>();
  private final List<LogBatch> batches = new ArrayList<>();
  private @Nullable SnapshotDescriptor descriptor;

  /** The number of leading batches that are covered by the snapshot and not yet deleted. */
  private int replaced;

  private boolean fresh = true;
  private boolean isCopy;
  private @Nullable StoredVerdict verdict;
  private ResultHistory results = new ResultHistory();

  // The result of applying all durable batches in order.
  private HardState hardState = HardState.INITIAL;
  private long[] hashes = new long[64];
  private long lastIndex;
  private long floor;

  private final DiskTrouble trouble = new DiskTrouble();

  // The snapshot that is being received. Its stored parts survive a crash.
  private @Nullable SnapshotDescriptor receiving;
  private byte[] received = {};
  private int receivedLength;
  private long nextFile = 1;

  public SimulatedDisk(Founded founded) {
    this.founded = founded;
  }

  /** Returns a copy of this disk, like a snapshot of the volume, which cannot be noticed. */
  public SimulatedDisk copy() {
    SimulatedDisk copy = new SimulatedDisk(founded);
    copy.files.putAll(files);
    copy.batches.addAll(batches);
    copy.descriptor = descriptor;
    copy.replaced = replaced;
    copy.fresh = fresh;
    copy.isCopy = isCopy;
    copy.verdict = verdict;
    copy.results = new ResultHistory(0, List.of(results.asRecord()));
    copy.hardState = hardState;
    copy.hashes = hashes.clone();
    copy.lastIndex = lastIndex;
    copy.floor = floor;
    copy.nextFile = nextFile;
    return copy;
  }

  /** Returns a copy as {@code cp} or {@code tar} makes it, which the member notices. */
  public SimulatedDisk copyOfFiles() {
    SimulatedDisk copy = copy();
    copy.becomeCopyOfFiles();
    return copy;
  }

  /** Replaces the files with copies that are up to date, as when the member is moved. */
  public void becomeCopyOfFiles() {
    isCopy = true;
  }

  @Override
  public boolean isCopy() {
    return isCopy;
  }

  @Override
  public String markers() {
    return "COPIED-* and origin";
  }

  @Override
  public void trust() {
    isCopy = false;
  }

  @Override
  public void logGrew(long nowNanos) {} // every simulated copy of files is noticed

  public DiskTrouble trouble() {
    return trouble;
  }

  public RecoveredLog read() {
    boolean first = fresh;
    fresh = false;
    return new RecoveredLog(
        founded, descriptor, List.copyOf(batches.subList(replaced, batches.size())), first);
  }

  // --- the log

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

  /** Returns the term of the last entry, or 0 if no batch contains that entry. */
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

  /** Returns whether the entry with this chain hash, or a snapshot that covers it, is durable. */
  public boolean holds(long index, long hash) {
    return index <= lastIndex && (index < floor || index == 0 || hashes[(int) index] == hash);
  }

  // --- steps of compaction; a crash may occur between any two

  /**
   * Stores a snapshot's descriptor. Recovery then starts from that snapshot and skips the batches
   * that the snapshot covers. Recovery never skips the newest batch.
   *
   * @return false, without a change, if the disk already has a snapshot that is at least as new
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

  /**
   * Deletes the batches that the snapshot covers and that end before {@code firstIndex}. It spares
   * the entries that {@code kept} reserves for absent members, which need them to catch up.
   */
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

  /** Deletes the files of older snapshots, except those with the given indexes. */
  void deleteOldFiles(Set<Long> needed) {
    long kept = descriptor == null ? 0 : descriptor.index();
    files.keySet().removeIf(file -> indexOf(file) < kept && !needed.contains(indexOf(file)));
  }

  /**
   * Returns the entries from an index on, or none if they were deleted. The first two entries are
   * returned even if they exceed {@code maxBytes}.
   */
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

  /** Returns the contiguous entries from this index on. */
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

  /** Returns the record that a majority has contradicted this member, or null. */
  public @Nullable StoredVerdict verdict() {
    return verdict;
  }

  void verdict(@Nullable StoredVerdict stored) {
    verdict = stored;
  }

  /**
   * Returns the hashes of the results for a new process.
   *
   * @param isLost whether the file is gone, as it may be after a power loss
   */
  ResultHistory openResults(boolean isLost) {
    List<ByteBuffer> records = isLost ? List.of() : List.of(results.asRecord());
    results = new ResultHistory(0, records);
    return results;
  }

  public byte @Nullable [] file(String name) {
    return files.get(name);
  }

  /** Returns a new file name, which begins with the snapshot's index. */
  String nameFile(long index) {
    return index + "-" + nextFile++;
  }

  /** Stores a file durably. */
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
   * Appends a part of an incoming snapshot if the part directly follows the bytes received so far.
   *
   * @return the number of bytes received so far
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

  /**
   * Returns whether this snapshot is the one being received. It compares the content hash and the
   * log position, but not the file name.
   */
  private boolean isReceiving(SnapshotDescriptor snapshot) {
    return receiving != null
        && receiving.contentHash().equals(snapshot.contentHash())
        && receiving.position().equals(snapshot.position());
  }

  /**
   * Stores a received snapshot. Returns its file name, or null if the snapshot is incomplete or
   * corrupt.
   */
  @Nullable String receivedFile(SnapshotDescriptor snapshot) {
    if (receivedLength < snapshot.length() || !isReceiving(snapshot)) {
      return null;
    }
    if (!contentHash(received).equals(snapshot.contentHash())) {
      receiving = null;
      receivedLength = 0;
      return null;
    }
    String name = nameFile(snapshot.index());
    putFile(name, received);
    return name;
  }

  /** Returns how many bytes of the incoming snapshot have been stored. */
  public long receivedBytes() {
    return receivedLength;
  }

  /**
   * Corrupts the last entry, so that its link to the previous entry's hash no longer matches.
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
