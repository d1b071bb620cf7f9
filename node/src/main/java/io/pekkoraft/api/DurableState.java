package io.pekkoraft.api;

import io.pekkoraft.annotation.StableApi;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * An additional interface for a {@link StateMachine} that keeps its state in a durable store of its
 * own, such as a database. After a restart, the member applies only the commands since the last
 * {@link #commit}, however large the state is. It writes snapshots only to send them to other
 * members.
 *
 * <p>A store belongs to one member of one group. If the store is lost or replaced by an older copy,
 * the member gets the state from the other members.
 *
 * <p>After a group was recovered, restored or formed a second time, the member reuses its old store
 * only if the new log contains the last entry that was applied to that store. Otherwise the member
 * stops applying and leaves the store untouched, since the store may hold the only copy of later
 * writes. Move the store aside, and start the member with an empty one.
 */
@StableApi
public interface DurableState {

  /**
   * Makes all applied commands durable, atomically with {@code place}: after a crash the store must
   * have both or neither. All commands between two calls form one transaction.
   *
   * <p>The member calls this method instead of {@link StateMachine#writeSnapshot} when the log has
   * grown enough, and also after {@link StateMachine#restore}. It discards log entries only up to
   * the last commit.
   *
   * @param place opaque bytes that record how far the log is applied. They also contain the group's
   *     own data, such as its sessions and timers. They can change although no command was applied
   * @throws IOException if nothing was made durable; the member tries again later
   */
  void commit(byte[] place) throws IOException;

  /**
   * Begins a {@link #commit} whose slow part runs while later commands are applied. Override this
   * method if a commit holds up commands for too long. The member still calls {@code commit} after
   * a restore, and before it writes a snapshot for another member or a backup.
   *
   * <p>The member calls {@link PreparedCommit#complete} before its next commit, rollback or
   * restore. A member that stops may never make that call, so {@link #rollback} and closing the
   * store must release the resources of a prepared commit.
   *
   * @return the rest of the work, or null if the commit is already durable
   */
  default @Nullable PreparedCommit prepareCommit(byte[] place) throws IOException {
    commit(place);
    return null;
  }

  /**
   * Returns the store to the state of the last {@link #commit}. The member calls this method before
   * it uses the state, and whenever a command has to be undone.
   *
   * @return the bytes that the last commit was given. Return null if there has been no commit or if
   *     a {@link StateMachine#restore} did not finish; in both cases, reset the store to the empty
   *     state
   */
  byte @Nullable [] rollback() throws IOException;

  /**
   * Returns a quick estimate of the store's size in bytes. The member calls this method before each
   * commit and after each rollback.
   *
   * <p>A size above 32 MiB has two effects. The members retain log entries for an absent member, so
   * that it need not fetch the whole state when it returns. They also stagger their calls of {@link
   * #commit}, so that they do not all write to their stores at once. The default is 0, which has
   * neither effect.
   */
  default long sizeBytes() {
    return 0;
  }
}
