package io.pekkoraft.message;

import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.NodeId;
import java.util.List;
import org.apache.pekko.annotation.InternalApi;

/**
 * Says how far the sender's log goes. A member whose files are copies asks the other voters with
 * this message, and they reply with the same kind. The message does not change any term.
 *
 * @param term the sender's term
 * @param isReply false if the receiver is asked for the end of its own log
 * @param last the end of the sender's log
 * @param voters the voters of the newest configuration in that log
 */
@InternalApi
public record LogEndReport(long term, boolean isReply, LogPosition last, List<NodeId> voters)
    implements PeerMessage {

  public LogEndReport {
    voters = List.copyOf(voters);
  }

  @Override
  public <R> R accept(Visitor<R> visitor) {
    return visitor.onLogEnd(this);
  }

  /** A reply is valid only for the run that has asked, because it must be newer than its start. */
  @Override
  public boolean answers() {
    return isReply;
  }
}
