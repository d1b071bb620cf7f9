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
 * The leader's side of a leadership transfer (thesis 3.10), which starts on request or because this
 * member can no longer work as the leader. Client requests wait in {@link HeldRequests} meanwhile.
 */
public final class LeadershipTransfer {
  private final NodeContext node;
  private final HeldRequests held;
  private final QuorumWatch quorum;
  private final LeaderClock clock;
  private final Replication replication;
  private final PublishedLeadership leadership;
  private final Consumer<List<ClientRequest>> resume;
  private final Successors successors;
  private final StalledLeader stalled;
  private @Nullable TransferAttempt transfer;
  private boolean targetAsked;

  /**
   * @param resume handles the held requests if this member remains the leader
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
      Consumer<List<ClientRequest>> resume) {
    this.node = node;
    this.held = held;
    this.quorum = quorum;
    this.clock = clock;
    this.replication = replication;
    this.leadership = leadership;
    this.resume = resume;
    this.successors = new Successors(node, replication);
    this.stalled =
        new StalledLeader(node, applying, stalls, replication.resultVote(), successors, this);
  }

  /** Resumes the requests that were waiting for a leader when this member was elected. */
  public void elected() {
    resume.accept(held.aborted("this member itself was elected, in term " + node.state().term()));
  }

  /** Called when this member stops leading. */
  public void leave() {
    node.cancel(Timeout.TRANSFER);
  }

  public boolean isUnderWay() {
    return transfer != null;
  }

  /** Holds the requests if a transfer is in progress, and returns whether it did so. */
  public boolean holds(List<ClientRequest> requests) {
    if (transfer != null) {
      held.hold(requests);
    }
    return transfer != null;
  }

  /** See {@link StalledLeader#mustStepDown}. */
  public boolean mustStepDown() {
    return stalled.mustStepDown();
  }

  /**
   * Returns whether a vote request with this candidate, transfer id and term belongs to the current
   * transfer.
   */
  public boolean matches(NodeId candidate, long named, long askedTerm) {
    return transfer != null && transfer.matches(candidate, named, askedTerm, node.state().term());
  }

  /** Handles an operator's request. It is refused if the leader has no contact with a majority. */
  public void asked(NodeCommand.TransferLeadership asked) {
    start(asked, quorum.isHeard());
  }

  /**
   * Starts a transfer even without recent contact with a majority, because this leader cannot
   * continue.
   */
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
   * Starts a transfer to the eligible voter whose log is most up to date.
   *
   * @param among selects the eligible voters
   * @return false if none of them can take over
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

  /**
   * Begins the transfer. The leader's lease is ended first, because the transfer's messages let
   * voters ignore leader stickiness.
   */
  private void begin(NodeId target, long endNanos) {
    leadership.end();
    long id = node.nextRound();
    transfer = new TransferAttempt(id, target, clock.nameTransfer(id), endNanos);
    targetAsked = false;
    replication.sendHeartbeats();
  }

  /**
   * Called at each heartbeat. Sends {@code TimeoutNow} again, because the previous one may have
   * been lost.
   */
  public void beat() {
    held.forgetDone();
    targetAsked = false;
    proceed();
  }

  /**
   * Sends {@code TimeoutNow} once the target has the whole log, and both the target and a majority
   * know of the transfer. The whole log must also be committed, so that no client is left with an
   * unknown outcome. Aborts the transfer at its deadline.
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
    resume.accept(held.aborted(reason));
  }
}
