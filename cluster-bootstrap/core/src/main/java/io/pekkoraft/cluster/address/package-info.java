/**
 * Finds the addresses of members. Pekko Discovery or Pekko Cluster supplies candidate addresses,
 * and the process at each one is asked to identify itself. Start at {@link
 * io.pekkoraft.cluster.address.KnownMembers}, which holds the rules; {@link
 * io.pekkoraft.cluster.address.AddressActor} sends the messages.
 */
@InternalApi
@NullMarked
package io.pekkoraft.cluster.address;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
