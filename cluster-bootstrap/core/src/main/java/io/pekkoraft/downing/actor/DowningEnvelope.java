package io.pekkoraft.downing.actor;

import io.pekkoraft.downing.DowningMessage;
import org.apache.pekko.actor.DeadLetterSuppression;

/**
 * A message on its way between two processes.
 *
 * @param from the address of the process that sent this envelope
 * @param relayed whether a follower passes the message on between a node and the leader
 */
record DowningEnvelope(String from, boolean relayed, DowningMessage message)
    implements DeadLetterSuppression {}
