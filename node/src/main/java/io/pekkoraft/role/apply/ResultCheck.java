package io.pekkoraft.role.apply;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.machine.ResultHashes;
import io.pekkoraft.message.Feature;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.Outvoted;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.identity.PeerCheck;
import io.pekkoraft.role.request.Forwards;
import org.jspecify.annotations.Nullable;

/**
 * Detects commands whose results on this member differ from those on the leader. The member is
 * <em>outvoted</em> if the leader then reports that a majority agrees on a result that differs from
 * this member's.
 */
public final class ResultCheck {
  /**
   * An outvoted member does not stand for election until the leader has been silent for this many
   * election timeouts.
   */
  private static final int YIELD_ELECTION_TIMEOUTS = 4;

  private final NodeContext node;
  private final ResultHashes hashes = new ResultHashes();

  private final long ownFeatures;
  private final Forwards forwards;

  /**
   * The latest result hashes from the leader. They are kept until this member has applied all the
   * entries that they cover.
   */
  private @Nullable LeaderResults ahead;

  private long comparedTerm;

  private record LeaderResults(NodeId leader, Heartbeat heartbeat) {}

  public ResultCheck(NodeContext node, long ownFeatures, Forwards forwards) {
    this.node = node;
    this.ownFeatures = ownFeatures;
    this.forwards = forwards;
  }

  /** Returns the hashes of this member's recent results. */
  public ResultHashes hashes() {
    return hashes;
  }

  public void applied(NodeCommand.Applied applied) {
    if (node.isWitness()) { // a witness has no results
      return;
    }
    long before = hashes.newest();
    hashes.applied(applied);
    if (ahead != null) {
      compareSingles(ahead, before);
    }
    forwards.distrustOwnResults(hashes.differs());
  }

  /**
   * Compares the result hashes in a heartbeat with this member's own. Normally the members compare
   * only one cumulative hash of their recent results. If that hash differs, the leader sends the
   * hashes of recent entries, to locate the first difference. It also sends them after either
   * member has restored a snapshot, because the cumulative hashes cannot be compared then.
   */
  public void compare(Header header, Heartbeat heartbeat) {
    NodeId leader = header.from();
    if (heartbeat.term() != comparedTerm) {
      comparedTerm = heartbeat.term();
      hashes.termBegins();
    }
    if (heartbeat.results().isEmpty() || hashes.differsAt(leader) != 0) {
      return;
    }
    if (!Feature.SINGLE_RESULTS.isIn(ownFeatures & header.features())) {
      found(hashes.compare(leader, heartbeat.resultsThrough(), heartbeat.results()), leader);
    } else if (PeerCheck.namesBootId(
        header)) { // else the leader may not know which format this process expects
      compareSingles(new LeaderResults(leader, heartbeat), 0);
    }
  }

  /**
   * Accepts the leader's report of whether this member is outvoted. A report that this member is
   * outvoted is ignored if its state has been restored from a snapshot after the difference was
   * found.
   */
  public void onVerdict(NodeId leader, Outvoted verdict) {
    if (verdict.majority().isEmpty()) {
      hashes.liftVerdict();
    } else if (hashes.differs() && verdict.index() == hashes.differsAt(leader)) {
      hashes.outvote(verdict.index(), verdict.majority());
    }
  }

  /**
   * Returns whether this member holds back from an election because it is outvoted. It holds back
   * only for a limited time, because it may be the only one that has the whole log.
   */
  public boolean yieldsElection() {
    long silentNanos = node.monotonicNanos() - node.contact().atNanos();
    return hashes.isOutvoted()
        && silentNanos < YIELD_ELECTION_TIMEOUTS * node.settings().electionTimeoutNanos();
  }

  private void compareSingles(LeaderResults told, long after) {
    long through = told.heartbeat().resultsThrough();
    long differs = hashes.compareSingles(told.leader(), after, through, told.heartbeat().results());
    ahead = differs == 0 && through > hashes.newest() ? told : null;
    found(differs, told.leader());
  }

  private void found(long differs, NodeId leader) {
    if (differs > 0) {
      node.observer().resultsDiffer(differs, leader);
      forwards.distrustOwnResults(true);
    }
  }
}
