package io.pekkoraft.testkit.safety;

import io.pekkoraft.log.HardState;
import io.pekkoraft.log.NodeId;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Checks terms, votes and leaders (invariants I1 and I9 to I12). */
public final class ElectionSafety<M> {
  private final Violations<M> violations;
  private final Map<Long, NodeId> leaders = new HashMap<>();
  private final Map<M, Long> terms = new HashMap<>();

  /** For each member, its vote in each term. */
  private final Map<M, Map<Long, NodeId>> votes = new HashMap<>();

  public ElectionSafety(Violations<M> violations) {
    this.violations = violations;
  }

  /** Checks that a term has only one leader. Call this once per election. */
  public void elected(M member, NodeId id, long term) {
    NodeId earlier = leaders.putIfAbsent(term, id);
    if (earlier != null) {
      violations.report(
          member, "I1 one leader a term", "leads term " + term + ", which " + earlier + " has led");
    }
  }

  /** Checks that a member's term does not decrease. */
  public void inTerm(M member, long term) {
    Long before = terms.put(member, term);
    if (before != null && term < before) {
      violations.report(
          member, "I9 the term never falls", "was in term " + before + ", and is in term " + term);
    }
  }

  /**
   * Checks that a member does not change or withdraw its vote within a term.
   *
   * @param vote null if the member has not voted in this term
   */
  public void voted(M member, long term, @Nullable NodeId vote) {
    Map<Long, NodeId> own = votes.computeIfAbsent(member, absent -> new HashMap<>());
    NodeId earlier = vote == null ? own.get(term) : own.putIfAbsent(term, vote);
    if (earlier != null && !earlier.equals(vote)) {
      String now = vote == null ? "nobody" : vote.toString();
      violations.report(
          member,
          "I10 one vote a term",
          "voted for " + earlier + " and for " + now + " in term " + term);
    }
  }

  /** Checks the term and vote that a member has stored. */
  public void stored(M member, HardState durable) {
    inTerm(member, durable.term());
    voted(member, durable.term(), durable.votedFor());
  }

  /** Forgets a member's terms and votes, because its disk was replaced. */
  public void diskReplaced(M member) {
    terms.remove(member);
    votes.remove(member);
  }

  /**
   * Checks that a vote is durable when the reply that grants it is sent.
   *
   * @param durable the voter's durable term and vote
   */
  public void granted(M voter, long term, NodeId candidate, HardState durable) {
    requireDurable(voter, term, candidate, durable, "I11 a vote that is granted is durable");
  }

  /** Checks that a new leader's own vote is durable. */
  public void countedOwnVote(M leader, long term, NodeId id, HardState durable) {
    requireDurable(leader, term, id, durable, "I12 a leader's own vote is durable");
  }

  private void requireDurable(
      M voter, long term, NodeId candidate, HardState durable, String invariant) {
    if (durable.term() != term || !candidate.equals(durable.votedFor())) {
      violations.report(
          voter,
          invariant,
          "votes for " + candidate + " in term " + term + ", and its disk has " + durable);
    }
  }
}
