package io.pekkoraft.role.apply;

import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.machine.ChangedBuild;
import io.pekkoraft.machine.ResultHashes;
import io.pekkoraft.machine.VerdictInStore;
import io.pekkoraft.message.Feature;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.Outvoted;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.persistence.RecoveredLog;
import io.pekkoraft.persistence.snapshot.StoredVerdict;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.context.NodePorts;
import io.pekkoraft.role.identity.PeerCheck;
import io.pekkoraft.role.request.Forwards;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Detects commands whose results on this member differ from those on the leader. The member is
 * <em>outvoted</em> if the leader then reports that a majority agrees on a result that differs from
 * this member's. This class keeps that verdict on disk, in a file and as a {@link VerdictInStore},
 * and {@link ResultHashes} says when it ends.
 */
public final class ResultCheck {
  /**
   * An outvoted member does not stand for election until the leader has been silent for this many
   * election timeouts.
   */
  private static final int YIELD_ELECTION_TIMEOUTS = 4;

  private final NodeContext node;
  private final NodePorts ports;
  private final Applying applying;
  private final ResultHashes hashes;

  private final long ownFeatures;
  private final Forwards forwards;

  /**
   * The latest result hashes from the leader. They are kept until this member has applied all the
   * entries that they cover.
   */
  private @Nullable LeaderResults ahead;

  private long comparedTerm;

  /** The verdict that was last passed to the disk. */
  private @Nullable StoredVerdict stored;

  /**
   * The index of a received snapshot that has replaced the state of this outvoted member, until
   * that is durable. Otherwise 0.
   */
  private long replacedAt;

  /** Whether the state machine has reported a state in this run, so that its store is open. */
  private boolean hasState;

  private record LeaderResults(NodeId leader, Heartbeat heartbeat) {}

  public ResultCheck(NodeContext node, NodePorts ports, Applying applying, Forwards forwards) {
    this.node = node;
    this.ports = ports;
    this.applying = applying;
    this.hashes = applying.results();
    this.ownFeatures = ports.features();
    this.forwards = forwards;
  }

  /** Returns the hashes of this member's recent results. */
  public ResultHashes hashes() {
    return hashes;
  }

  /**
   * Takes over the stored verdict, unless it concerns a state that the member no longer has. That
   * is so with a new log, or if the process ended just after it had received a snapshot.
   */
  public void recovered(RecoveredLog log) {
    StoredVerdict verdict = ports.storedVerdict();
    stored = verdict;
    if (verdict != null && !log.fresh() && !hasReceivedStateAfter(verdict, log)) {
      resume(verdict);
    }
  }

  private void resume(StoredVerdict verdict) {
    hashes.resume(verdict);
    tellStore();
    forwards.distrustOwnResults(true);
    hashes.outvotedBy().stream()
        .findFirst()
        .ifPresent(other -> node.observer().resultsDiffer(verdict.index(), other));
  }

  /** Takes over the verdict in a store that has outlived the data directory. */
  private void resumeVerdictOfStore() {
    StoredVerdict verdict = ports.verdictInStore().committed();
    if (verdict != null && !hashes.isOutvoted()) {
      resume(verdict);
      node.observer()
          .alarm(
              "the state machine's store has a result that a majority has contradicted. "
                  + ChangedBuild.RESULTS_DIFFER
                  + ". If the majority is right, stop this member, move the store aside, and start"
                  + " the member with an empty store and an empty data directory");
    }
  }

  private void tellStore() {
    ports.verdictInStore().setInForce(replacedAt > 0 ? null : hashes.verdict());
  }

  /** A snapshot that includes a result which this member has computed must have come later. */
  private static boolean hasReceivedStateAfter(StoredVerdict verdict, RecoveredLog log) {
    return verdict.own() != null
        && log.batches().stream()
            .map(LogBatch::snapshot)
            .anyMatch(received -> received != null && received.index() >= verdict.index());
  }

  /** Brings the verdict on disk up to date. Called after each message. */
  public void check() {
    if (replacedAt > 0 && node.durableIndex() >= replacedAt) {
      replacedAt = 0;
      hashes.liftVerdict();
    }
    if (!Objects.equals(stored, hashes.verdict())) {
      stored = hashes.verdict();
      ports.storeVerdict(stored);
      if (hasState) {
        tellStore();
      }
      forwards.distrustOwnResults(hashes.differs());
    }
  }

  public void applied(NodeCommand.Applied applied) {
    if (node.isWitness()) { // a witness has no results
      return;
    }
    if (!hasState) {
      hasState = true;
      resumeVerdictOfStore();
    }
    long before = hashes.newest();
    hashes.applied(applied, node.state().log().firstIndex());
    if (hashes.isOutvoted() && applying.confirmsReceivedState(applied)) {
      replacedAt = applied.index();
    }
    tellStore();
    if (ahead != null && !hashes.isOutvoted()) {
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
    if (heartbeat.results().isEmpty()) {
      return;
    }
    boolean areSingles = Feature.SINGLE_RESULTS.isIn(ownFeatures & header.features());
    if (areSingles && !PeerCheck.namesBootId(header)) {
      return; // the leader may not know which format this process expects
    }
    if (hashes.differsAt(leader) != 0) {
      if (areSingles) {
        hashes.majorityHas(heartbeat.resultsThrough(), heartbeat.results());
      }
    } else if (areSingles) {
      compareSingles(new LeaderResults(leader, heartbeat), 0);
    } else {
      found(hashes.compare(leader, heartbeat.resultsThrough(), heartbeat.results()), leader);
    }
  }

  /**
   * Accepts the leader's report of whether this member is outvoted. A report that this member is
   * outvoted is ignored if its state has been restored from a snapshot after the difference was
   * found.
   */
  public void onVerdict(NodeId leader, Outvoted verdict) {
    if (verdict.isWithdrawal()) {
      hashes.liftVerdict();
    } else if (!verdict.majority().isEmpty()
        && hashes.differs()
        && verdict.index() == hashes.differsAt(leader)) {
      hashes.outvote(verdict.index(), verdict.majority(), true);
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
