package io.pekkoraft.coordination;

import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.annotation.InternalApi;

/** What sessions and coordinators say to each other. */
@InternalApi
public sealed interface CoordinationMessage extends DeadLetterSuppression permits Ping, Pong {}
