package io.pekkoraft.testkit.incident;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.VoteVerdict;
import io.pekkoraft.observe.FlightRecord.Message;
import io.pekkoraft.observe.FlightRecord.Way;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The invariants of docs/simulation.md that headers of messages can show, by the same names. */
final class RecordChecks {
  private static final Set<String> OF_LEADERS =
      Set.of("Heartbeat", "AppendEntries", "InstallSnapshot", "TimeoutNow");

  /** Those that a member says in its own term. */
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
   * What must not be.
   *
   * @param invariant in a few words
   * @param how in more words
   */
  record Violation(String invariant, String how) {}

  private record InTerm(NodeId member, long term) {}

  private record Append(NodeId leader, NodeId follower, long number) {}

  private final Map<Long, NodeId> leaders = new HashMap<>();
  private final Map<InTerm, NodeId> votes = new HashMap<>();
  private final Map<NodeId, Long> terms = new HashMap<>();
  private final Map<NodeId, Long> commits = new HashMap<>();
  private final Map<Append, Long> appends = new HashMap<>();

  /** Looks at the next message; null if nothing is wrong. */
  @Nullable Violation check(Event event) {
    Message message = event.message();
    if (message == null || message.way() == Way.REFUSED) {
      return null;
    }
    Violation found = fallen(commits, event.member, message.commitIndex(), "I8 commit never falls");
    if (found == null && message.way() == Way.SENT && IN_OWN_TERM.contains(message.kind())) {
      found = fallen(terms, event.member, message.term(), "I9 the term never falls");
    }
    if (found == null) {
      found = checkVote(Event.from(event, message), Event.to(event, message), message);
    }
    return found == null
        ? checkLeader(Event.from(event, message), Event.to(event, message), message)
        : found;
  }

  private static @Nullable Violation fallen(
      Map<NodeId, Long> all, NodeId member, long now, String invariant) {
    Long before = all.put(member, now);
    return before != null && now < before
        ? new Violation(invariant, "%s was at %d, and is at %d".formatted(member, before, now))
        : null;
  }

  private @Nullable Violation checkVote(NodeId from, NodeId to, Message message) {
    boolean granted =
        message.kind().equals("VoteReply") && message.detail() == VoteVerdict.GRANT.code();
    if (!granted && !message.kind().equals("VoteRequest")) {
      return null;
    }
    NodeId candidate = granted ? to : from;
    NodeId other = votes.putIfAbsent(new InTerm(from, message.term()), candidate);
    return other != null && !other.equals(candidate)
        ? new Violation(
            "I10 one vote a term",
            "%s voted for %s and for %s in term %d"
                .formatted(from, other, candidate, message.term()))
        : null;
  }

  private @Nullable Violation checkLeader(NodeId from, NodeId to, Message message) {
    if (message.kind().equals("AppendReply") && message.detail() == 1) {
      Long last = appends.get(new Append(to, from, message.number()));
      return last != null && message.index() > last
          ? new Violation(
              "I14 an acknowledgement goes no further than its request",
              "%s acknowledges entry %d of an append that ends with %d"
                  .formatted(from, message.index(), last))
          : null;
    }
    if (message.kind().equals("AppendEntries")) {
      appends.put(new Append(from, to, message.number()), message.index());
    }
    if (!OF_LEADERS.contains(message.kind())) {
      return null;
    }
    NodeId other = leaders.putIfAbsent(message.term(), from);
    return other != null && !other.equals(from)
        ? new Violation(
            "I1 one leader a term",
            "%s and %s both lead term %d".formatted(other, from, message.term()))
        : null;
  }
}
