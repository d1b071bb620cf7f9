package io.pekkoraft.message;

import org.apache.pekko.annotation.InternalApi;

/**
 * Wakes the receiver from sleep, in which an idle group exchanges no heartbeats. Any message wakes
 * a member; this one has no other effect.
 *
 * @param term the sender's term, for information only
 */
@InternalApi
public record WakeUp(long term) implements PeerMessage.AboutSleep {}
