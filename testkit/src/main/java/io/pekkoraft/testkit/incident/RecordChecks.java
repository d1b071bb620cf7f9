package io.pekkoraft.testkit.incident;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.VoteVerdict;
import io.pekkoraft.observe.FlightRecord.Message;
import io.pekkoraft.observe.FlightRecord.Way;
import io.pekkoraft.testkit.safety.AcknowledgementSafety;
import io.pekkoraft.testkit.safety.AcknowledgementSafety.AppendId;
import io.pekkoraft.testkit.safety.CommitSafety;
import io.pekkoraft.testkit.safety.ElectionSafety;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Runs the checks of the package {@code safety} on the message headers in flight records. */
final class RecordChecks {
  private static final Set<String> OF_LEADERS =
      Set.of("Heartbeat", "AppendEntries", "InstallSnapshot", "TimeoutNow");

  /** The kinds of messages that carry the sender's current term. */
  private static final Set<String> IN_OWN_TERM =
      Set.of(
          "Heartbeat",
          "AppendEntries",
          "InstallSnapshot",
          "HeartbeatReply",
          "AppendReply",
          "InstallSnapshotReply",
          "VoteRequest",
          "VoteReply");

  /**
   * @param invariant the name of the invariant
   * @param how a description of the member's action
   */
  record Violation(String invariant, String how) {}

  private record InTerm(NodeId member, long term) {}

  private final ElectionSafety<NodeId> elections = new ElectionSafety<>(this::violated);
  private final CommitSafety<NodeId> commits = new CommitSafety<>(this::violated);
  private final AcknowledgementSafety<NodeId> acknowledgements =
      new AcknowledgementSafety<>(this::violated);
  private final Set<InTerm> leaders = new HashSet<>();
  private final Map<NodeId, Long> commitIndexes = new HashMap<>();
  private final List<Violation> found = new ArrayList<>();

  private void violated(NodeId member, String invariant, String what) {
    found.add(new Violation(invariant, member + " " + what));
  }

  /** Checks the next event, and returns its first violation or null. */
  @Nullable Violation check(Event event) {
    Message message = event.message();
    if (message == null || message.way() == Way.REFUSED) {
      return null;
    }
    found.clear();
    Long before = commitIndexes.put(event.member, message.commitIndex());
    if (before != null) {
      commits.commitIndexMoved(event.member, before, message.commitIndex());
    }
    if (message.way() == Way.SENT && IN_OWN_TERM.contains(message.kind())) {
      elections.inTerm(event.member, message.term());
    }
    checkContent(Event.from(event, message), Event.to(event, message), message);
    return found.isEmpty() ? null : found.get(0);
  }

  private void checkContent(NodeId from, NodeId to, Message message) {
    long term = message.term();
    AppendId append = new AppendId(term, message.number(), 0); // 0: a header has no previous index
    switch (message.kind()) {
      case "VoteRequest" -> elections.voted(from, term, from);
      case "VoteReply" -> {
        if (message.detail() == VoteVerdict.GRANT.code()) {
          elections.voted(from, term, to);
        }
      }
      case "AppendEntries" -> acknowledgements.offered(to, from, append, message.index());
      case "AppendReply" -> {
        if (message.detail() == 1) {
          acknowledgements.accepted(from, append, message.index());
        }
      }
      default -> {}
    }
    if (OF_LEADERS.contains(message.kind()) && leaders.add(new InTerm(from, term))) {
      elections.elected(from, from, term);
    }
  }
}
