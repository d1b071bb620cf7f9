/**
 * The lifecycle of this process's member of one group: it forms or joins the group, runs, rejoins
 * after it has lost its data, and stops. Start at {@link io.pekkoraft.cluster.member.LocalMember}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.cluster.member;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
