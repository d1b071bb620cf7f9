package io.pekkoraft.message;

import io.pekkoraft.log.NodeId;
import java.util.List;
import org.apache.pekko.annotation.InternalApi;

/**
 * The leader's reply to a follower whose state machine has produced a different result from the
 * leader's. It says whether the follower is <i>outvoted</i>, which means that a majority of the
 * voters agrees on the leader's result.
 *
 * @param index the entry at which the follower has reported the difference; 0 in a withdrawal
 * @param majority the voters that agree on the leader's result; empty in a withdrawal
 */
@InternalApi
public record Outvoted(long term, long index, List<NodeId> majority) implements LaterMessage {
  public Outvoted {
    majority = List.copyOf(majority);
  }

  /** Ends the verdict against the follower, because the majority no longer agrees in itself. */
  public static Outvoted withdrawal(long term) {
    return new Outvoted(term, 0, List.of());
  }

  /**
   * Returns whether this message ends the verdict. A leader of 0.5.0 sends an empty majority with
   * an index, also while a member of the majority merely replaces its disk. That does not count.
   */
  public boolean isWithdrawal() {
    return index == 0 && majority.isEmpty();
  }

  @Override
  public <R> R accept(Visitor<R> visitor) {
    return visitor.onOutvoted(this);
  }

  /**
   * Returns true, so that the message is treated like an answer: the receiver accepts it only if it
   * is addressed to the receiver's current boot id.
   */
  @Override
  public boolean answers() {
    return true;
  }
}
