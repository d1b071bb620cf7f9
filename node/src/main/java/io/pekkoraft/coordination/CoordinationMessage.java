package io.pekkoraft.coordination;

import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.annotation.InternalApi;

/** A message between a session and a coordinator. */
@InternalApi
public sealed interface CoordinationMessage extends DeadLetterSuppression permits Ping, Pong {}
