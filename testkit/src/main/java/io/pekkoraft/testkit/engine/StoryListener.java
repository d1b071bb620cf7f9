package io.pekkoraft.testkit.engine;

import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.testkit.search.Story;

/** Adds the members' role changes to a test's {@link Story}, which a failure report prints. */
public record StoryListener(Story story) implements SimulationListener {
  @Override
  public void roleChanged(
      SimulatedMember node, RaftStatus.Role from, RaftStatus.Role to, long term, String reason) {
    story.roleChanged(node.id().value(), "", from, to, term);
  }
}
