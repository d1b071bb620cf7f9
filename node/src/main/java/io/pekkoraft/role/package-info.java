/**
 * The roles of a node as typed behaviours ("Rules for Servers", Raft, Figure 2): {@link
 * io.pekkoraft.role.Role} for all, then {@link io.pekkoraft.role.Recovering}, {@link
 * io.pekkoraft.role.Follower}, {@link io.pekkoraft.role.PreCandidate}, {@link
 * io.pekkoraft.role.Candidate} and {@link io.pekkoraft.role.Leader}.
 *
 * <p>A role knows no actor. It uses the parts that {@link io.pekkoraft.role.Subsystems} connects,
 * and these reach the world through {@link io.pekkoraft.role.context.NodePorts}: an actor in
 * production, virtual time in simulations.
 *
 * <p>Each package below this one uses only those after it in this list: {@code membership}, {@code
 * read}, {@code leadership}, {@code replication}, {@code snapshot}, {@code apply}, {@code request},
 * {@code identity}, {@code context}.
 */
@NullMarked
package io.pekkoraft.role;

import org.jspecify.annotations.NullMarked;
