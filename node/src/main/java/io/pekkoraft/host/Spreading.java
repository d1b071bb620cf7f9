package io.pekkoraft.host;

import io.pekkoraft.machine.KeepsItsLeader;
import io.pekkoraft.machine.StaysAwake;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.node.NodeObservers;
import io.pekkoraft.role.NodeObserver;
import io.pekkoraft.spread.LeaderSpreader;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/** Decides which members take part in the spreading of leaders. */
final class Spreading {
  private Spreading() {}

  /**
   * Adds a starting member to the {@link LeaderSpreader}, and returns its observer. Preferred
   * leaders take precedence. The coordination group is left alone, because all singletons and
   * leases depend on its leader. The other groups that stay awake are those of the journal.
   */
  static NodeObserver join(
      ActorContext<NodeCommand> member,
      RaftNodeSettings settings,
      CompletionStage<?> ended,
      NodeObserver observer) {
    LeaderSpreader spreader = LeaderSpreader.of(member.getSystem());
    String group = settings.group().group();
    if (!spreader.spreads(group)
        || settings.witness()
        || settings.stateMachine() instanceof KeepsItsLeader
        || !settings.protocol().autopilot().preferredLeaders().isEmpty()) {
      return observer;
    }
    boolean isPartition = settings.stateMachine() instanceof StaysAwake;
    return NodeObservers.both(
        observer, spreader.add(group, settings.self(), isPartition, member.getSelf(), ended));
  }
}
