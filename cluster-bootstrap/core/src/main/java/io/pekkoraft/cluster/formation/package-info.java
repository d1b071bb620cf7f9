/**
 * Forms a new group. A group is formed only once, when all nodes of a configured list have durably
 * promised to be its members.
 *
 * <p>Each node sends the others its {@link io.pekkoraft.cluster.formation.Statement}, which says
 * who it is, which nodes it expects, and how far it has got. {@link
 * io.pekkoraft.cluster.formation.BootstrapDecider} contains the rules, and {@link
 * io.pekkoraft.cluster.formation.FormationActor} carries them out.
 */
@NullMarked
package io.pekkoraft.cluster.formation;

import org.jspecify.annotations.NullMarked;
