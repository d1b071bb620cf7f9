/**
 * An incident as a picture: the records of real members ({@link
 * io.pekkoraft.observe.FlightRecord}), put in one order and checked. Start reading at {@link
 * io.pekkoraft.testkit.incident.Incident}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.testkit.incident;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
