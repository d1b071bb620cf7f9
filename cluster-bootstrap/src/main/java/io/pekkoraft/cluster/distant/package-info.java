/**
 * What processes ask each other about their groups, for people and programs that have no member of
 * their own. Start with {@link io.pekkoraft.cluster.distant.RemoteAdmin}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.cluster.distant;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
