/**
 * Judges the health of a group for the server, the status page and the command line. Start with
 * {@link io.pekkoraft.admin.health.Surveyor}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.admin.health;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
