package io.pekkoraft.journal;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.journal.protocol.ItemPosition;
import io.pekkoraft.log.Printable;
import java.util.Optional;
import org.apache.pekko.annotation.DoNotInherit;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.persistence.query.Offset;
import org.jspecify.annotations.Nullable;

/**
 * The failure of a query of the replicated journal. Elections and restarts do not make a query
 * fail.
 */
@StableApi
@DoNotInherit
public final class JournalQueryException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** Why the query has failed. */
  public enum Reason {
    /**
     * The journal does not know the offset. It belongs to another journal, or it is older than an
     * import that assigned new offsets, or its event was lost in a restore or a recovery.
     */
    UNKNOWN_OFFSET,
    /**
     * The journal's group was recovered, restored or formed again while the query ran, so events
     * that the query has delivered may no longer exist.
     */
    EPOCH_CHANGED,
    /**
     * A serializer or an event adapter cannot read a stored value. {@link #getCause} returns the
     * exception that it threw.
     */
    UNREADABLE_VALUE,
    /**
     * A request for a single value timed out, or the group cannot understand the query. Streams do
     * not time out: they wait for the group.
     */
    UNAVAILABLE,
    /** The journal was closed, because the actor system is terminating. */
    CLOSED
  }

  private final Reason reason;
  private final transient @Nullable Offset lastKept;
  private transient @Nullable ItemPosition unreadable;

  @InternalApi
  public JournalQueryException(
      Reason reason, String query, String detail, @Nullable Throwable cause) {
    this(reason, query, detail, cause, null);
  }

  @InternalApi
  public JournalQueryException(
      Reason reason,
      String query,
      String detail,
      @Nullable Throwable cause,
      @Nullable Offset lastKept) {
    super(Printable.of("the query of " + query + " has failed (" + reason + "): " + detail), cause);
    this.reason = reason;
    this.lastKept = lastKept;
  }

  /** Returns why the query has failed. */
  public Reason reason() {
    return reason;
  }

  /**
   * If a restore or a recovery lost the event at the query's offset, returns the offset at which
   * the surviving events end. A query from the returned offset gets all events that were written
   * after the restore or recovery.
   */
  public Optional<Offset> lastKeptOffset() {
    return Optional.ofNullable(lastKept);
  }

  /** Records the item that cannot be read, so that a projection can skip it. */
  @InternalApi
  public JournalQueryException at(ItemPosition item) {
    unreadable = item;
    return this;
  }

  /** Returns the item that cannot be read. */
  @InternalApi
  public Optional<ItemPosition> unreadable() {
    return Optional.ofNullable(unreadable);
  }
}
