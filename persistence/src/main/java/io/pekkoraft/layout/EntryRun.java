package io.pekkoraft.layout;

import com.esotericsoftware.kryo.kryo5.io.Input;
import com.esotericsoftware.kryo.kryo5.io.Output;
import io.pekkoraft.log.LogEntry;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/**
 * The encoding of a run, which is a sequence of consecutive log entries. The reader must already
 * know the entry that precedes the run. The layout is:
 *
 * <pre>
 * count          variable
 * each entry:
 *   tag          1 byte     kind code (0 to 63); +128 if the term differs from the previous one;
 *                           +64 if the payload is omitted, as in a witness's log
 *   term step    variable   increase of the term; only if the term differs
 *   hash         8 bytes    chain hash; replaces length and payload if the payload is omitted
 *   length       variable
 *   payload      length bytes
 * last hash      8 bytes    chain hash of the last entry; only if count is above 0
 * </pre>
 *
 * <p>A small entry has about three bytes of overhead, and indexes are implicit. An entry's chain
 * hash covers the entry and the chain hash of its predecessor. The reader recomputes the chain hash
 * of each entry that has a payload, so a corrupt entry or a wrong predecessor causes a mismatch in
 * the last hash.
 */
public final class EntryRun {
  private static final int TERM_CHANGES = 0x80;
  private static final int LACKS_PAYLOAD = 0x40;
  private static final int KINDS = 0x3F;
  private static final int MIN_ENTRY_BYTES = 2;
  private static final int OVERHEAD_BYTES = 10;

  private EntryRun() {}

  /**
   * Writes a run.
   *
   * @param previousIndex index before the first entry
   * @param previousTerm the term against which the first entry's term is encoded as an increase.
   *     The reader must know this term, and it must not exceed the first entry's term
   * @param previousHash chain hash before the first entry
   * @throws MalformedBytesException if the entries do not follow each other
   */
  public static void write(
      Output output,
      long previousIndex,
      long previousTerm,
      long previousHash,
      List<LogEntry> entries) {
    if (entries instanceof SharedRun shared && output instanceof PiecesOutput pieces) {
      pieces.write(shared.bytes(previousIndex, previousTerm, previousHash));
      return;
    }
    int count = entries.size();
    Fields.writeCount(output, "entries", count, Limits.MAX_ENTRIES);
    long index = previousIndex;
    long term = previousTerm;
    long hash = previousHash;
    for (int i = 0; i < count; i++) {
      LogEntry entry = entries.get(i);
      if (entry.index() != ++index || entry.term() < term || entry.previousHash() != hash) {
        throw new MalformedBytesException(
            "entry " + entry + " does not follow " + (index - 1) + "@" + term);
      }
      writeEntry(output, entry, term);
      term = entry.term();
      hash = entry.hash();
    }
    if (count > 0) {
      output.writeLong(hash);
    }
  }

  /** Returns an estimate of the buffer size that {@link #write} needs in a {@link PiecesOutput}. */
  public static int room(List<LogEntry> entries) {
    if (entries instanceof SharedRun) {
      return PiecesOutput.LONG_BYTES; // only short pieces of a shared run are copied
    }
    int room = OVERHEAD_BYTES;
    for (int i = 0; i < entries.size(); i++) {
      room += OVERHEAD_BYTES + PiecesOutput.room(entries.get(i).payload());
    }
    return room;
  }

  private static void writeEntry(Output output, LogEntry entry, long termBefore) {
    int tag = entry.kind().code() | (entry.lacksPayload() ? LACKS_PAYLOAD : 0);
    if (entry.term() == termBefore) {
      output.writeByte(tag);
    } else {
      Fields.checkCounter("term", entry.term());
      output.writeByte(tag | TERM_CHANGES);
      output.writeVarLong(entry.term() - termBefore, true);
    }
    if (entry.lacksPayload()) {
      output.writeLong(entry.hash());
      return;
    }
    Fields.writeBytes(output, "payload", entry.payload(), Limits.MAX_FRAME_BYTES);
  }

  /**
   * Reads what {@link #write} wrote, given the same previous index, term and hash.
   *
   * @return an unmodifiable list of the entries
   * @throws MalformedBytesException if the input is corrupt
   */
  public static List<LogEntry> read(
      Input input, long previousIndex, long previousTerm, long previousHash) {
    int count = Fields.readCount(input, "entries", Limits.MAX_ENTRIES, MIN_ENTRY_BYTES);
    if (count == 0) {
      return List.of();
    }
    LogEntry[] entries = new LogEntry[count];
    long index = previousIndex;
    long term = previousTerm;
    long hash = previousHash;
    for (int i = 0; i < count; i++) {
      LogEntry entry = readEntry(input, ++index, term, hash);
      term = entry.term();
      hash = entry.hash();
      entries[i] = entry;
    }
    if (input.readLong() != hash) {
      throw new MalformedBytesException(
          "the chain hash of entry " + index + "@" + term + " does not fit its content");
    }
    return Collections.unmodifiableList(Arrays.asList(entries));
  }

  private static LogEntry readEntry(Input input, long index, long termBefore, long hashBefore) {
    byte tag = input.readByte();
    long term = termBefore;
    if ((tag & TERM_CHANGES) != 0) {
      long step = Fields.readCounter(input, "term step");
      term = Fields.checkCounter("term", termBefore + step);
    }
    Fields.checkCounter("index", index);
    LogEntry.Kind kind = LogEntry.Kind.of((byte) (tag & KINDS));
    if ((tag & LACKS_PAYLOAD) != 0) {
      if (!kind.mayHoldCommand()) {
        throw new MalformedBytesException("an entry of kind " + kind + " has to have its payload");
      }
      return LogEntry.withoutPayload(hashBefore, input.readLong(), index, term, kind);
    }
    byte[] payload = Fields.readBytes(input, "payload", Limits.MAX_FRAME_BYTES);
    return LogEntry.following(hashBefore, index, term, kind, payload);
  }
}
