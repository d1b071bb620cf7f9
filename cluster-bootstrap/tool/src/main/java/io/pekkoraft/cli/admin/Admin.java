package io.pekkoraft.cli.admin;

import io.pekkoraft.admin.members.Why;
import io.pekkoraft.api.WaitingEffects;
import io.pekkoraft.persistence.snapshot.BackupHeader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Administers one member over HTTP or Artery. Every request blocks for a limited time, and throws
 * {@link RequestFailedException} if it times out or is refused. Thread-safe.
 */
public interface Admin {

  /** Returns the address to which requests are sent. */
  String address();

  /**
   * Returns an {@code Admin} for another member, over the same transport; empty if its address is
   * unknown.
   */
  Optional<Admin> at(NodeStatus.Peer peer);

  NodeStatus status();

  Why why();

  Membership members();

  /** Returns the member's flight record; see {@link io.pekkoraft.api.RaftGroup#record}. */
  String record();

  /** Makes a member a voter or a learner, and returns the resulting membership. */
  Membership add(String id, boolean votes);

  Membership remove(String id);

  /**
   * Hands the leadership over, and returns the new leader.
   *
   * @param to the id of the new leader, or empty to let the current leader choose
   */
  String transfer(String to);

  /**
   * Returns the effects that wait. The server's own state machine requests none.
   *
   * @param giveUp the id of an effect to give up first, or empty
   */
  default WaitingEffects effects(String giveUp) {
    throw RequestFailedException.refused(
        "Impossible", "only the groups of an application have effects: use --member HOST:PORT");
  }

  /** Makes the member write a snapshot, and returns the last log index that the snapshot covers. */
  long snapshot();

  /**
   * Saves a backup.
   *
   * @param stale whether to back up the member's local state without contacting a majority
   * @param received a counter that is increased by the number of downloaded bytes
   * @throws IOException if the file cannot be written
   */
  BackupHeader backup(Path file, boolean stale, AtomicLong received) throws IOException;
}
