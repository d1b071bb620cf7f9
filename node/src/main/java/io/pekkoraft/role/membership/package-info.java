/**
 * Membership changes by joint consensus (Raft 6), and the changes that a leader makes
 * automatically: the autopilot, the state machine version and the epoch. Start at {@link
 * io.pekkoraft.role.membership.MembershipChange}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.role.membership;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
