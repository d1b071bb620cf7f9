package io.pekkoraft.rules;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.LogEndReport;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.PreVoteReply;
import io.pekkoraft.message.PeerMessage.PreVoteRequest;
import io.pekkoraft.message.WakeUp;
import org.apache.pekko.annotation.InternalApi;

/** Compares a message's term with the member's own, before the message is handled (Raft 5.1). */
@InternalApi
public final class TermRule {
  /**
   * No correct member reaches this term. Adopting such a term would block the group permanently.
   */
  public static final long LIMIT = 1L << 62;

  private TermRule() {}

  public enum Verdict {
    /** The terms are equal. The message's handler may rely on that. */
    CURRENT,
    /** The member adopts the newer term as a follower, and then handles the message. */
    NEWER,
    /**
     * The message is stale. A request is answered with the current term, and a reply is dropped.
     */
    OLDER,
    /**
     * The term is not compared. For example, a pre-vote carries a future term, and forwarded
     * requests are handled in any term.
     */
    UNRELATED,
    /** The term is at or above {@link #LIMIT}. The message is dropped with an alarm. */
    ABSURD
  }

  public static Verdict decide(PeerMessage message, long ownTerm) {
    if (message.term() >= LIMIT) {
      return Verdict.ABSURD;
    }
    if (isUnrelated(message)) {
      return Verdict.UNRELATED;
    }
    int order = Long.compare(message.term(), ownTerm);
    return order == 0 ? Verdict.CURRENT : order > 0 ? Verdict.NEWER : Verdict.OLDER;
  }

  /** Returns the text of the alarm for a term at or above {@link #LIMIT}. */
  public static String absurd(PeerMessage message, NodeId sender) {
    return "term " + message.term() + " of " + sender + " is too large to be valid";
  }

  /**
   * A pre-vote request never changes the receiver's term, and neither does a reply that grants it
   * (thesis 9.6). A reply that refuses the pre-vote can change the term, because that reply carries
   * the sender's real term.
   */
  private static boolean isUnrelated(PeerMessage message) {
    return message instanceof PreVoteRequest
        || (message instanceof PreVoteReply reply && reply.verdict().granted())
        || message instanceof PeerMessage.OtherLife
        || message instanceof PeerMessage.Acknowledged
        || message instanceof PeerMessage.Removed
        || message instanceof PeerMessage.Introduction
        || message instanceof PeerMessage.AboutNamesakes
        || message instanceof WakeUp
        || message instanceof LogEndReport
        || message instanceof PeerMessage.ForwardProposal
        || message instanceof PeerMessage.ForwardReply;
  }
}
