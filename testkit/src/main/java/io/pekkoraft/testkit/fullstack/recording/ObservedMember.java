package io.pekkoraft.testkit.fullstack.recording;

import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.StoppedApplying;
import io.pekkoraft.host.RaftNode;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.machine.LocalFailure;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.VoteVerdict;
import io.pekkoraft.role.Role;
import io.pekkoraft.role.context.NodeObserver;
import io.pekkoraft.rules.IdentityRule;
import io.pekkoraft.testkit.fullstack.process.MachineBoot;
import java.io.IOException;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import org.apache.pekko.actor.ActorCell;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorRefWithCell;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.internal.InterceptorImpl;
import org.apache.pekko.actor.typed.internal.adapter.ActorAdapter;
import org.jspecify.annotations.Nullable;

/**
 * Observes a member from its start until it stops, and passes its decisions to the {@link
 * WorldListener}. The member's role is read directly from its actor while the actor is between
 * messages, because sending a query would change the run.
 */
public final class ObservedMember implements NodeObserver {
  private final MachineBoot boot;
  private final String group;
  private final String actorName;
  private WorldListener lastListener = WorldListener.NONE;
  private NodeObserver observer = new NodeObserver() {};
  private @Nullable ActorRef actor;

  /** The messages that the member is expected to drop, but has not dropped yet. */
  private final Set<PeerMessage> awaited = Collections.newSetFromMap(new IdentityHashMap<>());

  public ObservedMember(MachineBoot boot, GroupIdentity group) {
    this.boot = boot;
    this.group = group.group();
    this.actorName = RaftNode.actorName(group);
  }

  public MachineBoot boot() {
    return boot;
  }

  public String group() {
    return group;
  }

  /** Returns the role, or null if the actor has not started or has stopped. */
  @Nullable Role role() {
    if (actor == null
        && boot.serializer().system().systemGuardian() instanceof ActorRefWithCell all) {
      ActorRef child = all.getSingleChild(actorName);
      actor = child instanceof ActorRefWithCell ? child : null;
    }
    return !boot.isOver()
            && actor instanceof ActorRefWithCell member
            && member.underlying() instanceof ActorCell cell
            && cell.actor() instanceof ActorAdapter<?> adapter
            && unwrap(adapter.currentBehavior()) instanceof Role role
        ? role
        : null;
  }

  /** Returns whether the member has finished its recovery at startup, and has not failed. */
  public boolean takesPart() {
    Role role = role();
    return role != null
        && role.kind() != RaftStatus.Role.RECOVERING
        && role.kind() != RaftStatus.Role.FAILED;
  }

  public boolean isLeader() {
    Role role = role();
    return role != null && role.kind() == RaftStatus.Role.LEADER;
  }

  /** Removes Pekko's interceptors, such as supervision, from a behaviour. */
  private static @Nullable Behavior<?> unwrap(@Nullable Behavior<?> behavior) {
    return behavior instanceof InterceptorImpl<?, ?> around
        ? unwrap(around.nestedBehavior())
        : behavior;
  }

  /**
   * Records that the member is expected to drop this message object, which is about to be
   * delivered. {@link #isDropped} later tells whether it did.
   */
  public void awaitDrop(PeerMessage message) {
    awaited.add(message);
  }

  /** Returns whether the member has dropped the message. Call this only once per message. */
  public boolean isDropped(PeerMessage message) {
    return !awaited.remove(message);
  }

  /**
   * Returns the observer to which this member's decisions are passed. The world's listener supplies
   * it, so a new one is requested whenever that listener has changed.
   */
  @SuppressWarnings("ReferenceEquality") // identity is meant
  private NodeObserver currentObserver() {
    WorldListener present = boot.machine().world().listener();
    if (present != lastListener) {
      lastListener = present;
      observer = present.member(this);
    }
    return observer;
  }

  @Override
  public void roleChanged(RaftStatus.Role from, RaftStatus.Role to, long term, String reason) {
    boot.machine().world().story().roleChanged(boot.machine().name(), group, from, to, term);
    currentObserver().roleChanged(from, to, term, reason);
  }

  @Override
  public void leaderKnown(NodeId leader, long term) {
    currentObserver().leaderKnown(leader, term);
  }

  @Override
  public void voteDecided(NodeId candidate, boolean preVote, VoteVerdict verdict) {
    currentObserver().voteDecided(candidate, preVote, verdict);
  }

  @Override
  public void dropped(Header header, PeerMessage message, IdentityRule.Verdict verdict) {
    awaited.remove(message);
    currentObserver().dropped(header, message, verdict);
  }

  @Override
  public void alarm(String what) {
    currentObserver().alarm(what);
  }

  @Override
  public void stoppedApplying(StoppedApplying why, @Nullable Throwable cause) {
    if (cause != null && !(cause instanceof LocalFailure || cause instanceof IOException)) {
      boot.errors().error("the state machine of '" + group + "' has stopped", cause);
    }
  }

  @Override
  public void resultsDiffer(long index, NodeId other) {
    boot.errors()
        .error(
            "the state machine of '" + group + "' is not deterministic",
            new IllegalStateException("the result at index " + index + " differs on " + other));
  }

  @Override
  public void failed(String reason, Throwable cause) {
    currentObserver().failed(reason, cause);
  }
}
