/**
 * Remote administration: requests about the groups of another process. The sender needs no member
 * of its own. Start at {@link io.pekkoraft.cluster.remote.RemoteAdmin}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.cluster.remote;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
