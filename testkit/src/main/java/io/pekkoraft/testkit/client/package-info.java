/**
 * An application's view of a simulated group. Start with {@link
 * io.pekkoraft.testkit.client.SimulatedGroup}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.testkit.client;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
