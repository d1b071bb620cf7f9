/**
 * Leases of names, granted by the leader of a group: who holds what, and when it may be taken away.
 * Pure: no actor, no clock of its own. Start at {@link io.pekkoraft.coordination.SessionId}.
 *
 * <p>All of the protocol is here. The actors that run it are in {@code
 * io.pekkoraft.coordination.actor}, in the module {@code core}, and released types keep the two
 * apart. This package cannot move there, because {@code Ping} and {@code SessionId} are released in
 * the jar of {@code node}, and because the test kit, which does not depend on {@code core},
 * simulates the protocol. The actors cannot move here, because they implement {@code
 * io.pekkoraft.session.Session}, which is released in the jar of {@code core}.
 *
 * <p>Locks ({@code io.pekkoraft.structures}) are another mechanism: they are renewed through the
 * log. The two share only {@link io.pekkoraft.rules.ClockDrift} and {@link
 * io.pekkoraft.rules.FencingTokens}.
 *
 * <p>The words:
 *
 * <ul>
 *   <li>A <em>session</em> is one run of a process, as the leader knows it. It speaks in pings, and
 *       is answered in pongs. {@code Holding} is its own side, {@code Grants} the leader's.
 *   <li>Its <em>wishes</em> are all that it wants and says of itself. {@code Needs} collects them.
 *   <li>A name is <em>offered</em> by sessions that are ready to host it, and <em>assigned</em> to
 *       one of them; or it is <em>acquired</em> for an owner that asked for it.
 *   <li>A <em>grant</em> is a name as it was given once. Its <em>token</em> tells it from all
 *       earlier ones. The table, which all members have, holds the present ones.
 *   <li>A <em>lease</em> says until when a session may act on a grant. That of an assigned name is
 *       <em>chained</em> to the leader's own lease and can be renewed after it has lapsed; that of
 *       an acquired one has a <em>time to live</em> and ends for good.
 *   <li>A <em>tenure</em> is the time from a grant until the session has released or lost it.
 * </ul>
 */
@NullMarked
package io.pekkoraft.coordination;

import org.jspecify.annotations.NullMarked;
