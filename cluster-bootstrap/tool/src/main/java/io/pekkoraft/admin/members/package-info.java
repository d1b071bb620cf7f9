/**
 * Lets operators and scripts list and change the members of a group. The code does not depend on
 * how their requests arrive. Start with {@link io.pekkoraft.admin.members.Members}.
 */
@InternalApi
@NullMarked
package io.pekkoraft.admin.members;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
