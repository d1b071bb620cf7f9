package io.pekkoraft.persistence.wal.format;

import io.pekkoraft.persistence.file.UnreadableBlockException;

/**
 * Thrown if flushed data is corrupt or missing. Such damage may affect acknowledged events, so it
 * is never repaired by truncating the log. That distinguishes it from a torn write, which was never
 * acknowledged.
 */
public final class WalDamagedException extends WalException {
  private static final long serialVersionUID = 1L;

  private final String file;
  private final long offset;
  private final String reason;
  private final boolean isUnreadable;

  public WalDamagedException(String file, long offset, String reason) {
    super(
        "write-ahead log is damaged: file ["
            + file
            + "], offset "
            + offset
            + ": "
            + reason
            + ". Acknowledged events may be lost; keep a copy of the directory, and restore this"
            + " member from the others",
        null);
    this.file = file;
    this.offset = offset;
    this.reason = reason;
    this.isUnreadable = false;
  }

  public WalDamagedException(UnreadableBlockException block) {
    super("write-ahead log is unreadable: " + block.getMessage(), null);
    this.file = block.file();
    this.offset = block.offset();
    this.reason = "the disk cannot read it: " + block.getCause();
    this.isUnreadable = true;
  }

  /** Returns whether a read has failed, so that the data itself may be intact. */
  public boolean isUnreadable() {
    return isUnreadable;
  }

  /** Returns the name of the damaged or missing file. */
  public String file() {
    return file;
  }

  /** Returns the file offset of the damage. */
  public long offset() {
    return offset;
  }

  public String reason() {
    return reason;
  }
}
