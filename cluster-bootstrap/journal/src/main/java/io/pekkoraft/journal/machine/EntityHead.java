package io.pekkoraft.journal.machine;

import io.pekkoraft.journal.protocol.FieldInput;
import io.pekkoraft.journal.protocol.FieldOutput;

/**
 * The metadata of a persistence id: its sequence numbers, its owner and its latest write. A process
 * becomes the owner by sending an {@code Open} request when its entity recovers. Each process
 * numbers its requests, and a request's serial number is called its request count.
 */
final class EntityHead {
  /** The highest sequence number that was ever stored, or 0. */
  long highest;

  long deletedTo;

  /** The boot id of the process that may write, or 0 if any may. */
  long owner;

  /** The request count of the owner's latest {@code Open} or stored write. */
  long ownerCount;

  /**
   * The request count of the owner's latest {@code Open}, or 0 if that {@code Open} was applied by
   * state machine version 1, which does not store the count.
   */
  long openCount;

  /**
   * The generation (number of changes) of the journal's import and export lock at the time of the
   * latest {@code Open} or, from state machine version 3 on, of the owner's latest write.
   */
  long openGeneration;

  /** The boot id and the request count of the latest stored write, used to detect duplicates. */
  long writer;

  long writerCount;

  /**
   * If the id has no events, the serial number of its latest {@code Open}. The partition has one
   * counter for the {@code Open} requests of all such ids. {@link EventTable} uses the number to
   * remove the oldest heads that have no events.
   */
  long emptyOpen;

  /** Whether this head has changes that are not yet written to the store. */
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
