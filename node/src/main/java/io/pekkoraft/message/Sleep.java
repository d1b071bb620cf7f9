package io.pekkoraft.message;

import org.apache.pekko.annotation.InternalApi;

/**
 * Tells a follower that its idle leader stops sending heartbeats, and that the follower should stop
 * waiting for them. It has no reply, and it proves no lease.
 *
 * @param sentNanos the send time on the leader's clock
 */
@InternalApi
public record Sleep(long term, long sentNanos) implements PeerMessage.AboutSleep {}
