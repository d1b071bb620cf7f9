package io.pekkoraft.cluster.formation;

import org.apache.pekko.annotation.InternalApi;

/**
 * The leader's answer to a join request that has not succeeded.
 *
 * @param teller the sender
 * @param incarnation the incarnation of the joining member
 * @param answer a human-readable reason why that member is not a voter yet
 * @param isFinal true if the joining member will never be admitted, because another member with the
 *     same id is running
 */
@InternalApi
public record JoinAnswer(Identity teller, long incarnation, String answer, boolean isFinal)
    implements FormationMessage {}
