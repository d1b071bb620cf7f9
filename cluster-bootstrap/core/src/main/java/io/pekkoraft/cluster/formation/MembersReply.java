package io.pekkoraft.cluster.formation;

import io.pekkoraft.log.Configuration;
import org.apache.pekko.annotation.InternalApi;

/**
 * A member says of which group it is one.
 *
 * @param teller who says it
 * @param proposal the group as it was formed
 * @param members who is a member by now, as far as the teller knows
 * @param awaited true if a process of the asker's name was about to become a voter, as far as the
 *     teller knows
 */
@InternalApi
public record MembersReply(
    Identity teller, Proposal proposal, Configuration members, boolean awaited)
    implements FormationMessage {}
