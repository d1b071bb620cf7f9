package io.pekkoraft.coordination.actor;

import io.pekkoraft.coordination.Pong;
import org.apache.pekko.actor.DeadLetterSuppression;

/**
 * A coordinator's answer.
 *
 * @param from address of its actor system: where the next ping goes
 */
record CoordinatorReply(String from, Pong pong) implements DeadLetterSuppression {}
