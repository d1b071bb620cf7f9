/**
 * Helpers for sending messages over Artery. A message that is too large for an Artery frame travels
 * in parts. Start at {@link io.pekkoraft.transport.artery.PartsActor}. {@link
 * io.pekkoraft.transport.artery.Reconnector} replaces the connections of Artery after a partition,
 * and {@link io.pekkoraft.transport.artery.ShutdownLimit} limits the wait for their end.
 */
@InternalApi
@NullMarked
package io.pekkoraft.transport.artery;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
