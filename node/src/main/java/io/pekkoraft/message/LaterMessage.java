package io.pekkoraft.message;

import org.apache.pekko.annotation.InternalApi;

/**
 * A message between members that was added after the cases of {@link PeerMessage} became fixed.
 *
 * <p>{@code PeerMessage} is a released sealed type whose cases are all public, so a further case
 * would break a user's exhaustive {@code switch}. {@link PeerMessage.AboutSleep} was released with
 * internal cases, and may therefore grow. That is the only reason why this type extends it. These
 * messages have nothing to do with sleep, and inherit none of its methods.
 */
@InternalApi
public sealed interface LaterMessage extends PeerMessage.AboutSleep
    permits FlushNotice, LogEndReport, Outvoted, Resignation {
  @Override
  <R> R accept(Visitor<R> visitor);

  @Override
  boolean answers();
}
