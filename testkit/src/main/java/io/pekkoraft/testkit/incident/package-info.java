/**
 * Merges and checks the {@link io.pekkoraft.observe.FlightRecord}s of real members, and draws them
 * as an HTML diagram. Start with {@link io.pekkoraft.testkit.incident.Incident}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.testkit.incident;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
