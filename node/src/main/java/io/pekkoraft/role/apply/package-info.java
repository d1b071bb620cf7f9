/**
 * Hands committed entries to the state machine. Start at {@link io.pekkoraft.role.apply.Applying}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.role.apply;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
