package io.pekkoraft.role.request;

import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.layout.WantedMembers;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.CommandRequest;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.MembershipRequest;
import io.pekkoraft.message.OutcomeEncoding;
import io.pekkoraft.message.PeerMessage.Answered;
import io.pekkoraft.message.PeerMessage.Forwarded;
import io.pekkoraft.message.RequestTrace;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A request that a peer has forwarded to this leader. The peer enforces the deadline. The request
 * is appended only in the term in which it was forwarded, so that the peer can determine the
 * outcome from its own log (see {@link Forwards}).
 */
abstract class ForwardedRequest implements ClientRequest {
  private final ForwardReplies answers;
  private final Header back;
  private final long term;
  private final Forwarded forwarded;
  private final int maxResultBytes;
  private final RequestTrace trace;
  private final AtomicBoolean done = new AtomicBoolean();

  private ForwardedRequest(
      ForwardReplies answers,
      Header back,
      long term,
      Forwarded forwarded,
      int maxResultBytes,
      RequestTrace trace) {
    this.trace = trace;
    this.answers = answers;
    this.back = back;
    this.term = term;
    this.forwarded = forwarded;
    this.maxResultBytes = maxResultBytes;
  }

  /**
   * Creates a command request or a membership request from the received message.
   *
   * @param term the only term in which the request may be appended
   * @param maxResultBytes the size of the largest result that fits into a reply
   */
  static ForwardedRequest of(
      ForwardReplies answers,
      Header back,
      long term,
      Forwarded forwarded,
      int maxResultBytes,
      RequestTrace trace) {
    return forwarded.kind() == LogEntry.Kind.CONFIGURATION
        ? new OfMembership(answers, back, term, forwarded, maxResultBytes, trace)
        : new OfCommand(answers, back, term, forwarded, maxResultBytes, trace);
  }

  private static final class OfCommand extends ForwardedRequest implements CommandRequest {
    OfCommand(
        ForwardReplies answers,
        Header back,
        long term,
        Forwarded forwarded,
        int maxResultBytes,
        RequestTrace trace) {
      super(answers, back, term, forwarded, maxResultBytes, trace);
    }
  }

  private static final class OfMembership extends ForwardedRequest implements MembershipRequest {
    OfMembership(
        ForwardReplies answers,
        Header back,
        long term,
        Forwarded forwarded,
        int maxResultBytes,
        RequestTrace trace) {
      super(answers, back, term, forwarded, maxResultBytes, trace);
    }

    @Override
    public WantedMembers members() {
      return WantedMembers.ofBytes(command());
    }

    @Override
    public void complete(MembershipOutcome outcome) {
      complete(OutcomeEncoding.encode(outcome));
    }
  }

  NodeId from() {
    return back.to();
  }

  /** Returns the boot id of the forwarding member. */
  long bootId() {
    return back.toLife();
  }

  /** Returns an id that is unique within one run of the forwarding member. */
  long requestId() {
    return forwarded.requestId();
  }

  @Override
  public byte[] command() {
    return forwarded.command().array();
  }

  @Override
  public LogEntry.Kind kind() {
    return forwarded.kind();
  }

  @Override
  public long onlyInTerm() {
    return term;
  }

  @Override
  public RequestTrace trace() {
    return trace;
  }

  @Override
  public boolean mayTakeEffect() {
    return !isDone();
  }

  @Override
  public boolean isDone() {
    return done.get();
  }

  @Override
  public void complete(Outcome outcome) {
    if (done.compareAndSet(false, true)) {
      trace.ended(outcome);
      answers.add(back, term, new Answered(forwarded.requestId(), sendable(outcome)));
    }
  }

  /**
   * Replaces a result that is too large to send with {@code Indeterminate}. The peer then gets the
   * result from its own state machine.
   */
  private Outcome sendable(Outcome outcome) {
    return outcome instanceof Outcome.Committed done && done.result().length > maxResultBytes
        ? new Outcome.Indeterminate(
            "committed at index "
                + done.index()
                + ", with a result of "
                + done.result().length
                + " bytes that the leader cannot send")
        : outcome;
  }
}
