/**
 * Messages that are too large for an Artery frame travel in parts. Start at {@link
 * io.pekkoraft.transport.artery.PartsActor}. {@link io.pekkoraft.transport.artery.Reconnector}
 * replaces the connections of Artery after a partition.
 */
@InternalApi
@NullMarked
package io.pekkoraft.transport.artery;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
