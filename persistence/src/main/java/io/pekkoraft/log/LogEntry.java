package io.pekkoraft.log;

import io.pekkoraft.annotation.StableApi;
import java.util.Arrays;
import org.apache.pekko.annotation.InternalApi;

/**
 * One entry of the log. It has a payload to apply, a position, and a <em>chain hash</em>, which
 * covers this entry and all earlier ones.
 *
 * <p>The protocol does not interpret a command's payload. The array is shared, not copied, so it
 * must not be modified once the entry exists.
 */
@StableApi
public final class LogEntry {

  /** The purpose of an entry. Its code is part of the wire and disk formats. */
  public enum Kind {
    /**
     * An entry with nothing to apply. A new leader appends one first, to commit the entries of
     * earlier terms (Raft 5.4.2).
     */
    NO_OP(0),
    /** A command of the application. */
    COMMAND(1),
    /**
     * Names a committed command to skip, encoded as a {@code SkippedEntry}. From this entry on, the
     * state is as if that command had never been applied.
     */
    SKIP(2),
    /** A new configuration of members, which takes effect as soon as it is appended (Raft 6). */
    CONFIGURATION(3),
    /**
     * A request of a session, usually a command, with the time at which the leader appended it. It
     * is encoded as a {@code SessionEntry}.
     */
    SESSION(4);

    private final byte code;

    Kind(int code) {
      this.code = (byte) code;
    }

    public byte code() {
      return code;
    }

    /**
     * Returns true if an entry of this kind may contain a command of the application, which a
     * witness does not store.
     */
    public boolean mayHoldCommand() {
      return this == COMMAND || this == SESSION;
    }

    /**
     * Returns the kind with this code.
     *
     * @throws IllegalArgumentException if no kind has this code
     */
    public static Kind of(byte code) {
      return switch (code) {
        case 0 -> NO_OP;
        case 1 -> COMMAND;
        case 2 -> SKIP;
        case 3 -> CONFIGURATION;
        case 4 -> SESSION;
        default -> throw new IllegalArgumentException("no entry kind has the code " + code);
      };
    }
  }

  /**
   * The estimated heap cost of an entry without its payload: the object, the array header and the
   * entry's slot in the log.
   */
  private static final int OVERHEAD_BYTES = 80;

  /**
   * Session entries up to this size always keep their payload in memory. They may be control
   * entries rather than commands, and the protocol has to read those.
   */
  private static final int MAX_CONTROL_ENTRY_BYTES = 32;

  /** Sentinel for a payload that a witness does not store. Compared by identity. */
  private static final byte[] WITHHELD = {};

  /** Sentinel for a payload that is only on disk. Compared by identity. */
  private static final byte[] UNLOADED = {};

  private final long index;
  private final long term;
  private final Kind kind;
  private final byte[] payload;
  private final long previousHash;
  private final long hash;
  private final int payloadBytes;

  private LogEntry(
      long index,
      long term,
      Kind kind,
      byte[] payload,
      long previousHash,
      long hash,
      int payloadBytes) {
    this.index = index;
    this.term = term;
    this.kind = kind;
    this.payload = payload;
    this.previousHash = previousHash;
    this.hash = hash;
    this.payloadBytes = payloadBytes;
  }

  /** Creates the entry that follows an entry whose chain hash is {@code previousHash}. */
  public static LogEntry following(
      long previousHash, long index, long term, Kind kind, byte[] payload) {
    if (index < 1 || term < 1) {
      throw new IllegalArgumentException(
          "entries start at index 1 and term 1, not " + index + "@" + term);
    }
    long hash = ChainHash.of(previousHash, index, term, kind, payload);
    return new LogEntry(index, term, kind, payload, previousHash, hash, payload.length);
  }

  /** Recreates an entry whose chain hash is already known. */
  @InternalApi
  public static LogEntry again(
      long previousHash, long hash, long index, long term, Kind kind, byte[] payload) {
    return new LogEntry(index, term, kind, payload, previousHash, hash, payload.length);
  }

  /**
   * Creates a witness's entry. Its chain hash comes from the leader, because it cannot be computed
   * without the payload.
   *
   * @param kind a kind that may hold a command
   */
  @InternalApi
  public static LogEntry withoutPayload(
      long previousHash, long hash, long index, long term, Kind kind) {
    return new LogEntry(index, term, kind, WITHHELD, previousHash, hash, 0);
  }

  /**
   * Returns this entry as a witness stores it. The payload is removed if it may contain a command,
   * and kept otherwise.
   */
  public LogEntry forWitness() {
    return kind.mayHoldCommand() ? withoutPayload(previousHash, hash, index, term, kind) : this;
  }

  /**
   * Returns this entry without its command, which then exists only on disk. Entries that the
   * protocol has to read are returned unchanged.
   */
  @InternalApi
  public LogEntry unloaded() {
    return isOpaque() && payload.length > 0
        ? unloaded(previousHash, hash, index, term, kind, payloadBytes)
        : this;
  }

  /** Returns whether the protocol never has to read this entry's payload. */
  @InternalApi
  public boolean isOpaque() {
    return kind == Kind.COMMAND
        || lacksPayload()
        || (kind == Kind.SESSION && payloadBytes > MAX_CONTROL_ENTRY_BYTES);
  }

  /** Recreates an unloaded entry whose chain hash is already known. */
  @InternalApi
  public static LogEntry unloaded(
      long previousHash, long hash, long index, long term, Kind kind, int payloadBytes) {
    return new LogEntry(index, term, kind, UNLOADED, previousHash, hash, payloadBytes);
  }

  @InternalApi
  @SuppressWarnings("ReferenceEquality") // identity is meant
  public boolean isUnloaded() {
    return payload == UNLOADED;
  }

  public long index() {
    return index;
  }

  public long term() {
    return term;
  }

  public Kind kind() {
    return kind;
  }

  /**
   * Returns the payload. The array is shared, so do not modify it.
   *
   * @throws IllegalStateException if the command is only on disk and not in memory
   */
  public byte[] payload() {
    if (isUnloaded()) {
      throw new IllegalStateException("the command of " + this + " is only on disk, not in memory");
    }
    return payload;
  }

  /** Returns the length of the payload, even if the payload is only on disk. */
  public int payloadBytes() {
    return payloadBytes;
  }

  /**
   * Returns true if this entry has only the position and the chain hash of a command, and not the
   * command itself. A witness stores such entries.
   */
  @SuppressWarnings("ReferenceEquality") // identity is meant
  public boolean lacksPayload() {
    return payload == WITHHELD;
  }

  /**
   * Returns the chain hash over this entry and all earlier ones. It is equal on all members that
   * have the same log.
   */
  public long hash() {
    return hash;
  }

  /**
   * Returns the chain hash of the previous entry. With that hash, a sequence of entries that starts
   * at this entry can be verified without the earlier entries.
   */
  public long previousHash() {
    return previousHash;
  }

  public LogPosition position() {
    return new LogPosition(term, index);
  }

  /** Returns an estimate of the heap that this entry occupies, in bytes. */
  public long heapBytes() {
    return heapBytes(payload.length);
  }

  /**
   * Returns an estimate of the heap that an entry with a payload of this length occupies, in bytes.
   */
  public static long heapBytes(int payloadBytes) {
    return OVERHEAD_BYTES + (long) payloadBytes;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof LogEntry that
        && index == that.index
        && term == that.term
        && kind == that.kind
        && hash == that.hash
        && lacksPayload() == that.lacksPayload()
        && Arrays.equals(payload, that.payload);
  }

  @Override
  public int hashCode() {
    return Long.hashCode(hash);
  }

  /**
   * Returns the position, kind and size. The payload is never included, because it may be secret.
   */
  @Override
  public String toString() {
    return index
        + "@"
        + term
        + "("
        + kind
        + (lacksPayload() ? ", of a witness)" : ", " + payloadBytes + " B)");
  }
}
