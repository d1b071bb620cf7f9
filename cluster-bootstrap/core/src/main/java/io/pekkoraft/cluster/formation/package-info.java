/**
 * Decides how a member starts, and forms or finds its group. Start at {@link
 * io.pekkoraft.cluster.formation.StartRule}. A group is formed when all of its founders have
 * durably promised to be its members.
 *
 * <p>Each node sends the others its {@link io.pekkoraft.cluster.formation.Statement}, which says
 * who it is, which nodes it expects, and how far it has got. {@link
 * io.pekkoraft.cluster.formation.BootstrapDecider} contains the rules, and {@link
 * io.pekkoraft.cluster.formation.StartProcedure} carries them out.
 */
@NullMarked
package io.pekkoraft.cluster.formation;

import org.jspecify.annotations.NullMarked;
