package io.pekkoraft.structures;

import io.pekkoraft.annotation.StableApi;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.annotation.DoNotInherit;
import org.jspecify.annotations.Nullable;

/**
 * Says why a watch has ended, and where it can be resumed without losing a change. It is passed to
 * {@link RaftMap.Watcher#failed}.
 */
@StableApi
@DoNotInherit
public final class WatchFailure {

  /** The reason why the watch ended. */
  public enum Reason {
    /**
     * No up-to-date member has answered for several election timeouts: there is no leader, or this
     * process is cut off from it or overloaded. This may be temporary.
     */
    UNAVAILABLE,
    /**
     * The member was removed, has failed or was stopped, or the client rejects reads. Continue at
     * another member.
     */
    MEMBER_GONE,
    /** The map's codec cannot decode a value in the next changes that the watch would deliver. */
    UNREADABLE_VALUE,
    /** {@link RaftMap.Watcher#changed} threw, returned null, or returned a stage that failed. */
    WATCHER_FAILED,
    /** The {@link RaftStructures} was closed, or the actor system is terminating. */
    CLOSED
  }

  private final Reason reason;
  private final String message;
  private final @Nullable Throwable cause;
  private final long epoch;
  private final long revision;
  private final Runnable resume;
  private final AtomicBoolean isResumed = new AtomicBoolean();

  WatchFailure(
      Reason reason,
      String message,
      @Nullable Throwable cause,
      long epoch,
      long revision,
      Runnable resume) {
    this.reason = reason;
    this.message = message;
    this.cause = cause;
    this.epoch = epoch;
    this.revision = revision;
    this.resume = resume;
  }

  /** Returns why the watch ended. */
  public Reason reason() {
    return reason;
  }

  /** Returns a human-readable description. */
  public String message() {
    return message;
  }

  /** Returns the exception that the watcher or the codec threw, or null if neither threw. */
  public @Nullable Throwable cause() {
    return cause;
  }

  /** Returns the epoch that {@link #revision} belongs to, or 0 if it is unknown. */
  public long epoch() {
    return epoch;
  }

  /**
   * Returns the revision up to which the watcher has handled all changes. A watch that starts after
   * it, in any process, misses nothing. Changes that the watcher failed to handle are delivered
   * again.
   */
  public long revision() {
    return revision;
  }

  /**
   * After a short pause, continues the same watch with the changes that follow {@link #revision}.
   * You can still cancel the watch with the action that {@link RaftMap#watch} returned. Does
   * nothing when called a second time, or if the reason is {@link Reason#CLOSED}.
   */
  public void resume() {
    if (reason != Reason.CLOSED && isResumed.compareAndSet(false, true)) {
      resume.run();
    }
  }

  @Override
  public String toString() {
    return reason + " after revision " + revision + ": " + message;
  }
}
