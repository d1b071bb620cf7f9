package io.pekkoraft.testkit.safety;

import io.pekkoraft.log.HardState;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.AppendReply;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The invariants that need nothing but elections, messages, and the term and vote on disk: I1, I3,
 * I9 to I12 and I14. Both simulators report these events here, each from where it can observe them.
 * The protocol simulator sees roles change and batches reach a disk. The full-stack simulator sees
 * messages leave, and reads the flushed bytes of a disk.
 *
 * @param <M> the simulator's own type for a member; instances are compared with {@code equals}
 */
public final class SafetyChecks<M> {
  /** What the checks need of a simulator. */
  public interface Run<M> {
    NodeId idOf(M member);

    /** The term and vote that the member would find if it lost its power now. */
    HardState durable(M member);

    /** Ends the run, by throwing or by remembering the violation. */
    void violated(M member, String invariant, String what);
  }

  /** What an {@link AppendReply} repeats of its request. */
  private record Append(long term, long sentNanos, long previousIndex) {}

  private record Offer(NodeId leader, long lastIndex) {}

  private final Run<M> run;
  private final Map<Long, NodeId> leaders = new HashMap<>();
  private final Map<M, HardState> stored = new HashMap<>();
  private final Map<LogPosition, Long> hashes = new HashMap<>();

  /** For each follower, the appends that it was given. */
  private final Map<M, Map<Append, Offer>> appends = new HashMap<>();

  public SafetyChecks(Run<M> run) {
    this.run = run;
  }

  // --- elections

  /** A member has won an election. Each election is to be reported once. */
  public void elected(M member, long term) {
    NodeId id = run.idOf(member);
    NodeId earlier = leaders.putIfAbsent(term, id);
    if (earlier != null) {
      run.violated(member, "I1 one leader a term", "term " + term + " was led by " + earlier);
    }
    requireDurableVote(member, term, id, "I12 a leader's own vote is durable");
  }

  /** A reply that grants a vote leaves a member. */
  public void granted(M voter, long term, NodeId candidate) {
    requireDurableVote(voter, term, candidate, "I11 a vote that is granted is durable");
  }

  private void requireDurableVote(M voter, long term, NodeId candidate, String invariant) {
    HardState durable = run.durable(voter);
    if (durable.term() != term || !candidate.equals(durable.votedFor())) {
      run.violated(
          voter,
          invariant,
          "it votes for " + candidate + " in term " + term + ", and on its disk is " + durable);
    }
  }

  // --- disks

  /** A member's disk has this term and vote now. */
  public void stored(M member, HardState after) {
    HardState before = stored.put(member, after);
    if (before == null) {
      return;
    }
    NodeId vote = before.votedFor();
    if (after.term() < before.term()) {
      run.violated(member, "I9 the term on disk never falls", before + " -> " + after);
    } else if (after.term() == before.term() && vote != null && !vote.equals(after.votedFor())) {
      run.violated(member, "I10 one vote a term on disk", before + " -> " + after);
    }
  }

  /** A member has another disk, which is not bound by what the previous one had. */
  public void diskReplaced(M member) {
    stored.remove(member);
  }

  // --- logs

  /**
   * An entry is seen in a member's log, on its disk or in one of its messages. Equal chain hashes
   * mean that all entries before it are equal too.
   *
   * @param where for the report
   */
  public void entrySeen(M member, LogPosition position, long chainHash, Supplier<String> where) {
    Long known = hashes.putIfAbsent(position, chainHash);
    if (known != null && known != chainHash) {
      run.violated(member, "I3 log matching", where.get() + " has another entry at " + position);
    }
  }

  /** A follower is sent, or receives, an append. */
  public void offered(M follower, NodeId leader, AppendEntries append) {
    Append key = new Append(append.term(), append.sentNanos(), append.slice().previous().index());
    appendsOf(follower)
        .merge(
            key,
            new Offer(leader, append.slice().lastIndex()),
            (one, other) -> one.lastIndex() >= other.lastIndex() ? one : other);
  }

  /**
   * Whether the append that a reply names was {@link #offered} to this follower, by this leader.
   */
  public boolean wasOffered(M follower, NodeId leader, AppendReply reply) {
    Offer offer = appendsOf(follower).get(requestOf(reply));
    return offer != null && offer.leader().equals(leader);
  }

  /** A successful reply leaves a follower. It passes if its request is not known. */
  public void acknowledged(M follower, AppendReply reply) {
    Offer offer = appendsOf(follower).get(requestOf(reply));
    if (offer != null && reply.index() > offer.lastIndex()) {
      run.violated(
          follower,
          "I14 an acknowledgement goes no further than its request",
          reply + " answers an append up to " + offer.lastIndex());
    }
  }

  /** A member's new process has received none of the appends that were offered so far. */
  public void forgetAppends(M follower) {
    appends.remove(follower);
  }

  private Map<Append, Offer> appendsOf(M follower) {
    return appends.computeIfAbsent(follower, absent -> new HashMap<>());
  }

  private static Append requestOf(AppendReply reply) {
    return new Append(reply.term(), reply.sentNanos(), reply.previousIndex());
  }
}
