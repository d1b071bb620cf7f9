/**
 * Implements Pekko's {@code Lease} interface with the coordination group, for Pekko's own Cluster
 * Singleton, Cluster Sharding and Split Brain Resolver. Start with {@link
 * io.pekkoraft.lease.RaftLease}.
 */
@NullMarked
package io.pekkoraft.lease;

import org.jspecify.annotations.NullMarked;
