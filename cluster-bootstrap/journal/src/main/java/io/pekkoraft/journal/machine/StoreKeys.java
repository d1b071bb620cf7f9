package io.pekkoraft.journal.machine;

import io.pekkoraft.journal.protocol.FieldInput;
import io.pekkoraft.journal.protocol.FieldOutput;
import io.pekkoraft.journal.protocol.PageQuery;
import java.nio.ByteBuffer;

/**
 * The keys of the store. Each begins with a letter for its kind. Numbers in keys are big-endian.
 * Apart from boot ids, they are never negative, so they sort by value.
 */
final class StoreKeys {
  static final byte[] COUNTERS = {'c'};
  static final byte[] IDS = {'i'};
  static final byte[] GAPS = {'l'};
  static final byte[] MIGRATION = {'m'};
  static final byte[] UPLOADS = {'u'};
  static final byte[] AFTER_UPLOADS = {'u' + 1};
  static final byte[] REPORTS = {'v'};
  static final byte[] REMOVALS = {'x'};

  /** All keys lie between {@code FIRST} and {@link #END}. */
  static final byte[] FIRST = {};

  static final byte[] END = {(byte) 0xff};

  private StoreKeys() {}

  static byte[] head(String id) {
    return named('h', id);
  }

  static byte[] formerOwner(long bootId) {
    return numbered(new byte[] {'f'}, bootId);
  }

  /**
   * Returns the key of a slot in the ring buffer that lists the ids of entities which have started
   * but stored no event. An id's {@link EntityHead} expires when its slot is reused.
   */
  static byte[] emptyHead(long place) {
    return numbered(new byte[] {'o'}, place);
  }

  /** Returns the key prefix of an id's events. A sequence number completes the key. */
  static byte[] events(String id) {
    return named('e', id);
  }

  /**
   * Returns the key prefix of an event index. The event's stamp, which is its position in the
   * journal, completes the key.
   */
  static byte[] eventIndex(boolean byTag, String name) {
    return named(byTag ? 't' : 'y', name);
  }

  static byte[] removal(String id) {
    return named('x', id);
  }

  static byte[] state(String id) {
    return named('d', id);
  }

  /** Returns the key prefix of a state index. A stamp completes the key. */
  static byte[] stateIndex(boolean byTag, String name) {
    return named(byTag ? 'g' : 'z', name);
  }

  /** Returns the key prefix of an id's snapshots. A sequence number completes the key. */
  static byte[] snapshots(String id) {
    return named('s', id);
  }

  /** Returns the common prefix of an id's keys in a table. */
  static byte[] in(PageQuery.Table table, String id) {
    return switch (table) {
      case EVENTS -> events(id);
      case HEADS -> head(id);
      case SNAPSHOTS -> snapshots(id);
      case STATES -> state(id);
    };
  }

  static byte[] lastSnapshotRequest(String id) {
    return named('r', id);
  }

  static byte[] upload(long bootId, long count) {
    return numbered(numbered(UPLOADS, bootId), count);
  }

  static byte[] part(long blob, int part) {
    return numbered(numbered(new byte[] {'p'}, blob), part);
  }

  static byte[] numbered(byte[] prefix, long number) {
    return new FieldOutput(prefix.length + Long.BYTES).putRaw(prefix).putLong(number).toBytes();
  }

  /** Returns a key that is above all keys of the same kind. */
  static byte[] endOfKind(byte[] key) {
    return new byte[] {(byte) (key[0] + 1)};
  }

  /** Returns the number at the end of a key. */
  static long numberOf(byte[] key) {
    return ByteBuffer.wrap(key).getLong(key.length - Long.BYTES);
  }

  /** Returns the persistence id, tag or entity type in a key. */
  static String nameOf(byte[] key) {
    FieldInput in = new FieldInput(key);
    var unusedKind = in.getByte();
    return in.getText();
  }

  /** The name is length-prefixed, so that the key ranges of different names cannot overlap. */
  private static byte[] named(char kind, String name) {
    return new FieldOutput(name.length() + 2).putByte(kind).putText(name).toBytes();
  }
}
