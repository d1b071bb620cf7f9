/**
 * The safety properties of Raft that both simulators check with the same code. Start with {@link
 * io.pekkoraft.testkit.safety.SafetyChecks}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.testkit.safety;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
