package io.pekkoraft.message;

import org.apache.pekko.annotation.InternalApi;

/**
 * Ends a leadership without a transfer. From the leader, it says that the sender has resigned. To
 * the leader, it asks the receiver to resign. Both directions have the same bytes on the wire. The
 * type is a case of {@code AboutSleep} only because the released cases of {@link PeerMessage}
 * cannot grow.
 *
 * @param term the term of that leadership
 */
@InternalApi
public record Resignation(long term) implements PeerMessage.AboutSleep {
  @Override
  public <R> R accept(Visitor<R> visitor) {
    return visitor.onResignation(this);
  }

  /** Returns true, because the message is valid only for the boot id that it is addressed to. */
  @Override
  public boolean answers() {
    return true;
  }
}
