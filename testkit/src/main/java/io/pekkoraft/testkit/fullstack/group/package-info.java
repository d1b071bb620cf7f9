/**
 * The members of a {@link io.pekkoraft.testkit.fullstack.FullStackCluster}, with wrappers that
 * report their requests and their state machines to the checks.
 */
@InternalApi
@NullMarked
package io.pekkoraft.testkit.fullstack.group;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
