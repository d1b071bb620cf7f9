/**
 * Changes of the members by joint consensus (Raft 6), and what a leader changes by itself: the
 * autopilot, the version of the state machine and the epoch. Start at {@link
 * io.pekkoraft.role.membership.MembershipChange}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.role.membership;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
