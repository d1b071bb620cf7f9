package io.pekkoraft.cluster.formation;

import org.apache.pekko.annotation.InternalApi;

/**
 * The leader says what became of a process's wish to become a voter.
 *
 * @param teller who says it
 * @param incarnation of the process that asked
 * @param answer why it does not vote yet, for people
 * @param isFinal true if it never will: a member of its name runs
 */
@InternalApi
public record JoinAnswer(Identity teller, long incarnation, String answer, boolean isFinal)
    implements FormationMessage {}
