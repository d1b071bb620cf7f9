package io.pekkoraft.journal.query;

/** Where a stream ends. */
public enum QueryMode {
  /** It completes after the items that were stored when it started. */
  CURRENT,
  /** It goes on with new items. */
  LIVE
}
