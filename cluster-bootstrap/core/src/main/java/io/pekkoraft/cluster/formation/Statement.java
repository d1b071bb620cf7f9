package io.pekkoraft.cluster.formation;

import io.pekkoraft.cluster.formation.FormationState.Step;
import org.apache.pekko.annotation.InternalApi;

/**
 * The message that founders exchange to form a group. It reports the sender's durable state, which
 * only moves forward, so the message can safely be lost, duplicated or delayed.
 *
 * @param sender the sender's identity
 * @param address the sender's Artery address, to which replies are sent
 * @param list the founders in the sender's configuration
 * @param state the sender's progress
 * @param question true if the receiver should reply with its own statement
 */
@InternalApi
public record Statement(
    Identity sender, String address, MemberList list, FormationState state, boolean question)
    implements FormationMessage {

  Step step() {
    return state.step();
  }

  /**
   * Whether the sender is forming the group together with the given member. A founder that may not
   * form its group sends no statement. A promise with an earlier directory of the member shows
   * nothing, because that group may have been formed.
   */
  boolean vouchesFor(Identity member) {
    Proposal promised = state.proposal();
    return sender.sameGroup(member)
        && !step().isFormed()
        && (promised == null || promised.admits(member.node(), member.incarnation()));
  }

  /** Whether this statement reports that the given member's group exists. */
  boolean tellsOfGroup(Identity member) {
    return step().isFormed() && sender.sameGroup(member);
  }
}
