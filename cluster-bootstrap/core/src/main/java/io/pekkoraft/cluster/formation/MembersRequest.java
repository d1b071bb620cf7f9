package io.pekkoraft.cluster.formation;

import org.apache.pekko.annotation.InternalApi;

/**
 * Requests the current members of a group. It is sent by a node that wants to join, or by a member
 * that has no leader and may have missed a membership change.
 *
 * @param asker the sender
 * @param address the sender's Artery address, to which the reply is sent
 * @param joins true if the sender has found the group and requests admission
 * @param learns true if the sender wants to remain a learner
 * @param returns true if the sender was a voter before it lost its data directory, and must become
 *     a voter again
 * @param witness true if the sender stores neither commands nor state
 */
@InternalApi
public record MembersRequest(
    Identity asker, String address, boolean joins, boolean learns, boolean returns, boolean witness)
    implements FormationMessage {}
