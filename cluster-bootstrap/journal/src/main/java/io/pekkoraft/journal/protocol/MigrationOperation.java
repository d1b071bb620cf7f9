package io.pekkoraft.journal.protocol;

import java.util.List;

/**
 * The operations of an import or an export. Each can safely be repeated, even by a later run. If an
 * imported event or state has the {@linkplain Stamps stamp} 0, the journal assigns it a new stamp.
 */
public sealed interface MigrationOperation extends JournalOperation {
  /** A placeholder for operations that do not belong to a single persistence id. */
  String NO_ID = "(migration)";

  @Override
  default String persistenceId() {
    return NO_ID;
  }

  private static void check(String id, long stamp, long number) {
    JournalLimits.checkId(id);
    JournalLimits.require(
        stamp == 0 || stamp == Stamps.ofOrdering(Stamps.micros(stamp), id),
        "a stamp has the wrong slice");
    JournalLimits.require(
        number > 0 && number < Long.MAX_VALUE,
        "a sequence number or a revision must be positive and below Long.MAX_VALUE");
  }

  /**
   * Changes the {@link MigrationLock} only if it still has this generation, so a delayed duplicate
   * has no effect.
   */
  record ChangeLock(long generation, MigrationLock.Mode mode, String other)
      implements MigrationOperation {
    static ChangeLock read(FieldInput in) {
      return new ChangeLock(in.getLong(), MigrationLock.Mode.valueOf(in.getText()), in.getText());
    }

    @Override
    public void write(FieldOutput out) {
      out.putByte(8).putText(NO_ID).putLong(generation).putText(mode.name()).putText(other);
    }
  }

  /**
   * Stores events, which may belong to different ids. Skips the events that the journal already
   * has.
   */
  record ImportEvents(List<StampedEvent> events) implements MigrationOperation {
    public ImportEvents {
      events.forEach(it -> check(it.persistenceId(), it.stamp(), it.event().sequenceNr()));
    }

    @Override
    public long keyBytes() {
      return events.stream()
          .mapToLong(it -> (3L + it.event().tags().size()) * (it.persistenceId().length() + 16))
          .sum();
    }

    @Override
    public void write(FieldOutput out) {
      out.putByte(9).putText(NO_ID).putVarint(events.size());
      events.forEach(it -> it.event().write(out.putText(it.persistenceId()).putLong(it.stamp())));
    }
  }

  /**
   * Raises the highest sequence number of an id whose last event was deleted in the source journal,
   * and therefore cannot be imported.
   */
  record ImportHighest(String persistenceId, long highest) implements MigrationOperation {
    public ImportHighest {
      check(persistenceId, 0, highest);
    }

    @Override
    public void write(FieldOutput out) {
      out.putByte(10).putText(persistenceId).putLong(highest);
    }
  }

  /** Stores a durable state, and replaces any revision of it that the journal already has. */
  record ImportState(EntityState state) implements MigrationOperation {
    public ImportState {
      check(state.persistenceId(), state.stamp(), state.revision());
      JournalLimits.checkName("a tag", state.tag());
    }

    @Override
    public String persistenceId() {
      return state.persistenceId();
    }

    @Override
    public void write(FieldOutput out) {
      state.write(out.putByte(11).putText(persistenceId()));
    }
  }
}
