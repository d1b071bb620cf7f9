/**
 * The state, clock, log writer and outbox that every role uses. Start at {@link
 * io.pekkoraft.role.context.NodeContext}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.role.context;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
