/**
 * Adds, promotes and removes single members. {@link io.pekkoraft.cluster.membership.MemberChange}
 * makes one attempt to change the members of one group. The Java API, the HTTP routes and the
 * command {@code raft} all use it.
 */
@InternalApi
@NullMarked
package io.pekkoraft.cluster.membership;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
