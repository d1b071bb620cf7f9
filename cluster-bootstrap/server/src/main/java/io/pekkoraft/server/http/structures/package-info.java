/**
 * The routes of maps, counters, locks, semaphores and watches. Start at {@link
 * io.pekkoraft.server.http.structures.StructuresRoute}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.server.http.structures;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
