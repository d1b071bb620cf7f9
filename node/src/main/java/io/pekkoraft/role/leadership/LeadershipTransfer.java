package io.pekkoraft.role.leadership;

import io.pekkoraft.api.TransferOutcome;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.TimeoutNow;
import io.pekkoraft.role.apply.Applying;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.replication.LeaderClock;
import io.pekkoraft.role.replication.Replication;
import io.pekkoraft.role.request.HeldRequests;
import io.pekkoraft.role.snapshot.StallDetector;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A leader's side of handing its leadership over (thesis 3.10), because it was asked to or because
 * it has to give way. Clients' requests wait meanwhile in {@link HeldRequests}.
 */
public final class LeadershipTransfer {
  private final NodeContext node;
  private final HeldRequests held;
  private final QuorumWatch quorum;
  private final LeaderClock clock;
  private final Replication replication;
  private final PublishedLeadership leadership;
  private final Consumer<List<ClientRequest>> goOn;
  private final Successors successors;
  private final StalledLeader stalled;
  private @Nullable TransferAttempt transfer;
  private boolean targetAsked;

  /**
   * @param goOn takes the requests that have waited, when this member leads on
   */
  public LeadershipTransfer(
      NodeContext node,
      HeldRequests held,
      Applying applying,
      StallDetector stalls,
      QuorumWatch quorum,
      LeaderClock clock,
      Replication replication,
      PublishedLeadership leadership,
      Consumer<List<ClientRequest>> goOn) {
    this.node = node;
    this.held = held;
    this.quorum = quorum;
    this.clock = clock;
    this.replication = replication;
    this.leadership = leadership;
    this.goOn = goOn;
    this.successors = new Successors(node, replication);
    this.stalled = new StalledLeader(node, applying, stalls, successors, this);
  }

  /** This leader is new; what waited for one goes on here. */
  public void elected() {
    goOn.accept(held.aborted("this member was elected itself, in term " + node.state().term()));
  }

  /** This leader is none any more. */
  public void leave() {
    node.cancel(Timeout.TRANSFER);
  }

  public boolean isUnderWay() {
    return transfer != null;
  }

  /**
   * Keeps requests while a transfer is under way.
   *
   * @return false if there is none: nothing was kept
   */
  public boolean holds(List<ClientRequest> requests) {
    if (transfer != null) {
      held.hold(requests);
    }
    return transfer != null;
  }

  /** {@link StalledLeader#mustStepDown}. */
  public boolean mustStepDown() {
    return stalled.mustStepDown();
  }

  /** Whether this is the candidate, in the term, that the transfer under way has made. */
  public boolean made(NodeId candidate, long named, long askedTerm) {
    return transfer != null && transfer.made(candidate, named, askedTerm, node.state().term());
  }

  /** An operator asks for a transfer. A leader that hears no majority refuses. */
  public void asked(NodeCommand.TransferLeadership asked) {
    start(asked, quorum.isHeard());
  }

  /** This leader has to go, so it tries even if it has not heard a majority for a while. */
  void handOverTo(NodeId target) {
    long end = node.monotonicNanos() + node.settings().electionTimeoutNanos();
    start(new NodeCommand.TransferLeadership(target, end, outcome -> {}), true);
  }

  private void start(NodeCommand.TransferLeadership asked, boolean mayTry) {
    NodeId target = asked.to() == null ? successors.bestPrepared(0) : asked.to();
    String unable = target == null ? null : whyUnable(target);
    long now = node.monotonicNanos();
    if (transfer != null) {
      refuse(asked, "a transfer to " + transfer.target() + " is under way");
    } else if (target == null) {
      refuse(asked, "no other voter is able to lead now");
    } else if (unable != null) {
      refuse(asked, unable);
    } else if (!mayTry) {
      refuse(asked, quorum.silence());
    } else if (asked.deadlineNanos() - now <= 0) {
      asked
          .replyTo()
          .accept(new TransferOutcome.Aborted("the timeout passed before the transfer began"));
    } else {
      long leftNanos =
          Math.min(asked.deadlineNanos() - now, node.settings().electionTimeoutNanos());
      held.begin(asked.replyTo());
      begin(target, now + leftNanos);
      node.arm(Timeout.TRANSFER, leftNanos);
    }
  }

  /**
   * This leader has to go, and hands over to the best prepared voter.
   *
   * @param among only these
   * @return false if none of them can take it
   */
  public boolean begin(Predicate<NodeId> among) {
    NodeId target = successors.bestPrepared(0, among);
    if (target != null) {
      handOverTo(target);
    }
    return transfer != null;
  }

  private @Nullable String whyUnable(NodeId target) {
    return target.equals(node.self()) ? "this member leads already" : successors.whyUnable(target);
  }

  private static void refuse(NodeCommand.TransferLeadership asked, String reason) {
    asked.replyTo().accept(new TransferOutcome.Refused(reason));
  }

  /** The lease ends before a word leaves that lets others vote in spite of it. */
  private void begin(NodeId target, long endNanos) {
    leadership.end();
    long id = node.nextRound();
    transfer = new TransferAttempt(id, target, clock.nameTransfer(id), endNanos);
    targetAsked = false;
    replication.sendHeartbeats();
  }

  /** Called with each heartbeat: what was said to the target may have been lost. */
  public void beat() {
    held.forgetDone();
    targetAsked = false;
    proceed();
  }

  /**
   * The target is asked when it has everything, all of it committed so that no client is left in
   * doubt, and when it and a majority know of the transfer. It is asked again with each heartbeat.
   * When the time is over, this member leads on.
   */
  public void proceed() {
    TransferAttempt present = transfer;
    if (present == null) {
      return;
    }
    if (node.monotonicNanos() - present.endNanos() >= 0) {
      abort(present);
    } else if (!targetAsked
        && node.state().commitIndex() == node.state().log().lastIndex()
        && successors.isPrepared(present)) {
      targetAsked = true;
      node.send(
          present.target(),
          new TimeoutNow(
              node.state().term(),
              present.id(),
              node.state().log().last(),
              leadership.leasesNanos()));
    }
  }

  private void abort(TransferAttempt aborted) {
    node.cancel(Timeout.TRANSFER);
    transfer = null;
    clock.nameTransfer(PeerMessage.NO_TRANSFER);
    replication.sendHeartbeats();
    String reason = aborted.target() + " did not take over in time; this member goes on leading";
    goOn.accept(held.aborted(reason));
  }
}
