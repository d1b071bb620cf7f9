package io.pekkoraft.host;

import io.pekkoraft.machine.GroupPolicy.LeaderChoice;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.node.NodeObservers;
import io.pekkoraft.role.context.NodeObserver;
import io.pekkoraft.spread.LeaderSpreader;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/**
 * Registers a member with the {@link LeaderSpreader}, if the group's policy lets the spreader
 * choose the leader.
 */
final class Spreading {
  private Spreading() {}

  /**
   * Returns the given observer, combined with the spreader's observer if the member was registered.
   */
  static NodeObserver join(
      ActorContext<NodeCommand> member,
      RaftNodeSettings settings,
      CompletionStage<?> ended,
      NodeObserver observer) {
    LeaderSpreader spreader = LeaderSpreader.of(member.getSystem());
    String group = settings.group().group();
    LeaderChoice choice =
        settings.policy().leaderChoice(settings.protocol().autopilot(), spreader.spreads(group));
    boolean isOfJournal = choice == LeaderChoice.SPREAD_WITH_JOURNAL;
    if (settings.witness() || !(isOfJournal || choice == LeaderChoice.SPREAD_WITH_APPLICATION)) {
      return observer;
    }
    return NodeObservers.both(
        observer, spreader.add(group, settings.self(), isOfJournal, member.getSelf(), ended));
  }
}
