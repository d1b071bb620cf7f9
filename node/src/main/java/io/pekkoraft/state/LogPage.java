package io.pekkoraft.state;

import io.pekkoraft.log.LogEntry;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A fixed number of consecutive log entries. A page of small entries can be packed into three
 * arrays. The garbage collector then has less work, because an unpacked page needs two objects per
 * entry.
 */
final class LogPage {
  static final int PLACES = 256;

  /**
   * The largest average payload size for which packing is worth the cost of copying the payloads.
   */
  private static final int SMALL_BYTES = 512;

  private @Nullable LogEntry[] entries = new LogEntry[PLACES];
  private @Nullable Packed packed;

  private static final class Packed {
    private final long firstIndex;
    private final long term;
    private final LogEntry.Kind kind;

    /** True for a witness's entries, which have no payloads. */
    private final boolean lackPayloads;

    /** The concatenated payloads, or null once they are unloaded. */
    private byte @Nullable [] payloads;

    /** The end offset of each payload. */
    private final int[] ends = new int[PLACES];

    /** The chain hash before the first entry, followed by the hash of each entry. */
    private final long[] hashes = new long[PLACES + 1];

    /**
     * @param entries a full page of commands with the same term and kind. Either all of them have
     *     payloads, or none has
     */
    Packed(@Nullable LogEntry[] entries, int payloadBytes) {
      payloads = new byte[payloadBytes];
      LogEntry first = present(entries[0]);
      firstIndex = first.index();
      term = first.term();
      kind = first.kind();
      lackPayloads = first.lacksPayload();
      hashes[0] = first.previousHash();
      int end = 0;
      for (int i = 0; i < PLACES; i++) {
        LogEntry entry = present(entries[i]);
        byte[] payload = entry.payload();
        System.arraycopy(payload, 0, payloads, end, payload.length);
        end += payload.length;
        ends[i] = end;
        hashes[i + 1] = entry.hash();
      }
    }

    private int start(int place) {
      return place == 0 ? 0 : ends[place - 1];
    }

    private LogEntry entry(int place) {
      if (lackPayloads) {
        return LogEntry.withoutPayload(
            hashes[place], hashes[place + 1], firstIndex + place, term, kind);
      }
      if (payloads == null) {
        int bytes = ends[place] - start(place);
        return LogEntry.unloaded(
            hashes[place], hashes[place + 1], firstIndex + place, term, kind, bytes);
      }
      return LogEntry.again(
          hashes[place],
          hashes[place + 1],
          firstIndex + place,
          term,
          kind,
          Arrays.copyOfRange(payloads, start(place), ends[place]));
    }
  }

  /** Returns an entry. A packed page creates a new object on each call. */
  LogEntry entry(int place) {
    return packed == null ? present(entries[place]) : packed.entry(place);
  }

  private static LogEntry present(@Nullable LogEntry entry) {
    if (entry == null) {
      throw new IllegalStateException("the log has a hole");
    }
    return entry;
  }

  long term(int place) {
    return packed == null ? present(entries[place]).term() : packed.term;
  }

  long hash(int place) {
    return packed == null ? present(entries[place]).hash() : packed.hashes[place + 1];
  }

  int payloadBytes(int place) {
    return packed == null
        ? present(entries[place]).payloadBytes()
        : packed.ends[place] - packed.start(place);
  }

  /**
   * Returns the heap usage of a range of entries.
   *
   * @param to the exclusive end of the range
   */
  long heapBytes(int from, int to) {
    long payloads = 0;
    if (packed != null) {
      payloads = (long) packed.ends[to - 1] - packed.start(from);
    } else {
      for (int place = from; place < to; place++) {
        payloads += payloadBytes(place);
      }
    }
    return (to - from) * LogEntry.heapBytes(0) + payloads;
  }

  void put(int place, LogEntry entry) {
    entries[place] = entry;
  }

  /**
   * Drops an entry's payload from memory. Calls must be in ascending order, because a packed page
   * frees all payloads at once when its last entry is unloaded.
   */
  void unload(int place) {
    if (packed == null) {
      entries[place] = present(entries[place]).unloaded();
    } else if (place == PLACES - 1) {
      packed.payloads = null;
    }
  }

  /** Removes the entries from this position on. */
  void truncate(int place) {
    if (packed != null) {
      Packed old = packed;
      packed = null;
      entries = new LogEntry[PLACES];
      for (int i = 0; i < place; i++) {
        entries[i] = old.entry(i);
      }
    }
    Arrays.fill(entries, place, PLACES, null);
  }

  /** Removes the entries before this position. Does nothing if the page is packed. */
  void drop(int place) {
    if (packed == null) {
      Arrays.fill(entries, 0, place, null);
    }
  }

  /**
   * Packs the entries if the page is full of small commands of one term and kind. A packed page
   * drops all its payloads from memory at once, so it must not contain an entry whose payload must
   * stay in memory because the Raft protocol itself reads it.
   */
  void pack() {
    if (packed != null) {
      return;
    }
    LogEntry first = entries[0];
    int payloadBytes = 0;
    for (LogEntry entry : entries) {
      if (first == null
          || entry == null
          || entry.kind() != first.kind()
          || !entry.isOpaque()
          || entry.isUnloaded()
          || entry.term() != first.term()
          || entry.lacksPayload() != first.lacksPayload()
          || entry.payloadBytes() > SMALL_BYTES * PLACES - payloadBytes) {
        return;
      }
      payloadBytes += entry.payloadBytes();
    }
    packed = new Packed(entries, payloadBytes);
    entries = new LogEntry[0];
  }
}
