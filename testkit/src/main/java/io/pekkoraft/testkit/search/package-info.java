/**
 * Runs a user's test many times: once for each order in which its held messages can be delivered,
 * and with fewer and fewer steps after a failure. {@link io.pekkoraft.testkit.search.Choices}
 * connects one run with that search, and {@link io.pekkoraft.testkit.search.Story} describes the
 * run. The engine's test kit and the full-stack one both use this package, which depends on neither
 * of them.
 */
@InternalApi
@NullMarked
package io.pekkoraft.testkit.search;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
