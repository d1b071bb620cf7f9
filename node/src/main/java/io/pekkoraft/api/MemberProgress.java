package io.pekkoraft.api;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.log.NodeId;
import java.time.Duration;

/**
 * The replication progress of one member, as the leader knows it.
 *
 * @param member the member that is described
 * @param answers whether the member has answered the leader within the last election timeout
 * @param lacks the member's lag: the number of entries in the leader's log that are not known to be
 *     on its disk. If the member has never answered this leader, all entries count
 * @param snapshotBytes the remaining bytes of a snapshot that is being sent to it, or 0 if none is
 *     being sent
 * @param version the newest version that its state machine supports, or 0 if the member has not
 *     reported it to this leader
 * @param differsAt the index of the first command that is known to have had a different result on
 *     that member than on the leader, or 0 if there is none
 * @param silence how long the member has not answered, not counting any time before this leader's
 *     election; zero while the member is answering
 */
@StableApi
public record MemberProgress(
    NodeId member,
    boolean answers,
    long lacks,
    long snapshotBytes,
    int version,
    long differsAt,
    Duration silence) {}
