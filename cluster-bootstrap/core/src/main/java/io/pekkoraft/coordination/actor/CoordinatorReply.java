package io.pekkoraft.coordination.actor;

import io.pekkoraft.coordination.Pong;
import org.apache.pekko.actor.DeadLetterSuppression;

/**
 * The answer of a {@link CoordinatorActor} to a session's ping.
 *
 * @param from the coordinator's address, to which the session sends its next ping
 */
record CoordinatorReply(String from, Pong pong) implements DeadLetterSuppression {}
