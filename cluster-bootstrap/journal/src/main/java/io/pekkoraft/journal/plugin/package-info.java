/**
 * The plug-ins through which Pekko Persistence uses the replicated journal: for events, snapshots
 * and durable state. They serialize the application's objects, and leave everything else to the
 * journal's client.
 */
@InternalApi
@NullMarked
package io.pekkoraft.journal.plugin;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
