package io.pekkoraft.layout;

import com.esotericsoftware.kryo.kryo5.io.Input;
import com.esotericsoftware.kryo.kryo5.io.Output;
import io.pekkoraft.log.LogEntry;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The payload of an entry of kind {@link LogEntry.Kind#SKIP}: the index (a variable-length integer)
 * and the {@linkplain io.pekkoraft.log.ChainHash chain hash} (8 bytes) of the entry that is to be
 * skipped. The hash distinguishes that entry from any other entry that has replaced it at the same
 * index.
 *
 * <p>In an entry with {@link SharedCommands}, the hash also names the <em>part</em> that is
 * skipped: a command by its position from 1, the {@link #TIMERS}, or the {@link #WHOLE} entry.
 */
public record SkippedEntry(long index, long chainHash) {
  public static final int WHOLE = 0;

  /** The timers that were due at the entry, before its first command. */
  public static final int TIMERS = -1;

  private static final int MAX_BYTES = 9 + Long.BYTES;

  /** Large, so that a mistyped hash names no other part. */
  private static final long PART_STEP = 0x9E37_79B9_7F4A_7C15L;

  /** Returns the hash that names a part of the entry with this chain hash. */
  public static long hashOfPart(long entryHash, int part) {
    return entryHash + part * PART_STEP;
  }

  /** Returns the part of the entry that this skip names, or {@link #WHOLE} if it names none. */
  public int partOf(LogEntry entry) {
    for (int part = TIMERS; part <= SharedCommands.MAX_COMMANDS; part++) {
      if (hashOfPart(entry.hash(), part) == chainHash) {
        return part;
      }
    }
    return WHOLE;
  }

  /** Returns the parts of an entry that the SKIP entries in the list refer to. */
  public static Set<Integer> partsIn(List<LogEntry> entries, LogEntry skipped) {
    Set<Integer> parts = new HashSet<>();
    for (LogEntry entry : entries) {
      SkippedEntry skip = entry.kind() == LogEntry.Kind.SKIP ? ofPayload(entry.payload()) : null;
      if (skip != null && skip.index() == skipped.index()) {
        parts.add(skip.partOf(skipped));
      }
    }
    return parts;
  }

  public byte[] toPayload() {
    Output output = new Output(MAX_BYTES);
    Fields.writeCounter(output, "index", index);
    output.writeLong(chainHash);
    return output.toBytes();
  }

  /**
   * Reads what {@link #toPayload} wrote.
   *
   * @throws MalformedBytesException for any invalid input
   */
  public static SkippedEntry ofPayload(byte[] payload) {
    try {
      Input input = new Input(payload);
      long index = Fields.readCounter(input, "index");
      long chainHash = input.readLong();
      Fields.expectEnd(input);
      return new SkippedEntry(index, chainHash);
    } catch (MalformedBytesException e) {
      throw e;
    } catch (RuntimeException e) {
      throw new MalformedBytesException("cannot decode a skip entry: " + e.getMessage(), e);
    }
  }

  /** Returns the indexes that the SKIP entries in the list refer to. */
  public static Set<Long> indexesIn(List<LogEntry> entries) {
    Set<Long> skipped = Set.of();
    for (int i = 0; i < entries.size(); i++) {
      if (entries.get(i).kind() == LogEntry.Kind.SKIP) {
        skipped = skipped.isEmpty() ? new HashSet<>() : skipped;
        skipped.add(ofPayload(entries.get(i).payload()).index());
      }
    }
    return skipped;
  }
}
