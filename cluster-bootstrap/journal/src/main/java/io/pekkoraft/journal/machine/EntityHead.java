package io.pekkoraft.journal.machine;

import io.pekkoraft.journal.protocol.FieldInput;
import io.pekkoraft.journal.protocol.FieldOutput;

/** What the journal knows about a persistence id, besides its events. */
final class EntityHead {
  /** The highest sequence number that was ever stored, or 0. */
  long highest;

  long deletedTo;

  /** The boot id of the process that may write, or 0 if any may. */
  long owner;

  /** The count of the owner's latest open or stored write. */
  long ownerCount;

  /** The count of the owner's latest open, or 0 if that was applied by version 1. */
  long openCount;

  /** The generation of the migration lock at that open. */
  long openGeneration;

  /** The boot id and the count of the latest stored write, which identify its repetitions. */
  long writer;

  long writerCount;

  /** While there are no events: the number of the latest open in the ring of such heads. */
  long emptyOpen;

  /** Whether the store has an older version of this head, or none. */
  boolean dirty;

  void disown() {
    owner = 0;
    ownerCount = 0;
    openCount = 0;
    openGeneration = 0;
  }

  byte[] encode() {
    FieldOutput out = new FieldOutput(openCount == 0 ? 56 : 72).putLong(highest).putLong(deletedTo);
    out.putLong(owner).putLong(ownerCount).putLong(writer).putLong(writerCount);
    out.putLong(emptyOpen);
    if (openCount != 0) {
      out.putLong(openCount).putLong(openGeneration);
    }
    return out.toBytes();
  }

  static EntityHead decode(byte[] bytes) {
    FieldInput in = new FieldInput(bytes);
    EntityHead head = new EntityHead();
    head.highest = in.getLong();
    head.deletedTo = in.getLong();
    head.owner = in.getLong();
    head.ownerCount = in.getLong();
    head.writer = in.getLong();
    head.writerCount = in.getLong();
    head.emptyOpen = in.getLong();
    if (!in.isAtEnd()) {
      head.openCount = in.getLong();
      head.openGeneration = in.getLong();
    }
    return head;
  }
}
