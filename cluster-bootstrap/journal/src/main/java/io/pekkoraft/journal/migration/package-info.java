/**
 * Copies events, snapshots and durable states between the replicated journal and other plug-ins,
 * and compares the two. The code runs on the caller's thread, and blocks it.
 */
@InternalApi
@NullMarked
package io.pekkoraft.journal.migration;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
