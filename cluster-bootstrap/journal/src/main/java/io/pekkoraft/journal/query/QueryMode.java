package io.pekkoraft.journal.query;

/** Determines whether a query's stream completes. */
public enum QueryMode {
  /** The stream completes after the items that were stored when it started. */
  CURRENT,
  /** The stream continues with new items. */
  LIVE
}
