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
 * A request that another member has forwarded; that member keeps its deadline. It is appended in
 * the term in which it was forwarded, or never, so that the other member can see in its log what
 * became of it ({@link Forwards}).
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
   * Gives a request from the wire its type.
   *
   * @param term the only one in which it may be appended
   * @param maxResultBytes a message may carry so much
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

  /** The boot id of the member that forwarded it. */
  long bootId() {
    return back.toLife();
  }

  /** Unique for that boot id. */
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

  /** The other member's own state machine has a result that is too large to be sent. */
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
