/**
 * Administration over Artery: the questions that a process without a member asks about the groups
 * of another one. Start at {@link io.pekkoraft.cluster.remote.RemoteAdmin}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.cluster.remote;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
