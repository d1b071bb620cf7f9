package io.pekkoraft.journal.placement;

import io.pekkoraft.cluster.member.LocalMember;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;

/**
 * This process's replica of one partition, which the placement creates and deletes. Methods may
 * block.
 */
public interface LocalReplica {
  /** The name of the partition's group. */
  String name();

  /** Returns the member, even if it has stopped; null if this process has no replica. */
  @Nullable LocalMember hosted();

  /**
   * Starts a member that forms the partition's group together with the other nodes in {@code
   * pekko-raft.node.members}.
   */
  void form();

  /**
   * Starts a member. It continues from its stored data if it has any, and otherwise joins the
   * partition as a learner.
   */
  void join();

  /**
   * Sets whether this process sends its requests for the partition to its own member, rather than
   * to a remote one.
   */
  void useOwnMember(boolean uses);

  /**
   * Restricts this process's requests to the given epoch of the partition, or to an epoch that
   * replaces it in a recovery or restore.
   */
  void expectEpoch(long epoch);

  /** Lets this process's requests wait for the next call of {@link #expectEpoch}. */
  void forgetEpoch();

  /** Deletes the member's log and store. The member must have stopped. */
  CompletionStage<Done> delete();
}
