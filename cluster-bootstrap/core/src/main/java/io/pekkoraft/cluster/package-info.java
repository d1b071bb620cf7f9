/**
 * Runs Raft groups in an application's own actor system. Start with the extension {@link
 * io.pekkoraft.cluster.PekkoRaft}. A process that has no member of a group reaches it through
 * {@link io.pekkoraft.cluster.DistantGroup}.
 */
@NullMarked
package io.pekkoraft.cluster;

import org.jspecify.annotations.NullMarked;
