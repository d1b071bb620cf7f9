package io.pekkoraft.journal.protocol;

/**
 * Locks the application out of the journal during an import, and during and after an export.
 *
 * @param generation how many times the lock has changed
 * @param holder the boot id of the client that last changed the lock
 * @param other names the plug-ins that are the source of the import or the target of the export. It
 *     is empty once all data has been copied
 */
public record MigrationLock(Mode mode, long generation, long holder, String other) {
  public static final MigrationLock INITIAL = new MigrationLock(Mode.OPEN, 0, 0, "");

  /** Determines which requests the journal accepts. */
  public enum Mode {
    OPEN,
    /**
     * Only the holder may write. Queries are refused, because they would skip events that are
     * imported later with lower offsets.
     */
    IMPORT,
    /** All writes are refused. */
    EXPORT
  }

  public void write(FieldOutput out) {
    out.putText(mode.name()).putLong(generation).putLong(holder).putText(other);
  }

  public static MigrationLock read(FieldInput in) {
    return new MigrationLock(Mode.valueOf(in.getText()), in.getLong(), in.getLong(), in.getText());
  }
}
