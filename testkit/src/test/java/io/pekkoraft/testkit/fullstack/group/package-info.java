/**
 * The members of a {@link io.pekkoraft.testkit.fullstack.FullStackCluster}, and wrappers that
 * report client requests and applied commands to the checks.
 */
@InternalApi
@NullMarked
package io.pekkoraft.testkit.fullstack.group;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
