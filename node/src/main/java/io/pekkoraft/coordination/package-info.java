/**
 * The protocol by which a group's leader grants and revokes leases on names, such as the names of
 * singletons. This package has no actors and no clock. Start at {@link
 * io.pekkoraft.coordination.SessionId}.
 *
 * <p>The actors that run the protocol are in {@code io.pekkoraft.coordination.actor}, in the module
 * {@code core}. This package cannot move there, because {@code Ping} and {@code SessionId} are
 * released in the jar of {@code node}, and because the test kit, which does not depend on {@code
 * core}, simulates the protocol. The actors cannot move here, because they implement {@code
 * io.pekkoraft.session.Session}, which is released in the jar of {@code core}.
 *
 * <p>Locks ({@code io.pekkoraft.structures}) are a separate mechanism, and are renewed through the
 * log. Locks and this protocol share only {@link io.pekkoraft.rules.ClockDrift} and {@link
 * io.pekkoraft.rules.FencingTokens}.
 *
 * <p>Terms:
 *
 * <ul>
 *   <li>A <em>session</em> is one run of a process. It sends pings, and the leader replies with
 *       pongs. {@code Holding} is the session's side, and {@code Grants} is the leader's side.
 *   <li>{@code Wishes} are the requests and the status that a ping carries. {@code SessionRequests}
 *       collects them.
 *   <li>A name is <em>offered</em> by sessions that can host it, and <em>assigned</em> to one of
 *       them. Alternatively, an owner <em>acquires</em> it on request.
 *   <li>A <em>grant</em> is one assignment of a name, identified by its <em>token</em>. The
 *       replicated table holds the current grants.
 *   <li>A <em>lease</em> limits how long a session may use a grant. The lease of an assigned name
 *       is <em>chained</em> to the leader's own lease, and can resume after it has lapsed. The
 *       lease of an acquired name has a <em>time to live</em>, and its expiry is final.
 *   <li>A <em>tenure</em> is the time from a grant until the session has released or lost it.
 * </ul>
 */
@NullMarked
package io.pekkoraft.coordination;

import org.jspecify.annotations.NullMarked;
