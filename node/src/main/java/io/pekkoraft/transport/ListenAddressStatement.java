package io.pekkoraft.transport;

import org.apache.pekko.actor.DeadLetterSuppression;
import org.jspecify.annotations.Nullable;

/**
 * The message with which a process announces, over Artery, the address at which it listens for
 * direct TCP connections.
 *
 * @param process the sender's Artery address
 * @param place the sender's listen address, or null if its TCP transport is disabled
 * @param question true to request the receiver's listen address in return
 */
record ListenAddressStatement(String process, @Nullable ListenAddress place, boolean question)
    implements DeadLetterSuppression {}
