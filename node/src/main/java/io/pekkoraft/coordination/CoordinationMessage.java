package io.pekkoraft.coordination;

import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.annotation.InternalApi;

/**
 * A message between a session (a process that may hold singletons and leases) and the leader of the
 * coordination group.
 */
@InternalApi
public sealed interface CoordinationMessage extends DeadLetterSuppression permits Ping, Pong {}
