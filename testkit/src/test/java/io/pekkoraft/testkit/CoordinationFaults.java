package io.pekkoraft.testkit;

import io.pekkoraft.api.Leadership;
import io.pekkoraft.coordination.GrantsSettings;
import io.pekkoraft.coordination.Ping;
import io.pekkoraft.coordination.Pong;
import org.jspecify.annotations.Nullable;

/**
 * Hooks that inject bugs into the coordination protocol, to show that the invariants detect them.
 * This base class injects none.
 */
class CoordinationFaults {

  GrantsSettings settings(GrantsSettings correct) {
    return correct;
  }

  /** Returns the leadership that the coordinator sees. */
  Leadership leadership(Leadership correct) {
    return correct;
  }

  /**
   * Lets a subclass update {@code told}, the earlier result of {@link #leadership}, before the
   * coordinator uses it.
   */
  void look(Leadership correct, Leadership told) {}

  /**
   * Returns the reply that the coordinator sends to a ping, with which a session renews its lease.
   *
   * @param correct the correct reply, or null if there is none
   * @param before this coordinator's previous reply to the session
   */
  @Nullable Pong answer(Ping ping, @Nullable Pong correct, @Nullable Pong before) {
    return correct;
  }

  /**
   * Returns the pong that a session processes in place of the one it received.
   *
   * @param before the session's previous pong
   * @param lastSentNanos the send time of the session's last ping
   */
  Pong received(Pong correct, @Nullable Pong before, long lastSentNanos) {
    return correct;
  }

  /** Returns the term to which a proposal is restricted, or 0 for any term. */
  long onlyInTerm(long correct) {
    return correct;
  }

  /**
   * Returns whether singletons begin to handle a message even if their session has no valid lease.
   */
  boolean ignoresLease() {
    return false;
  }
}
