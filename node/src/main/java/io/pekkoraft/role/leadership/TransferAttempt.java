package io.pekkoraft.role.leadership;

import io.pekkoraft.log.NodeId;

/**
 * A leadership transfer in progress, as seen by the outgoing leader (thesis 3.10).
 *
 * @param id the id that the leader's messages carry during the transfer
 * @param target the intended leader
 * @param sinceNanos the send time of the first message with this id
 * @param endNanos the time at which the transfer is aborted
 */
record TransferAttempt(long id, NodeId target, long sinceNanos, long endNanos) {

  /** Returns whether a vote request belongs to this transfer. */
  boolean matches(NodeId candidate, long named, long askedTerm, long ownTerm) {
    return named == id && candidate.equals(target) && askedTerm == ownTerm + 1;
  }
}
