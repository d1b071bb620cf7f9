package io.pekkoraft.downing.actor;

import io.pekkoraft.downing.DowningMessage;
import org.apache.pekko.actor.DeadLetterSuppression;

/**
 * Carries a downing message from one process to another.
 *
 * @param from the address of the process that sent this envelope
 * @param relayed whether the message travels between a Cluster node and the leader by way of a
 *     follower
 */
record DowningEnvelope(String from, boolean relayed, DowningMessage message)
    implements DeadLetterSuppression {}
