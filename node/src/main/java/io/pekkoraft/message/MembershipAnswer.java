package io.pekkoraft.message;

import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.MembershipOutcome.Refusal;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.layout.ConfigurationEntry;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import org.apache.pekko.annotation.InternalApi;

/**
 * How a leader's answer to a change of members travels, as that to a command does: the result of a
 * committed one is the configuration, and a refusal begins with the name of its reason.
 */
@InternalApi
public final class MembershipAnswer {
  private static final String SEPARATOR = ": ";

  private MembershipAnswer() {}

  /**
   * @param index the entry that has the configuration
   */
  public static Outcome changed(long index, Configuration members) {
    return new Outcome.Committed(index, ConfigurationEntry.toPayload(members));
  }

  public static Outcome refused(Refusal why, String explanation) {
    return new Outcome.Rejected(why + SEPARATOR + explanation);
  }

  /** What whoever asked is told. */
  public static MembershipOutcome read(Outcome answer) {
    if (answer instanceof Outcome.Committed done) {
      return new MembershipOutcome.Changed(
          done.index(), ConfigurationEntry.ofPayload(done.result()));
    }
    if (answer instanceof Outcome.Indeterminate unknown) {
      return new MembershipOutcome.Unknown(unknown.reason());
    }
    if (answer instanceof Outcome.Rejected rejected) {
      for (Refusal why : Refusal.values()) {
        String name = why + SEPARATOR;
        if (rejected.reason().startsWith(name)) {
          return new MembershipOutcome.Refused(why, rejected.reason().substring(name.length()));
        }
      }
    }
    return new MembershipOutcome.Refused(Refusal.NOT_ASKED, explain(answer));
  }

  private static String explain(Outcome answer) {
    if (answer instanceof Outcome.NoLeader none) {
      return none.reason();
    }
    if (answer instanceof Outcome.NotLeader other) {
      NodeId leader = other.leader();
      return "this member does not lead" + (leader == null ? "" : "; " + leader + " does");
    }
    return answer.toString();
  }
}
