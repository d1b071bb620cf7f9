package io.pekkoraft.cluster.formation;

import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.annotation.InternalApi;

/** What processes tell each other about the group that they form, have formed, or want to join. */
@InternalApi
public sealed interface FormationMessage extends Formation.Command, DeadLetterSuppression
    permits Statement, MembersRequest, MembersReply, JoinAnswer {}
