package io.pekkoraft.cluster.formation;

import org.apache.pekko.annotation.InternalApi;

/**
 * Asks who the members of the group are now: somebody who wants to become one, or a member that
 * hears no leader, and may have missed who can be it.
 *
 * @param asker who asks
 * @param address where its actor system is: the answer goes there
 * @param joins true if it knows the group, and is to be made a member
 * @param learns true if it is not to vote then
 * @param returns true if it voted before it lost its data directory, and keeps that vote
 * @param witness true if it keeps neither commands nor a state
 */
@InternalApi
public record MembersRequest(
    Identity asker, String address, boolean joins, boolean learns, boolean returns, boolean witness)
    implements FormationMessage {}
