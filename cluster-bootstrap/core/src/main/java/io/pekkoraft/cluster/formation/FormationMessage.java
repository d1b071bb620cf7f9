package io.pekkoraft.cluster.formation;

import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.annotation.InternalApi;

/** The messages that nodes exchange to form, find or join a group. */
@InternalApi
public sealed interface FormationMessage extends Formation.Command, DeadLetterSuppression
    permits Statement, MembersRequest, MembersReply, JoinAnswer {}
