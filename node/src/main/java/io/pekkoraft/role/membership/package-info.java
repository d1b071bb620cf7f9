/**
 * Membership changes by joint consensus (Raft 6), and the steps that a leader takes automatically.
 * These are the autopilot's changes of the members, upgrades of the state machine version, and
 * recording the epoch. Start at {@link io.pekkoraft.role.membership.MembershipChange}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.role.membership;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
