package io.pekkoraft.cli.admin;

import io.pekkoraft.api.Explanation;
import io.pekkoraft.persistence.snapshot.BackupHeader;
import io.pekkoraft.server.health.Health;
import io.pekkoraft.server.members.Why;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The administration of one member, over HTTP or over Artery. Every request blocks for a limited
 * time, and throws {@link RequestFailedException} if it gets no answer or a refusal. Safe to use
 * from any thread.
 */
public interface Admin {

  /** Returns where the member is asked. */
  String address();

  /** Returns another member, asked in the same way; empty if its address is unknown. */
  Optional<Admin> at(NodeStatus.Peer peer);

  NodeStatus status();

  Why why();

  Membership members();

  /** Returns the member's verdict on the whole group; empty if it gives none. */
  Optional<Health> health();

  /** Returns the facts from which a verdict can be derived if no member gives one. */
  Explanation report();

  /** Returns {@link io.pekkoraft.api.RaftGroup#record}. */
  String record();

  /** Makes a member a voter or a learner, and returns the new members. */
  Membership add(String id, boolean votes);

  Membership remove(String id);

  /**
   * Hands the leadership over, and returns the new leader.
   *
   * @param to empty for the member that is best prepared
   */
  String transfer(String to);

  /** Writes a snapshot, and returns the index of its last entry. */
  long snapshot();

  /**
   * Saves a backup.
   *
   * @param stale whether the member gives its own state without asking a majority
   * @param received counts the bytes
   * @throws IOException if the file cannot be written
   */
  BackupHeader backup(Path file, boolean stale, AtomicLong received) throws IOException;
}
