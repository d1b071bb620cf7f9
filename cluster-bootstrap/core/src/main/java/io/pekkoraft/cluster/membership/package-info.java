/**
 * Adds, promotes and removes single members. {@link io.pekkoraft.cluster.membership.MemberChange}
 * is one attempt in one group, and serves the Java API, the HTTP routes and the command {@code
 * raft} alike.
 */
@InternalApi
@NullMarked
package io.pekkoraft.cluster.membership;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
