/**
 * Runs a whole group on virtual time. The members run the production code on a simulated network,
 * simulated disks and simulated clocks, and one seed determines the whole run.
 *
 * <p>To test an application, start with {@link io.pekkoraft.testkit.RaftTestKit}, {@link
 * io.pekkoraft.testkit.Cluster} and {@link io.pekkoraft.testkit.Determinism}.
 */
@NullMarked
package io.pekkoraft.testkit;

import org.jspecify.annotations.NullMarked;
