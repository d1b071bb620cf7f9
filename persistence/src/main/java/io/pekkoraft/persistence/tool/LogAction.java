package io.pekkoraft.persistence.tool;

/** What {@link LogTool} does with a directory. */
public enum LogAction {
  /** Makes the checks of a start. */
  VERIFY,
  DUMP,
  STATS,

  /** Cuts off a torn last write. No other action changes a file. */
  REPAIR;

  /** Whether the output consists of lines of JSON, so that other text goes to the errors. */
  public boolean printsLines() {
    return this == DUMP || this == STATS;
  }
}
