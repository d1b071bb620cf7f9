package io.pekkoraft.journal.protocol;

/** A query of the journal's group. Every answer is a {@link JournalPage}. */
public sealed interface PageQuery {

  void write(FieldOutput out);

  default byte[] encode() {
    FieldOutput out = new FieldOutput(128).putByte(JournalLimits.VERSION);
    write(out);
    return out.toBytes();
  }

  /**
   * Reads and checks a query.
   *
   * @throws IllegalArgumentException if it is malformed
   */
  static PageQuery decode(byte[] bytes) {
    FieldInput in = new FieldInput(bytes).expectVersion();
    int kind = in.getByte();
    PageQuery query =
        switch (kind) {
          case 1 -> new LastStamp();
          case 2 -> new EventsOf(in.getText(), in.getLong(), in.getLong(), in.getVarint());
          case 3 -> new EventsAfter(StampSelection.read(in), Window.read(in));
          case 4 -> new IdsAfter(Window.read(in));
          case 5 -> new StatesAfter(StampSelection.read(in), Window.read(in));
          case 6 -> new StateOf(in.getText());
          case 7 -> new SnapshotOf(in.getText(), SnapshotCriteria.read(in));
          case 8 -> new PartOf(in.getLong(), in.getVarint());
          case 9 -> new LockState();
          case 10 -> new Scan(Table.valueOf(in.getText()), in.getText(), in.getLong());
          case 11 -> new LastEpoch();
          case 12 -> new WritesAfter(in.getLong());
          case 13 -> new Condition();
          case 14 ->
              new IdsIn(Table.valueOf(in.getText()), in.getText(), in.getText(), in.getVarint());
          case 15 -> new SizesIn(Table.valueOf(in.getText()), in.getText(), in.getLong());
          case 16 -> new LastEvent(StampSelection.read(in), in.getLong());
          case 17 -> new SnapshotTraces(in.getText());
          default -> throw new IllegalArgumentException("the query " + kind + " is unknown");
        };
    in.expectEnd();
    return query;
  }

  /**
   * Selects at most {@code max} items by their {@linkplain Stamps stamps}, with {@code after <
   * stamp <= upTo}.
   */
  record Window(long after, long upTo, int max) {
    public Window {
      JournalLimits.require(max > 0, "a page needs room for at least one item");
    }

    void write(FieldOutput out) {
      out.putLong(after).putLong(upTo).putVarint(max);
    }

    static Window read(FieldInput in) {
      return new Window(in.getLong(), in.getLong(), in.getVarint());
    }
  }

  /** Asks for an empty page whose {@code last} is the partition's highest stamp. */
  record LastStamp() implements PageQuery {
    @Override
    public void write(FieldOutput out) {
      out.putByte(1);
    }
  }

  /** Asks for a page whose {@code last} is the latest epoch seen in a command, or 0. */
  record LastEpoch() implements PageQuery {
    @Override
    public void write(FieldOutput out) {
      out.putByte(11);
    }
  }

  /**
   * Asks for the {@link RecentWrites} after a log index. The member has recorded every write from
   * the index in the page's {@code next} onwards. That index is 0 if the member has not begun to
   * record writes.
   */
  record WritesAfter(long index) implements PageQuery {
    @Override
    public void write(FieldOutput out) {
      out.putByte(12).putLong(index);
    }
  }

  /**
   * Asks for the {@link PartitionCondition}. The page is empty in version 1 of the state machine.
   */
  record Condition() implements PageQuery {
    @Override
    public void write(FieldOutput out) {
      out.putByte(13);
    }
  }

  /**
   * Asks for an id's {@link StampedEvent}s in an inclusive range of sequence numbers. The page
   * holds at most {@code max} events, and {@code max} may be 0.
   */
  record EventsOf(String persistenceId, long from, long to, int max) implements PageQuery {
    public EventsOf {
      JournalLimits.checkId(persistenceId);
      JournalLimits.require(max >= 0, "the number of events must not be negative");
    }

    @Override
    public void write(FieldOutput out) {
      out.putByte(2).putText(persistenceId).putLong(from).putLong(to).putVarint(max);
    }
  }

  /** Asks for {@link StampedEvent}s in the order of their stamps. */
  record EventsAfter(StampSelection selection, Window window) implements PageQuery {
    @Override
    public void write(FieldOutput out) {
      selection.write(out.putByte(3));
      window.write(out);
    }
  }

  /** Asks for {@link StampedId}s in the order of their stamps. */
  record IdsAfter(Window window) implements PageQuery {
    @Override
    public void write(FieldOutput out) {
      window.write(out.putByte(4));
    }
  }

  /** Asks for {@link EntityState}s in the order of their stamps. */
  record StatesAfter(StampSelection selection, Window window) implements PageQuery {
    @Override
    public void write(FieldOutput out) {
      selection.write(out.putByte(5));
      window.write(out);
    }
  }

  /** Asks for one {@link EntityState}. */
  record StateOf(String persistenceId) implements PageQuery {
    public StateOf {
      JournalLimits.checkId(persistenceId);
    }

    @Override
    public void write(FieldOutput out) {
      out.putByte(6).putText(persistenceId);
    }
  }

  /**
   * Asks for the newest snapshot that matches the criteria. The answer is a {@link SnapshotHeader},
   * followed by the bytes of the snapshot's first part. If the page is empty and not at the end,
   * ask again with the page's {@code next} as the maximum sequence number.
   */
  record SnapshotOf(String persistenceId, SnapshotCriteria criteria) implements PageQuery {
    public SnapshotOf {
      JournalLimits.checkId(persistenceId);
    }

    @Override
    public void write(FieldOutput out) {
      criteria.write(out.putByte(7).putText(persistenceId));
    }
  }

  /**
   * Asks for the bytes of a part of a snapshot. The page is empty if the snapshot has been deleted.
   */
  record PartOf(long blob, int part) implements PageQuery {
    @Override
    public void write(FieldOutput out) {
      out.putByte(8).putLong(blob).putVarint(part);
    }
  }

  /** Asks for the {@link MigrationLock}. */
  record LockState() implements PageQuery {
    @Override
    public void write(FieldOutput out) {
      out.putByte(9);
    }
  }

  /**
   * The tables that a {@link Scan} can read. {@code HEADS} has the highest sequence number of each
   * id. Its rows and those of {@code SNAPSHOTS} are returned as {@link ScannedId}s.
   */
  enum Table {
    EVENTS,
    HEADS,
    SNAPSHOTS,
    STATES
  }

  /**
   * Asks for a table's items in key order, starting after the given item, or at the beginning if
   * the id is empty. {@code HEADS} is up to date only while the journal is locked for a migration.
   */
  record Scan(Table table, String afterId, long afterNumber) implements PageQuery {
    @Override
    public void write(FieldOutput out) {
      out.putByte(10).putText(table.name()).putText(afterId).putLong(afterNumber);
    }
  }

  /**
   * Asks a table for the ids that begin with a prefix. They are returned as {@link ScannedId}s, in
   * key order. Ids whose data is deleted may be included, and are marked as deleted.
   */
  record IdsIn(Table table, String prefix, String afterId, int max) implements PageQuery {
    public IdsIn {
      JournalLimits.checkName("a prefix", prefix);
      JournalLimits.checkName("a persistence id", afterId);
      JournalLimits.require(max > 0, "a page needs room for at least one item");
    }

    @Override
    public void write(FieldOutput out) {
      out.putByte(14).putText(table.name()).putText(prefix).putText(afterId).putVarint(max);
    }
  }

  /** Asks for {@link IdSize}s. As in a {@link Scan}, the page starts after the given item. */
  record SizesIn(Table table, String afterId, long afterNumber) implements PageQuery {
    @Override
    public void write(FieldOutput out) {
      out.putByte(15).putText(table.name()).putText(afterId).putLong(afterNumber);
    }
  }

  /**
   * Asks for the id and stamp of the last selected event whose stamp is at most {@code upTo}, as a
   * {@link StampedId}. If the page is not at the end, ask again with the page's {@code next} as
   * {@code upTo}.
   */
  record LastEvent(StampSelection selection, long upTo) implements PageQuery {
    @Override
    public void write(FieldOutput out) {
      selection.write(out.putByte(16));
      out.putLong(upTo);
    }
  }

  /**
   * Asks for a flag that says whether an id has a snapshot, or parts of an unfinished one. The page
   * is empty if the id has neither of these and has never saved or deleted a snapshot.
   */
  record SnapshotTraces(String persistenceId) implements PageQuery {
    public SnapshotTraces {
      JournalLimits.checkId(persistenceId);
    }

    @Override
    public void write(FieldOutput out) {
      out.putByte(17).putText(persistenceId);
    }
  }
}
