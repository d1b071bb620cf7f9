package io.pekkoraft.journal.query;

/** Determines whether a query's stream completes. */
public enum QueryMode {
  /**
   * The stream completes after it has delivered the items that the journal held when the stream
   * started.
   */
  CURRENT,
  /** The stream continues with new items. */
  LIVE
}
