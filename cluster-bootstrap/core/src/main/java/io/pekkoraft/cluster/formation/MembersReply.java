package io.pekkoraft.cluster.formation;

import io.pekkoraft.log.Configuration;
import org.apache.pekko.annotation.InternalApi;

/**
 * A member's description of its group.
 *
 * @param teller the sender
 * @param proposal the group as it was formed
 * @param members the latest configuration that the sender knows
 * @param awaited true if, as far as the sender knows, a node with the receiver's id was about to
 *     become a voter
 */
@InternalApi
public record MembersReply(
    Identity teller, Proposal proposal, Configuration members, boolean awaited)
    implements FormationMessage {}
