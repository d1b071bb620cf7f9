package io.pekkoraft.journal;

import org.apache.pekko.annotation.DoNotInherit;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/** The failure of a query of the replicated journal. Elections and restarts do not cause one. */
@DoNotInherit
public final class JournalQueryException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** Why the query has failed. */
  public enum Reason {
    /**
     * The offset lies after the end of the journal. It comes from another journal, or from events
     * that were lost when this one was restored.
     */
    UNKNOWN_OFFSET,
    /**
     * The journal's group was recovered, restored or formed again while the query ran, so events
     * that the query has delivered may no longer exist.
     */
    EPOCH_CHANGED,
    /** A serializer or an event adapter cannot read a stored value. The cause is what it threw. */
    UNREADABLE_VALUE,
    /**
     * The group did not answer a single read in time, or cannot understand the query. A stream does
     * not fail for lack of an answer, but waits.
     */
    UNAVAILABLE,
    /** The journal was closed, because the actor system is terminating. */
    CLOSED
  }

  private final Reason reason;

  @InternalApi
  public JournalQueryException(
      Reason reason, String query, String detail, @Nullable Throwable cause) {
    super("the query of " + query + " has failed (" + reason + "): " + detail, cause);
    this.reason = reason;
  }

  /** Returns why the query has failed. */
  public Reason reason() {
    return reason;
  }
}
