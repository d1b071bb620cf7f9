package io.pekkoraft.api;

import java.io.IOException;
import org.apache.pekko.annotation.ApiMayChange;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link StateMachine} implements too if its state is in a durable store of its own, as a
 * database. Then a start applies only what came after the last {@link #commit}, however large the
 * state is, and snapshots are written for other members alone.
 *
 * <p>The store belongs to one member of one group. It may be lost, or be an older copy: then the
 * member gets the state from the others.
 *
 * <p>After a recovery, a restore or a second formation of the group, a store from before is used
 * only if the new log contains the store's last entry. Otherwise the member stops applying and
 * leaves the store untouched, since it may hold the only copy of later writes. Move it aside, and
 * start the member with an empty store.
 */
@ApiMayChange
public interface DurableState {

  /**
   * Makes durable all that was applied, together with these bytes: after a crash the store has both
   * or neither. Called when the log has grown enough, in place of {@link
   * StateMachine#writeSnapshot}, and after {@link StateMachine#restore}; the log is cut only up to
   * here. All commands until the next call are one transaction.
   *
   * @param place how far the log is applied, with what the group keeps beside the state
   * @throws IOException if nothing was made durable; then it is tried again later
   */
  void commit(byte[] place) throws IOException;

  /**
   * Goes back to the state of the last {@link #commit}. Called before anything else, and when a
   * command has to be undone.
   *
   * @return what that was given; null if there has been none, or if {@link StateMachine#restore}
   *     has not come to its end: then the state is to be the one before any command
   */
  byte @Nullable [] rollback() throws IOException;
}
