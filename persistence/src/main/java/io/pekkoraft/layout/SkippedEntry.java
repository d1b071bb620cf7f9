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
 */
public record SkippedEntry(long index, long chainHash) {
  private static final int MAX_BYTES = 9 + Long.BYTES;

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
