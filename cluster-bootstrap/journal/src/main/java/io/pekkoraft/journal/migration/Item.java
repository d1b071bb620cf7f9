package io.pekkoraft.journal.migration;

import io.pekkoraft.journal.protocol.EntityEvent;
import io.pekkoraft.journal.protocol.EntitySnapshot;
import io.pekkoraft.journal.protocol.EntityState;
import io.pekkoraft.journal.protocol.FieldOutput;
import io.pekkoraft.journal.protocol.StampedEvent;

/**
 * A unit of migrated data. Events and durable states have a stamp, which is their position in the
 * journal and encodes their query offset. The stamp is 0 if there is no offset to preserve.
 */
sealed interface Item {
  /** Returns a readable name that identifies the item. */
  String name();

  /** Returns the bytes that a comparison looks at. */
  byte[] content();

  record Event(String id, long stamp, EntityEvent event) implements Item {
    Event(StampedEvent stored) {
      this(stored.persistenceId(), stored.stamp(), stored.event());
    }

    @Override
    public String name() {
      return "event " + event.sequenceNr() + " of '" + id + "'";
    }

    @Override
    public byte[] content() {
      FieldOutput out = new FieldOutput(event.sizeBound()).putLong(stamp);
      event.write(out);
      return out.toBytes();
    }
  }

  /** The highest sequence number of an id whose last event is deleted. */
  record Highest(String id, long sequenceNr) implements Item {
    @Override
    public String name() {
      return "the highest sequence number of '" + id + "'";
    }

    @Override
    public byte[] content() {
      return new FieldOutput(8).putLong(sequenceNr).toBytes();
    }
  }

  record Snapshot(String id, EntitySnapshot snapshot) implements Item {
    @Override
    public String name() {
      return "snapshot " + snapshot.sequenceNr() + " of '" + id + "'";
    }

    @Override
    public byte[] content() {
      return new FieldOutput(8).putLong(snapshot.timestamp()).putRaw(snapshot.content()).toBytes();
    }
  }

  record State(EntityState state) implements Item {
    @Override
    public String name() {
      return "the durable state of '" + state.persistenceId() + "'";
    }

    @Override
    public byte[] content() {
      FieldOutput out = new FieldOutput(512);
      state.write(out);
      return out.toBytes();
    }
  }

  default Item withoutStamp() {
    if (this instanceof Event item) {
      return new Event(item.id, 0, item.event);
    } else if (this instanceof State item) {
      EntityState it = item.state;
      return new State(
          new EntityState(
              it.persistenceId(), 0, it.revision(), it.value(), it.tag(), it.timestamp()));
    }
    return this;
  }
}
