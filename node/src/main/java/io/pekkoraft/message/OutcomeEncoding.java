package io.pekkoraft.message;

import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.layout.ConfigurationEntry;
import io.pekkoraft.log.NodeId;
import org.apache.pekko.annotation.InternalApi;

/**
 * Encodes the results of reads and membership changes as an {@link Outcome}, which is the only type
 * of result in {@link PeerMessage.Answered} and for the observers. The encoding is part of the wire
 * format.
 */
@InternalApi
public final class OutcomeEncoding {
  private static final String AFTER_KIND = ": ";

  private OutcomeEncoding() {}

  /**
   * Encodes the answer to a read as {@code Committed}, with the last index that the answer
   * reflects.
   */
  public static Outcome encode(ReadOutcome outcome) {
    return outcome instanceof ReadOutcome.Answered answered
        ? new Outcome.Committed(answered.index(), answered.answer())
        : ((ReadOutcome.Refused) outcome).why();
  }

  /**
   * Encodes a successful change as {@code Committed}, with the new configuration as its result. A
   * refusal becomes {@code Rejected}, with a reason that begins with the kind of refusal.
   */
  public static Outcome encode(MembershipOutcome outcome) {
    if (outcome instanceof MembershipOutcome.Changed changed) {
      return new Outcome.Committed(
          changed.index(), ConfigurationEntry.toPayload(changed.members()));
    }
    if (outcome instanceof MembershipOutcome.Refused refused) {
      return new Outcome.Rejected(refused.why() + AFTER_KIND + refused.explanation());
    }
    return new Outcome.Indeterminate(((MembershipOutcome.Unknown) outcome).reason());
  }

  public static ReadOutcome decodeRead(Outcome outcome) {
    return outcome instanceof Outcome.Committed done
        ? new ReadOutcome.Answered(done.index(), done.result())
        : new ReadOutcome.Refused(outcome);
  }

  /**
   * Decodes the result of a membership change. A refusal that is not specific to membership
   * changes, such as {@code NoLeader}, becomes {@link MembershipOutcome.Refusal#NOT_ASKED}.
   */
  public static MembershipOutcome decodeMembership(Outcome outcome) {
    if (outcome instanceof Outcome.Committed done) {
      return new MembershipOutcome.Changed(
          done.index(), ConfigurationEntry.ofPayload(done.result()));
    }
    if (outcome instanceof Outcome.Indeterminate unknown) {
      return new MembershipOutcome.Unknown(unknown.reason());
    }
    if (outcome instanceof Outcome.Rejected rejected) {
      for (MembershipOutcome.Refusal why : MembershipOutcome.Refusal.values()) {
        String kind = why + AFTER_KIND;
        if (rejected.reason().startsWith(kind)) {
          return new MembershipOutcome.Refused(why, rejected.reason().substring(kind.length()));
        }
      }
    }
    return new MembershipOutcome.Refused(MembershipOutcome.Refusal.NOT_ASKED, explain(outcome));
  }

  private static String explain(Outcome refusal) {
    if (refusal instanceof Outcome.NoLeader none) {
      return none.reason();
    }
    if (refusal instanceof Outcome.NotLeader other) {
      NodeId leader = other.leader();
      return "this member does not lead" + (leader == null ? "" : "; " + leader + " does");
    }
    return refusal.toString();
  }
}
