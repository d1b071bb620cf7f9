package io.pekkoraft.structures;

import io.pekkoraft.annotation.StableApi;
import org.apache.pekko.annotation.DoNotInherit;
import org.jspecify.annotations.Nullable;

/** The failure of a stream from {@link RaftMap#watch(String)} or {@link RaftMap#changes}. */
@StableApi
@DoNotInherit
public final class WatchException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** Why the stream has failed. */
  public enum Reason {
    /**
     * The consumer has fallen so far behind that the group no longer has the next changes. Start
     * again with {@link RaftMap#watch(String)}, which lists the entries first.
     */
    CHANGES_FORGOTTEN,
    /**
     * The group was recovered, restored or formed again, so earlier revisions mean nothing. Start
     * again with {@link RaftMap#watch(String)}, which lists the entries first.
     */
    EPOCH_CHANGED,
    /**
     * No up-to-date member has answered for several election timeouts. No change is lost, and a
     * later attempt may succeed.
     */
    UNAVAILABLE,
    /**
     * This process's member was removed, has failed or was stopped, or the client rejects reads. No
     * change is lost: continue at another member.
     */
    MEMBER_GONE,
    /** The map's codec cannot decode a value. The cause is the exception that the codec threw. */
    UNREADABLE_VALUE,
    /** The {@link RaftStructures} was closed, or the actor system is terminating. */
    CLOSED
  }

  private final Reason reason;

  WatchException(Reason reason, String watched, String detail, @Nullable Throwable cause) {
    super("the watch of '" + watched + "' has failed (" + reason + "): " + detail, cause);
    this.reason = reason;
  }

  /** Returns why the stream has failed. */
  public Reason reason() {
    return reason;
  }
}
