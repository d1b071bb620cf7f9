package io.pekkoraft.cluster.formation;

import io.pekkoraft.log.Configuration;

/**
 * Permits the founders of a group to form it. It is never stored.
 *
 * @param founders the founders, each with the incarnation of its current data directory
 */
record Permission(Configuration founders) implements Formation.Command {

  boolean isFor(Identity member) {
    return founders.has(member.node(), member.incarnation());
  }
}
