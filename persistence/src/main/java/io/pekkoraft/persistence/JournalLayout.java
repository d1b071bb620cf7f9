package io.pekkoraft.persistence;

import com.esotericsoftware.kryo.kryo5.io.Input;
import com.esotericsoftware.kryo.kryo5.io.Output;
import io.pekkoraft.layout.EntryRun;
import io.pekkoraft.layout.Fields;
import io.pekkoraft.layout.Frame;
import io.pekkoraft.layout.Limits;
import io.pekkoraft.layout.LogValues;
import io.pekkoraft.layout.MalformedBytesException;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.HardState;
import io.pekkoraft.log.JournalEvent.Founded;
import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.MemberStart;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The binary format of journal records, version 4. Each record is a {@link Frame} with the magic
 * {@code 'J'} whose body starts with the record's type. In this table, a "counter" is a varint, and
 * a "name" is a length byte followed by ASCII:
 *
 * <pre>
 * 1 founded    group, node, node incarnation (8 bytes), configuration
 * 2 batch      flags (1 byte), term (counter), then, as the flags say:
 *                +1  voted for (name)
 *                +2  snapshot
 *                +4  truncate from (counter)
 *                +8  index before the first entry (counter), term of the first entry (counter),
 *                    chain hash before the first entry (8 bytes), run of entries
 *                +16 longest leader stickiness promised, in nanoseconds (counter)
 *                +32 this member needs readmission; no field
 *                +64 latest start of each member: count; for each, member, incarnation (8 bytes),
 *                    start number
 * 3 snapshot   founded (as in 1, without the type), snapshot
 * </pre>
 *
 * <p>Version 2 added the flags above 8, and {@link LogEntry.Kind#SKIP} entries. Version 3 added
 * {@link LogEntry.Kind#CONFIGURATION} entries, entries without payload, the latest start of each
 * member, learners, witnesses and joint configurations. Version 4 added {@link
 * LogEntry.Kind#SESSION} entries. Each record is written in the oldest version that can represent
 * it, so a group that does not use the newer features can be downgraded. Version 1 is read but no
 * longer written.
 *
 * <p>{@link LogValues} and {@link EntryRun} encode the fields. Any change to the layout needs a new
 * version, and older versions must stay readable.
 */
final class JournalLayout {
  static final byte MAGIC = 'J';
  static final int OLDEST_VERSION = 1;
  static final int VERSION = 4;

  private static final int VERSION_WITHOUT_SESSIONS = 3;
  private static final int VERSION_WITHOUT_CHANGES = 2;

  private static final byte FOUNDED = 1;
  private static final byte BATCH = 2;
  private static final byte SNAPSHOT = 3;

  private static final int HAS_VOTE = 1;
  private static final int HAS_SNAPSHOT = 2;
  private static final int HAS_TRUNCATION = 4;
  private static final int HAS_ENTRIES = 8;
  private static final int HAS_STICKINESS = 16;
  private static final int NEEDS_READMISSION = 32;
  private static final int HAS_STARTS = 64;
  private static final int FLAGS_OF_VERSION_1 = 15;
  private static final int ALL_FLAGS = 127;
  private static final int MIN_START_BYTES = 11;

  private JournalLayout() {}

  /**
   * Writes a frame from the start of {@code output}.
   *
   * @throws MalformedBytesException if {@code value} could not be read back
   * @throws IllegalArgumentException if {@code value} has an unsupported type
   */
  static void write(Output output, Object value) {
    Frame.begin(output, MAGIC, version(value));
    if (value instanceof LogBatch batch) {
      output.writeByte(BATCH);
      writeBatch(output, batch);
    } else if (value instanceof Founded founded) {
      output.writeByte(FOUNDED);
      writeFounded(output, founded);
    } else if (value instanceof StoredSnapshot stored) {
      output.writeByte(SNAPSHOT);
      writeFounded(output, stored.founded());
      LogValues.writeSnapshot(output, stored.snapshot());
    } else {
      throw new IllegalArgumentException("a journal does not store " + value.getClass().getName());
    }
    Frame.seal(output);
  }

  /** Returns the oldest writable version that can represent the value. */
  private static int version(Object value) {
    if (value instanceof LogBatch batch) {
      List<LogEntry> entries = batch.entries();
      for (int i = 0; i < entries.size(); i++) {
        if (entries.get(i).kind() == LogEntry.Kind.SESSION) {
          return VERSION;
        }
      }
    }
    return needsVersion3(value) ? VERSION_WITHOUT_SESSIONS : VERSION_WITHOUT_CHANGES;
  }

  private static boolean needsVersion3(Object value) {
    if (value instanceof LogBatch batch) {
      if (!batch.hardState().starts().isEmpty()) {
        return true;
      }
      List<LogEntry> entries = batch.entries();
      for (int i = 0; i < entries.size(); i++) {
        LogEntry entry = entries.get(i);
        if (entry.kind() == LogEntry.Kind.CONFIGURATION || entry.lacksPayload()) {
          return true;
        }
      }
      return needsVersion3(batch.snapshot());
    }
    return value instanceof StoredSnapshot stored
        ? needsVersion3(stored.founded()) || needsVersion3(stored.snapshot())
        : value instanceof Founded founded && !LogValues.hasOnlyFullVoters(founded.configuration());
  }

  private static boolean needsVersion3(@Nullable SnapshotDescriptor snapshot) {
    return snapshot != null && !LogValues.hasOnlyFullVoters(snapshot.configuration());
  }

  /**
   * Reads a record that fills the rest of {@code input}.
   *
   * @throws MalformedBytesException for any invalid input
   */
  static Object read(Input input) {
    try {
      int version = Frame.open(input, "journal record", MAGIC, OLDEST_VERSION, VERSION);
      Object value = readBody(input, version == 1 ? FLAGS_OF_VERSION_1 : ALL_FLAGS);
      Fields.expectEnd(input);
      if (version(value) != Math.max(version, VERSION_WITHOUT_CHANGES)) {
        throw new MalformedBytesException("the record's content does not match version " + version);
      }
      return value;
    } catch (MalformedBytesException e) {
      throw e;
    } catch (RuntimeException e) {
      throw new MalformedBytesException("journal record cannot be read: " + e.getMessage(), e);
    }
  }

  private static Object readBody(Input input, int knownFlags) {
    byte type = input.readByte();
    return switch (type) {
      case FOUNDED -> readFounded(input);
      case BATCH -> readBatch(input, knownFlags);
      case SNAPSHOT -> new StoredSnapshot(readFounded(input), LogValues.readSnapshot(input));
      default -> throw new MalformedBytesException("no journal record has the type " + type);
    };
  }

  private static void writeFounded(Output output, Founded founded) {
    LogValues.writeGroup(output, founded.group());
    LogValues.writeNode(output, founded.node());
    output.writeLong(founded.nodeIncarnation());
    LogValues.writeConfiguration(output, founded.configuration());
  }

  private static Founded readFounded(Input input) {
    GroupIdentity group = LogValues.readGroup(input);
    NodeId node = LogValues.readNode(input);
    long nodeIncarnation = input.readLong();
    Configuration configuration = LogValues.readConfiguration(input);
    return new Founded(group, node, nodeIncarnation, configuration);
  }

  private static void writeBatch(Output output, LogBatch batch) {
    HardState hardState = batch.hardState();
    NodeId votedFor = hardState.votedFor();
    SnapshotDescriptor snapshot = batch.snapshot();
    List<LogEntry> entries = batch.entries();
    output.writeByte(
        (votedFor == null ? 0 : HAS_VOTE)
            | (snapshot == null ? 0 : HAS_SNAPSHOT)
            | (batch.truncateFrom() == 0 ? 0 : HAS_TRUNCATION)
            | (entries.isEmpty() ? 0 : HAS_ENTRIES)
            | (hardState.holdOffNanos() == 0 ? 0 : HAS_STICKINESS)
            | (hardState.needsReadmission() ? NEEDS_READMISSION : 0)
            | (hardState.starts().isEmpty() ? 0 : HAS_STARTS));
    Fields.writeCounter(output, "term", hardState.term());
    if (votedFor != null) {
      LogValues.writeNode(output, votedFor);
    }
    if (snapshot != null) {
      LogValues.writeSnapshot(output, snapshot);
    }
    if (batch.truncateFrom() != 0) {
      Fields.writeCounter(output, "truncation", batch.truncateFrom());
    }
    if (!entries.isEmpty()) {
      writeEntries(output, entries);
    }
    if (hardState.holdOffNanos() != 0) {
      Fields.writeCounter(output, "stickiness", hardState.holdOffNanos());
    }
    if (!hardState.starts().isEmpty()) {
      writeStarts(output, hardState.starts());
    }
  }

  private static LogBatch readBatch(Input input, int knownFlags) {
    int flags = input.readByte();
    if ((flags & ~knownFlags) != 0) {
      throw new MalformedBytesException("a batch has the unknown flags " + flags);
    }
    long term = Fields.readCounter(input, "term");
    @Nullable NodeId votedFor = (flags & HAS_VOTE) != 0 ? LogValues.readNode(input) : null;
    @Nullable SnapshotDescriptor snapshot =
        (flags & HAS_SNAPSHOT) != 0 ? LogValues.readSnapshot(input) : null;
    long truncateFrom = (flags & HAS_TRUNCATION) != 0 ? Fields.readCounter(input, "truncation") : 0;
    List<LogEntry> entries = (flags & HAS_ENTRIES) != 0 ? readEntries(input) : List.of();
    long stickinessNanos =
        (flags & HAS_STICKINESS) != 0 ? Fields.readCounter(input, "stickiness") : 0;
    List<MemberStart> starts = (flags & HAS_STARTS) != 0 ? readStarts(input) : List.of();
    HardState hardState =
        new HardState(term, votedFor, stickinessNanos, (flags & NEEDS_READMISSION) != 0, starts);
    return new LogBatch(hardState, snapshot, truncateFrom, entries);
  }

  private static void writeStarts(Output output, List<MemberStart> starts) {
    Fields.writeCount(output, "starts", starts.size(), Limits.MAX_MEMBERS);
    for (MemberStart start : starts) {
      LogValues.writeNode(output, start.member());
      output.writeLong(start.incarnation());
      Fields.writeCounter(output, "start", start.number());
    }
  }

  private static List<MemberStart> readStarts(Input input) {
    int count = Fields.readCount(input, "starts", Limits.MAX_MEMBERS, MIN_START_BYTES);
    List<MemberStart> starts = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      NodeId member = LogValues.readNode(input);
      long incarnation = input.readLong();
      starts.add(new MemberStart(member, incarnation, Fields.readCounter(input, "start")));
    }
    return starts;
  }

  private static void writeEntries(Output output, List<LogEntry> entries) {
    LogEntry first = entries.get(0);
    Fields.writeCounter(output, "index", first.index() - 1);
    Fields.writeCounter(output, "term", first.term());
    output.writeLong(first.previousHash());
    EntryRun.write(output, first.index() - 1, first.term(), first.previousHash(), entries);
  }

  private static List<LogEntry> readEntries(Input input) {
    long previousIndex = Fields.readCounter(input, "index");
    long firstTerm = Fields.readCounter(input, "term");
    long previousHash = input.readLong();
    return EntryRun.read(input, previousIndex, firstTerm, previousHash);
  }
}
