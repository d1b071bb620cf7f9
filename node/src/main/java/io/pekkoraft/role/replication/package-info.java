/**
 * The leader's side of appending and replicating entries (Raft 5.3). Start at {@link
 * io.pekkoraft.role.replication.Replication}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.role.replication;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
