/**
 * What people and scripts see of a group's members, and how they change them, whatever carries
 * their words. Start with {@link io.pekkoraft.server.members.Members}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.server.members;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
