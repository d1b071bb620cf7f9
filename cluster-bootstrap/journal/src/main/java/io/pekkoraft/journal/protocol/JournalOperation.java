package io.pekkoraft.journal.protocol;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One change to the journal. A {@link JournalBatch} carries several operations.
 *
 * <p>Several operations have a {@code count}. It comes from the request counter of the sending
 * process, and stays the same when the request is retried. Together with the batch's boot id, it
 * identifies the request.
 */
public sealed interface JournalOperation
    permits JournalOperation.Open,
        JournalOperation.Append,
        JournalOperation.DeleteEvents,
        JournalOperation.OfSnapshots,
        JournalOperation.PutState,
        JournalOperation.Close,
        JournalOperation.Report,
        MigrationOperation {

  String persistenceId();

  void write(FieldOutput out);

  /**
   * Estimates the total size of the keys and index entries that this operation stores. Each of them
   * repeats the persistence id, so together they can be much larger than the operation.
   */
  default long keyBytes() {
    return 0;
  }

  /** The first version of the state machine that knows this operation. */
  default int version() {
    return this instanceof Report ? 2 : 1;
  }

  /**
   * Returns whether the operation stores new data. Bookkeeping, such as the owner of a persistence
   * id, does not count.
   */
  default boolean addsData() {
    return this instanceof Append
        || this instanceof AddPart
        || this instanceof SaveSnapshot
        || (this instanceof PutState put && put.value != null)
        || (this instanceof MigrationOperation && !(this instanceof MigrationOperation.ChangeLock));
  }

  /**
   * Returns whether this operation's {@code DONE} result carries the time on the partition's clock.
   * Version 1 of the state machine returns 0 instead of that time.
   */
  default boolean isAnsweredWithClock() {
    return this instanceof Append || this instanceof PutState || this instanceof Close;
  }

  default byte[] encode() {
    FieldOutput out = new FieldOutput(512);
    write(out);
    return out.toBytes();
  }

  static JournalOperation read(FieldInput in) {
    int kind = in.getByte();
    String id = in.getText();
    return switch (kind) {
      case 1 -> new Open(id, in.getLong());
      case 2 ->
          new Append(id, in.getLong(), in.getFlag(), in.getLong(), in.getList(EntityEvent::read));
      case 3 -> new DeleteEvents(id, in.getFlag(), in.getLong());
      case 4 -> new AddPart(id, in.getLong(), in.getVarint(), in.getBytes());
      case 5 ->
          new SaveSnapshot(
              id, in.getLong(), in.getLong(), in.getLong(), in.getVarint(), in.getBytes());
      case 6 -> new DeleteSnapshots(id, in.getLong(), SnapshotCriteria.read(in));
      case 7 ->
          new PutState(
              id,
              in.getLong(),
              in.getLong(),
              SerializedValue.readOptional(in),
              in.getText(),
              in.getLong());
      case 8 -> MigrationOperation.ChangeLock.read(in);
      case 9 -> new MigrationOperation.ImportEvents(in.getList(StampedEvent::read));
      case 10 -> new MigrationOperation.ImportHighest(id, in.getLong());
      case 11 -> new MigrationOperation.ImportState(EntityState.read(in));
      case 12 -> new Close(in.getLong());
      case 13 ->
          new Report(id, in.getLong(), in.getLong(), in.getFlag(), in.getVarint(), in.getVarint());
      default -> throw new IllegalArgumentException("the operation " + kind + " is unknown");
    };
  }

  private static void checkPart(int part) {
    JournalLimits.require(
        part >= 0 && part < JournalLimits.SNAPSHOT_PARTS, "a snapshot has too many parts");
  }

  /**
   * Advances a partition's clock to the given time, so that everything the partition stores
   * afterwards gets a later {@linkplain Stamps stamp}.
   */
  record Close(long micros) implements JournalOperation {
    /** A placeholder for the persistence id. */
    public static final String NO_ID = "(clock)";

    /**
     * The latest valid time. No clock normally reaches it. After it, the partition can still assign
     * 2^50 stamps before a stamp overflows a {@code long}.
     */
    private static final long LATEST = Stamps.LATEST_MICROS / 4 * 7;

    public Close {
      JournalLimits.require(micros >= 0 && micros <= LATEST, "a clock cannot have this time");
    }

    @Override
    public String persistenceId() {
      return NO_ID;
    }

    @Override
    public void write(FieldOutput out) {
      out.putByte(12).putText(NO_ID).putLong(micros);
    }
  }

  /**
   * A voter's report of its time of day and of whether its disk is nearly full. It does not advance
   * the partition's clock.
   *
   * @param epoch the only epoch in which the report can be appended to the log
   * @param voters the number of voters that send reports, which are all voters except witnesses
   * @param needed how many of those voters are needed to commit an entry
   */
  record Report(String node, long epoch, long micros, boolean isDiskLow, int voters, int needed)
      implements JournalOperation {
    private static final int MAX_VOTERS = 255;

    public Report {
      JournalLimits.checkId(node);
      JournalLimits.require(
          micros >= 0 && micros <= Stamps.LATEST_MICROS, "a clock cannot have this time");
      JournalLimits.require(
          0 < needed && needed <= voters && voters <= MAX_VOTERS, "the voters are miscounted");
    }

    @Override
    public String persistenceId() {
      return node;
    }

    @Override
    public void write(FieldOutput out) {
      out.putByte(13).putText(node).putLong(epoch).putLong(micros).putFlag(isDiskLow);
      out.putVarint(voters).putVarint(needed);
    }
  }

  /**
   * Makes the sending process the owner of a persistence id, which fences off the entity's
   * instances in other processes. The result contains the id's highest sequence number. It is
   * {@code FENCED} if the request could be a late copy. A sender that still waits for it then opens
   * the id again, with a new count.
   */
  record Open(String persistenceId, long count) implements JournalOperation {
    public Open {
      JournalLimits.checkId(persistenceId);
    }

    @Override
    public void write(FieldOutput out) {
      out.putByte(1).putText(persistenceId).putLong(count);
    }
  }

  /**
   * Stores all of the events or none.
   *
   * @param asOwner whether the write is refused if another process owns the id
   * @param follows the highest sequence number that the writer knows
   */
  record Append(
      String persistenceId, long count, boolean asOwner, long follows, List<EntityEvent> events)
      implements JournalOperation {
    public Append {
      JournalLimits.checkId(persistenceId);
      JournalLimits.require(!events.isEmpty(), "a write needs at least one event");
      JournalLimits.require(follows >= 0, "a write cannot follow a negative sequence number");
      long previous = follows;
      for (EntityEvent event : events) {
        JournalLimits.require(
            event.sequenceNr() > previous, "the sequence numbers of a write must grow");
        previous = event.sequenceNr();
      }
    }

    @Override
    public long keyBytes() {
      long copies = 0;
      for (EntityEvent event : events) {
        copies += 3 + event.tags().size();
      }
      return copies * (persistenceId.length() + 16);
    }

    @Override
    public void write(FieldOutput out) {
      out.putByte(2).putText(persistenceId).putLong(count).putFlag(asOwner).putLong(follows);
      out.putVarint(events.size());
      for (EntityEvent event : events) {
        event.write(out);
      }
    }
  }

  /**
   * Deletes the events up to and including a sequence number. Version 1 of the state machine starts
   * with the oldest event and may stop early, in which case the client has to continue the
   * deletion.
   *
   * @param asOwner whether the deletion is refused if another process owns the id
   */
  record DeleteEvents(String persistenceId, boolean asOwner, long to) implements JournalOperation {
    public DeleteEvents {
      JournalLimits.checkId(persistenceId);
    }

    @Override
    public void write(FieldOutput out) {
      out.putByte(3).putText(persistenceId).putFlag(asOwner).putLong(to);
    }
  }

  /** An operation that changes an entity's snapshots. */
  sealed interface OfSnapshots extends JournalOperation
      permits AddPart, SaveSnapshot, DeleteSnapshots {
    long count();
  }

  /** Uploads a part of a snapshot other than the last. Parts are numbered from 0. */
  @SuppressWarnings("ArrayRecordComponent") // the array is only passed on, never compared
  record AddPart(String persistenceId, long count, int part, byte[] bytes) implements OfSnapshots {
    public AddPart {
      JournalLimits.checkId(persistenceId);
      checkPart(part);
    }

    @Override
    public void write(FieldOutput out) {
      out.putByte(4).putText(persistenceId).putLong(count).putVarint(part).putBytes(bytes);
    }
  }

  /** Uploads the last or only part of a snapshot, which makes the snapshot visible. */
  @SuppressWarnings("ArrayRecordComponent") // the array is only passed on, never compared
  record SaveSnapshot(
      String persistenceId, long count, long sequenceNr, long timestamp, int part, byte[] bytes)
      implements OfSnapshots {
    public SaveSnapshot {
      JournalLimits.checkId(persistenceId);
      JournalLimits.require(sequenceNr >= 0, "a sequence number must not be negative");
      checkPart(part);
    }

    @Override
    public void write(FieldOutput out) {
      out.putByte(5).putText(persistenceId).putLong(count).putLong(sequenceNr).putLong(timestamp);
      out.putVarint(part).putBytes(bytes);
    }
  }

  /**
   * Deletes the selected snapshots. Version 1 of the state machine starts with the newest snapshot
   * and may stop early, in which case the client has to continue the deletion.
   */
  record DeleteSnapshots(String persistenceId, long count, SnapshotCriteria criteria)
      implements OfSnapshots {
    public DeleteSnapshots {
      JournalLimits.checkId(persistenceId);
    }

    @Override
    public void write(FieldOutput out) {
      criteria.write(out.putByte(6).putText(persistenceId).putLong(count));
    }
  }

  /**
   * Stores the next revision of a durable state.
   *
   * @param revision the new revision. A deletion may pass 0 if it does not know the revision. The
   *     result then says which revision to use
   * @param value null to delete the state
   */
  record PutState(
      String persistenceId,
      long count,
      long revision,
      @Nullable SerializedValue value,
      String tag,
      long timestamp)
      implements JournalOperation {
    public PutState {
      JournalLimits.checkId(persistenceId);
      JournalLimits.checkName("a tag", tag);
      JournalLimits.require(
          revision >= (value == null ? 0 : 1) && revision < Long.MAX_VALUE,
          "a revision must be positive and below Long.MAX_VALUE");
    }

    @Override
    public void write(FieldOutput out) {
      out.putByte(7).putText(persistenceId).putLong(count).putLong(revision);
      SerializedValue.writeOptional(value, out);
      out.putText(tag).putLong(timestamp);
    }
  }
}
