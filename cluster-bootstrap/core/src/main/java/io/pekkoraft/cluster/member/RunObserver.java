package io.pekkoraft.cluster.member;

import io.pekkoraft.api.RaftStatus.Role;
import io.pekkoraft.api.StoppedApplying;
import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.cluster.formation.Formation;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.Refusals;
import io.pekkoraft.role.context.NodeObserver;
import io.pekkoraft.rules.IdentityRule;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * Passes the events of a member, from the start of its actors until they stop, to the parts of
 * {@link LocalMember} that act on them. The member's actor calls this observer.
 */
final class RunObserver implements NodeObserver {

  /**
   * Every 20th message from another group of the same name is answered. Answering only once is not
   * enough, because the answer may be lost.
   */
  private static final int MESSAGES_PER_ANSWER = 20;

  private final ProcessContext here;
  private final MemberLifecycle lifecycle;
  private final LocalMembership membership;
  private final Formation formation;
  private final Rejoin rejoin;
  private final GrowthWatch growth;
  private final RunFailure failure;
  private final AtomicInteger ofOtherGroups = new AtomicInteger();
  private volatile Role role = Role.RECOVERING;
  private volatile boolean isDiskHanging;

  RunObserver(
      ProcessContext here,
      MemberLifecycle lifecycle,
      LocalMembership membership,
      Formation formation,
      Rejoin rejoin) {
    this.here = here;
    this.lifecycle = lifecycle;
    this.membership = membership;
    this.formation = formation;
    this.rejoin = rejoin;
    this.growth = new GrowthWatch(here, lifecycle, membership);
    this.failure = new RunFailure(here, lifecycle, rejoin);
  }

  /**
   * Whether the member has read its log, has not failed, and has a responsive disk. Thread-safe.
   */
  boolean canStore() {
    Role present = role;
    return present != Role.RECOVERING && present != Role.FAILED && !isDiskHanging;
  }

  @Override
  public void diskHangs(boolean hangs) {
    isDiskHanging = hangs;
  }

  @Override
  public void membersChanged(Configuration members) {
    here.admitted().accept(members);
    membership.membersLogged(members);
    formation.membersAre(members);
    growth.membersChanged();
  }

  @Override
  public void membersCommitted(Configuration members) {
    membership.former().committed(members);
    formation.committed(members);
  }

  @Override
  public void dropped(Header header, PeerMessage message, IdentityRule.Verdict verdict) {
    if (verdict == IdentityRule.Verdict.WRONG_GROUP
        && ofOtherGroups.getAndIncrement() % MESSAGES_PER_ANSWER == 0) {
      formation.heardOther(header.from(), header.group());
    }
  }

  @Override
  public void removed() {
    lifecycle.log(
        Level.INFO, membership.identity().group() + ": " + Refusals.MEMBER_WAS_REMOVED.reason());
    formation.removed();
  }

  @Override
  public void roleChanged(Role from, Role to, long term, String reason) {
    role = to;
    if (from == Role.RECOVERING && to != Role.RECOVERING && to != Role.FAILED) {
      rejoin.unreadableLog().wasRead();
    }
    if (to == Role.PRE_CANDIDATE) {
      formation.hears(null, term);
    }
  }

  @Override
  public void leaderKnown(NodeId leader, long term) {
    formation.hears(leader, term);
  }

  @Override
  public void fellAsleep(List<NodeId> absent) {
    formation.fellAsleep(absent);
  }

  @Override
  public void sleeps(boolean asleep) {
    if (!asleep) {
      formation.wakes();
    }
  }

  @Override
  public void failed(String reason, Throwable cause) {
    failure.handle(reason, cause);
  }

  @Override
  public void stoppedApplying(StoppedApplying why, @Nullable Throwable cause) {
    if (cause != null) {
      lifecycle.report(OperatorException.stoppedApplying(why.toString()));
    }
  }
}
