package io.pekkoraft.transport;

import io.pekkoraft.message.Carried;

/**
 * The kinds of traffic. Two processes have a separate connection for each kind, so that heartbeats
 * and votes never queue behind entries and snapshots.
 */
enum Traffic {
  /** Heartbeats, votes, acknowledgements, leases: small, and worthless when late. */
  URGENT,
  /** Entries, snapshots, forwarded commands and their results. */
  BULK;

  static Traffic of(Object message) {
    return message instanceof Carried carried && carried.isBulk() ? BULK : URGENT;
  }
}
