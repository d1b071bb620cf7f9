/**
 * Shows and changes the members of a group for people and scripts, independently of the transport.
 * Start with {@link io.pekkoraft.server.members.Members}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.server.members;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
