package io.pekkoraft.structures;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.pekko.annotation.InternalApi;

/** A command for {@link Structures}. */
@InternalApi
public sealed interface Command {

  /** Changes keys atomically if all conditions hold. Each key may be changed at most once. */
  record Update(List<Condition> conditions, List<Change> changes) implements Command {
    /** An empty update, used as a session keep-alive. */
    static final Update NOTHING = new Update(List.of(), List.of());

    /** Returns the keys on which this update has a condition. */
    Set<String> testedKeys() {
      return conditions.stream().map(Condition::key).collect(Collectors.toSet());
    }
  }

  /**
   * Takes a permit, or waits in the queue for one.
   *
   * @param name the name of the lock
   * @param owner identifies the requester within its session; each owner holds at most one permit
   * @param permits the maximum number of concurrent holders
   * @param timeToLiveNanos how long the grant lasts unless renewed; 0 ties it to the session
   * @param waitNanos how long to wait in the queue; 0 for no wait
   * @param proposedMicros the proposer's wall-clock time, in microseconds since 1970
   */
  record Acquire(
      String name,
      String owner,
      int permits,
      long timeToLiveNanos,
      long waitNanos,
      long proposedMicros)
      implements Command {}

  /** Renews a grant that has a time to live. The new time to live counts from this command. */
  record Renew(String name, String owner, long timeToLiveNanos) implements Command {}

  /**
   * Releases a permit, or leaves the queue.
   *
   * @param ofSession whether the permit or the place in the queue belongs to the session that sends
   *     this command
   * @param token the fencing token of the grant to release, or 0 to release whatever the owner
   *     holds or waits for. A token needs version 2 of the state machine
   */
  record Release(String name, String owner, boolean ofSession, long token) implements Command {
    public Release(String name, String owner, boolean ofSession) {
      this(name, owner, ofSession, 0);
    }
  }

  /** A precondition of an {@link Update}. */
  @SuppressWarnings("ArrayRecordComponent") // these records are never compared
  record Condition(String key, Test test, long revision, byte[] value) {
    public enum Test {
      /** The key has the given revision. Revision 0 means that the key is absent. */
      REVISION,
      VALUE,
      PRESENT
    }
  }

  /**
   * A change of one key.
   *
   * @param value the new value, for {@code PUT}
   * @param delta the amount to add, for {@code ADD}
   * @param timeToLiveNanos the time to live, for {@code PUT} and {@code RENEW}; 0 for no expiry,
   *     but see {@link Rules#keepsLifetimes}
   * @param ofSession for {@code PUT}, whether the key is removed when the sender's session ends
   */
  @SuppressWarnings("ArrayRecordComponent") // these records are never compared
  record Change(
      Kind kind, String key, byte[] value, long delta, long timeToLiveNanos, boolean ofSession) {
    public enum Kind {
      PUT,
      REMOVE,
      /** Adds to a number stored as decimal text. An absent key counts as 0. */
      ADD,
      /** Sets a new time to live, without notifying watchers. */
      RENEW
    }
  }
}
