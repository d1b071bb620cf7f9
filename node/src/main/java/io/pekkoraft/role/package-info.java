/**
 * The Raft roles as typed behaviours ("Rules for Servers", Raft, Figure 2). Start at the base class
 * {@link io.pekkoraft.role.Role}, and then read {@link io.pekkoraft.role.Recovering}, {@link
 * io.pekkoraft.role.Follower}, {@link io.pekkoraft.role.PreCandidate}, {@link
 * io.pekkoraft.role.Candidate} and {@link io.pekkoraft.role.Leader}.
 *
 * <p>Roles do not refer to other actors. They use the components in {@link
 * io.pekkoraft.role.Subsystems}, which do all I/O through {@link
 * io.pekkoraft.role.context.NodePorts}. So the same code runs in production and on virtual time in
 * simulations.
 *
 * <p>Each subpackage depends only on those after it in this list: {@code membership}, {@code read},
 * {@code leadership}, {@code replication}, {@code snapshot}, {@code apply}, {@code request}, {@code
 * identity}, {@code context}.
 */
@NullMarked
package io.pekkoraft.role;

import org.jspecify.annotations.NullMarked;
