package io.pekkoraft.message;

import org.apache.pekko.annotation.InternalApi;

/**
 * Says that the sender is awake, so the receiver has to wake too. Any message wakes a member; this
 * one has no other effect.
 *
 * @param term the sender's term, for information only
 */
@InternalApi
public record WakeUp(long term) implements PeerMessage.AboutSleep {}
