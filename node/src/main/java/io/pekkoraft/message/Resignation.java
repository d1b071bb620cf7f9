package io.pekkoraft.message;

import org.apache.pekko.annotation.InternalApi;

/**
 * Ends a leadership without a transfer. From the leader, it says that the sender has resigned. To
 * the leader, it asks the receiver to resign. Both directions have the same bytes on the wire.
 *
 * @param term the term of that leadership
 */
@InternalApi
public record Resignation(long term) implements PeerMessage.AboutSleep {
  @Override
  public <R> R accept(Visitor<R> visitor) {
    return visitor.onResignation(this);
  }

  /** Returns true, because the message is only for the boot id that the sender has heard. */
  @Override
  public boolean answers() {
    return true;
  }
}
