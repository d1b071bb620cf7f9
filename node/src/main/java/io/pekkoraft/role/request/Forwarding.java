package io.pekkoraft.role.request;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.Bundles;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.DuplicateRequestFilter;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.PeerMessage.Answered;
import io.pekkoraft.message.PeerMessage.ForwardProposal;
import io.pekkoraft.message.PeerMessage.ForwardReply;
import io.pekkoraft.message.PeerMessage.Forwarded;
import io.pekkoraft.message.RequestTracer;
import io.pekkoraft.role.context.NodeContext;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Implements both sides of forwarding. A follower sends its clients' commands to the leader. The
 * leader handles them like local requests, and sends the outcomes back. {@link Forwards} tracks the
 * pending requests on the follower.
 */
public final class Forwarding {
  private final NodeContext node;
  private final Forwards forwards;
  private final ForwardReplies replies;
  private final DuplicateRequestFilter forwardedOnce = new DuplicateRequestFilter();

  public Forwarding(NodeContext node, Forwards forwards, ForwardReplies replies) {
    this.node = node;
    this.forwards = forwards;
    this.replies = replies;
  }

  // --- at the follower

  /** Sends the requests to the leader. Their deadlines are still enforced on this member. */
  public void forward(List<ClientRequest> requests, NodeId leader) {
    List<Forwarded> forwarded = new ArrayList<>(requests.size());
    for (ClientRequest request : requests) {
      if (request.onlyInTerm() != 0) {
        request.complete(new Outcome.NotLeader(leader));
      } else if (request.command().length > node.settings().maxCommandBytes()) {
        request.complete(new Outcome.TooLarge(node.settings().maxCommandBytes()));
      } else if (request.mayTakeEffect()) {
        request.trace().forwarded(leader);
        forwarded.add(
            forwards.add(
                request,
                node.state().term(),
                node.monotonicNanos(),
                node.settings().electionTimeoutNanos()));
      }
    }
    send(leader, forwarded);
  }

  /** Resends the requests that the leader has not acknowledged in time. */
  public void repeatLost(NodeId leader) {
    send(leader, forwards.dueForResend(node.state().term(), node.monotonicNanos()));
  }

  private void send(NodeId leader, List<Forwarded> requests) {
    Bundles.send(
        requests,
        request -> request.command().length(),
        node.settings().maxAppendBytes(),
        some -> node.send(leader, new ForwardProposal(node.state().term(), some)));
  }

  /**
   * Passes the leader's outcomes on to the clients.
   *
   * @param isFinal tests whether a {@code NotLeader} or {@code NoLeader} refusal should go to the
   *     client instead of being retried
   * @return the refused requests that should be retried with another leader
   */
  public List<ClientRequest> answered(ForwardReply reply, Predicate<Outcome> isFinal) {
    List<ClientRequest> refused = new ArrayList<>();
    for (Answered answered : reply.outcomes()) {
      ClientRequest request = forwards.answered(answered);
      if (request != null && !isFinal.test(answered.outcome())) {
        refused.add(request);
      } else if (request != null) {
        request.complete(answered.outcome());
      }
    }
    return refused;
  }

  /**
   * On a witness, refuses all requests except membership changes. A witness stores neither commands
   * nor results, so it could not determine a command's outcome after the loss of the leader.
   *
   * @return the membership changes
   */
  public static List<ClientRequest> refuseAsWitness(
      List<ClientRequest> requests, @Nullable NodeId leader) {
    String why =
        "this member is a witness: it takes no requests, and has no state to answer from; ask "
            + (leader == null ? "another member" : leader + ", which leads");
    List<ClientRequest> left = new ArrayList<>();
    for (ClientRequest request : requests) {
      if (request.asMembershipChange() != null) {
        left.add(request);
      } else {
        request.complete(new Outcome.MemberFailed(why));
      }
    }
    return left;
  }

  // --- at the leader

  /**
   * Returns the requests in a forwarded batch, except those that this leader has received before.
   */
  public List<ClientRequest> requestsOf(NodeId sender, ForwardProposal forward) {
    Header back = node.headerTo(sender, node.bootIdOf(sender));
    List<ClientRequest> requests = new ArrayList<>(forward.requests().size());
    for (Forwarded forwarded : forward.requests()) {
      if (forwardedOnce.isFirst(sender, back.toLife(), forwarded.requestId())) {
        requests.add(
            ForwardedRequest.of(
                replies,
                back,
                forward.term(),
                forwarded,
                node.settings().maxAppendBytes(),
                node.tracer().heard(RequestTracer.Part.COMMIT, forwarded.trace())));
      }
    }
    return requests;
  }
}
