package io.pekkoraft.transport;

import org.apache.pekko.actor.DeadLetterSuppression;
import org.jspecify.annotations.Nullable;

/**
 * Where a process listens for connections, as it says itself, over Artery.
 *
 * @param process its Artery address
 * @param place null if it listens nowhere: its TCP transport is off
 * @param question true if it wants to know the same of the receiver
 */
record ListenAddressStatement(String process, @Nullable ListenAddress place, boolean question)
    implements DeadLetterSuppression {}
