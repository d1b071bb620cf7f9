package io.pekkoraft.message;

import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.layout.WantedMembers;
import io.pekkoraft.log.LogEntry;

/**
 * Adapts a plain {@link ClientRequest}, such as one from the test kit, to a {@link ReadRequest} or
 * a {@link MembershipRequest}. Production requests implement those interfaces directly.
 */
abstract class AdaptedRequest implements ClientRequest {
  final ClientRequest plain;

  private AdaptedRequest(ClientRequest plain) {
    this.plain = plain;
  }

  static final class OfRead extends AdaptedRequest implements ReadRequest {
    private final ReadConsistency consistency;

    OfRead(ClientRequest plain, ReadConsistency consistency) {
      super(plain);
      this.consistency = consistency;
    }

    @Override
    public ReadConsistency consistency() {
      return consistency;
    }

    @Override
    public boolean isBarrier() {
      return kind() == LogEntry.Kind.NO_OP;
    }

    @Override
    public void complete(ReadOutcome outcome) {
      complete(OutcomeEncoding.encode(outcome));
    }
  }

  static final class OfMembership extends AdaptedRequest implements MembershipRequest {
    OfMembership(ClientRequest plain) {
      super(plain);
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

  @Override
  public byte[] command() {
    return plain.command();
  }

  @Override
  public LogEntry.Kind kind() {
    return plain.kind();
  }

  @Override
  public boolean mayTakeEffect() {
    return plain.mayTakeEffect();
  }

  @Override
  public long onlyInTerm() {
    return plain.onlyInTerm();
  }

  @Override
  public boolean admitsEpoch(long epoch) {
    return plain.admitsEpoch(epoch);
  }

  @Override
  public long leftNanos() {
    return plain.leftNanos();
  }

  @Override
  public long waitedNanos() {
    return plain.waitedNanos();
  }

  @Override
  public RequestTrace trace() {
    return plain.trace();
  }

  @Override
  public boolean isDone() {
    return plain.isDone();
  }

  @Override
  public void complete(Outcome outcome) {
    plain.complete(outcome);
  }

  @Override
  public String toString() {
    return plain.toString();
  }
}
