package io.pekkoraft.structures;

import java.util.List;
import org.apache.pekko.annotation.InternalApi;

/** A command for {@link Structures}. */
@InternalApi
public sealed interface Command {

  /** Changes keys, all of them in one step, if all conditions hold; each key once at most. */
  record Update(List<Condition> conditions, List<Change> changes) implements Command {
    /** Changes nothing; a session is heard of by it. */
    static final Update NOTHING = new Update(List.of(), List.of());
  }

  /**
   * Takes a permit, or waits in the queue for one.
   *
   * @param name of the lock
   * @param owner who asks, and has at most one permit; apart from others of its session
   * @param permits how many may have one at a time
   * @param timeToLiveNanos when it is over unless renewed; 0: with the session
   * @param waitNanos how long to stay in the queue; 0: not at all
   * @param proposedMicros the time of day there, in microseconds since 1970
   */
  record Acquire(
      String name,
      String owner,
      int permits,
      long timeToLiveNanos,
      long waitNanos,
      long proposedMicros)
      implements Command {}

  /** Goes on holding what has a time to live, for so long from now on. */
  record Renew(String name, String owner, long timeToLiveNanos) implements Command {}

  /**
   * Gives a permit back, or leaves the queue.
   *
   * @param ofSession whether it belongs to the session by which this comes
   * @param token of the grant that is meant, from version 2 on; 0 for whatever the owner has
   */
  record Release(String name, String owner, boolean ofSession, long token) implements Command {
    public Release(String name, String owner, boolean ofSession) {
      this(name, owner, ofSession, 0);
    }
  }

  /** What has to be so for an {@link Update} to be done. */
  @SuppressWarnings("ArrayRecordComponent") // handed over, not compared
  record Condition(String key, Test test, long revision, byte[] value) {
    public enum Test {
      /** Last changed there; 0: the key is absent. */
      REVISION,
      VALUE,
      PRESENT
    }
  }

  /**
   * A change of one key.
   *
   * @param value of {@code PUT}
   * @param delta of {@code ADD}
   * @param timeToLiveNanos of {@code PUT} and {@code RENEW}; 0: for good
   * @param ofSession of {@code PUT}: whether it ends with the session by which it comes
   */
  @SuppressWarnings("ArrayRecordComponent") // handed over, not compared
  record Change(
      Kind kind, String key, byte[] value, long delta, long timeToLiveNanos, boolean ofSession) {
    public enum Kind {
      PUT,
      REMOVE,
      /** Adds to a number, written in decimal digits; what is absent is 0. */
      ADD,
      /** Lives on for so long from now on; nobody who watches is told. */
      RENEW
    }
  }
}
