package io.pekkoraft.spread;

import io.pekkoraft.api.TransferOutcome;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.role.context.NodeObserver;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/** The {@link LeaderSpreader}'s record of one local member. Thread-safe. */
final class SpreadMember implements NodeObserver {
  private final String group;
  private final NodeId self;
  private final ActorRef<NodeCommand> actor;
  private final Consumer<NodeId> onLeaderReplaced;

  private volatile List<NodeId> candidates = List.of();
  private volatile List<NodeId> successors = List.of();

  /**
   * The last known leader. It still counts as the group's leader while its successor is being
   * elected.
   */
  private volatile @Nullable NodeId leader;

  SpreadMember(
      String group, NodeId self, ActorRef<NodeCommand> actor, Consumer<NodeId> onLeaderReplaced) {
    this.group = group;
    this.self = self;
    this.actor = actor;
    this.onLeaderReplaced = onLeaderReplaced;
  }

  NodeId self() {
    return self;
  }

  boolean leads() {
    return self.equals(leader);
  }

  /**
   * Returns the input for {@link SpreadRule}; empty if this member knows no leader or cannot lead.
   */
  Optional<SpreadRule.GroupView> view(Predicate<NodeId> mayReceive) {
    NodeId known = leader;
    List<NodeId> all = candidates;
    return known == null || !all.contains(self)
        ? Optional.empty()
        : Optional.of(
            new SpreadRule.GroupView(
                group, all, known, successors.stream().filter(mayReceive).toList()));
  }

  /** Asks the member which followers could take over. This does not wake a sleeping member. */
  void askForSuccessors(Duration steadyFor, Consumer<List<NodeId>> then) {
    actor.tell(
        new NodeCommand.GetFitFollowers(fitNanos -> {
          successors =
              candidates.stream()
                  .filter(id -> fitNanos.getOrDefault(id, 0L) >= steadyFor.toNanos())
                  .toList();
          then.accept(successors);
        }));
  }

  void transfer(NodeId to, long deadlineNanos, Consumer<TransferOutcome> replyTo) {
    successors = List.of();
    actor.tell(new NodeCommand.TransferLeadership(to, deadlineNanos, replyTo));
  }

  @Override
  public void membersChanged(Configuration members) {
    candidates =
        members.members().stream()
            .map(Member::id)
            .filter(id -> members.isStayingVoter(id) && !members.isWitness(id))
            .sorted()
            .toList();
  }

  @Override
  public void leaderKnown(NodeId known, long term) {
    NodeId before = leader;
    if (before != null && !before.equals(known)) {
      onLeaderReplaced.accept(before);
    }
    successors = List.of();
    leader = known;
  }

  @Override
  public void removed() {
    leader = null;
  }

  @Override
  public void failed(String reason, Throwable cause) {
    leader = null;
  }
}
