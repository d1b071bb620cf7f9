package io.pekkoraft.role.apply;

import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.machine.ChangedBuild;
import io.pekkoraft.machine.ResultHistory;
import io.pekkoraft.machine.VerdictInStore;
import io.pekkoraft.message.Feature;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.persistence.RecoveredLog;
import io.pekkoraft.persistence.snapshot.StoredVerdict;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.context.NodePorts;
import io.pekkoraft.role.request.Forwards;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Compares a follower's running hash with the {@link ResultSamples} of its leader, and keeps the
 * verdict of {@link OwnResults} on disk, in a file and as a {@link VerdictInStore}.
 */
public final class ResultCheck {
  /**
   * A contradicted member does not stand for election until the leader has been silent for this
   * many election timeouts.
   */
  private static final int YIELD_ELECTION_TIMEOUTS = 4;

  /** Hashes from before the snapshot are kept for lagging members, but not more than this. */
  private static final int MAX_KEPT_FOR_OTHERS = 1 << 20;

  /** The relation of this member's running hash to that of the present leader. */
  private enum Relation {
    COMPARABLE,
    OTHER_ORIGIN,
    OTHER_REVISION,
    OLDER_RELEASE
  }

  /**
   * The fields of a heartbeat's reply.
   *
   * @param index the first known difference, or the index before which samples are wanted, or 0
   */
  public record Report(int hash, long index) {}

  private record Told(NodeId leader, ResultSamples samples) {}

  private final NodeContext node;
  private final NodePorts ports;
  private final Applying applying;
  private final OwnResults own;
  private final ResultHistory history;
  private final Forwards forwards;

  /** Samples that wait until this member has applied their newest entry. */
  private @Nullable Told ahead;

  private long term;
  private Relation relation = Relation.OLDER_RELEASE;
  private boolean hasCompared;

  /** The verdict that was last passed to the disk. */
  private @Nullable StoredVerdict stored;

  /**
   * The index of a received snapshot that has replaced the state of this contradicted member, until
   * that is durable. Otherwise 0.
   */
  private long replacedAt;

  /** Whether the state machine has reported a state in this run, so that its store is open. */
  private boolean hasState;

  public ResultCheck(NodeContext node, NodePorts ports, Applying applying, Forwards forwards) {
    this.node = node;
    this.ports = ports;
    this.applying = applying;
    this.own = applying.results();
    this.history = own.history();
    this.forwards = forwards;
  }

  /**
   * Takes over the stored verdict, unless it concerns a state that the member no longer has. That
   * is so with a new log, or if the process ended just after it had received a snapshot.
   */
  public void recovered(RecoveredLog log) {
    StoredVerdict verdict = ports.storedVerdict();
    stored = verdict;
    if (log.fresh() || (verdict != null && hasReceivedStateAfter(verdict, log))) {
      history.forget();
    } else if (verdict != null) {
      resume(verdict);
    }
    followVerdict();
  }

  private void resume(StoredVerdict verdict) {
    own.setVerdict(verdict);
    tellStore();
    verdict.majority().stream()
        .findFirst()
        .ifPresent(other -> node.observer().resultsDiffer(verdict.index(), other));
  }

  /** Takes over the verdict in a store that has outlived the data directory. */
  private void resumeVerdictOfStore() {
    StoredVerdict verdict = history.verdictInStore().committed();
    if (verdict != null && !own.isContradicted()) {
      resume(verdict);
      node.observer()
          .alarm(
              "the state machine's store has a result that other members have contradicted. "
                  + ChangedBuild.RESULTS_DIFFER
                  + ". If the others are right, stop this member, move the store aside, and start"
                  + " the member with an empty store and an empty data directory");
    }
  }

  private void tellStore() {
    history.verdictInStore().setInForce(replacedAt > 0 ? null : own.verdict());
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
      own.setVerdict(null);
    }
    if (!Objects.equals(stored, own.verdict())) {
      stored = own.verdict();
      ports.storeVerdict(stored);
      if (hasState) {
        tellStore();
      }
      followVerdict();
    }
  }

  /** The past of a contradicted member may be wrong, so corrected code is allowed to replace it. */
  private void followVerdict() {
    forwards.distrustOwnResults(own.isContradicted());
    history.holdToPast(
        !own.isContradicted() && !node.isWitness() && node.understands(Feature.RUNNING_RESULTS));
  }

  public void applied(NodeCommand.Applied applied) {
    long inLog = node.state().log().firstIndex() - 1;
    history.keepFrom(
        Math.min(
            node.state().snapshotIndex(), Math.max(inLog, applied.index() - MAX_KEPT_FOR_OTHERS)));
    if (node.isWitness()) { // a witness has no results
      return;
    }
    if (!hasState) {
      hasState = true;
      resumeVerdictOfStore();
    }
    if (applying.confirmsReceivedState(applied)) {
      hasCompared = false;
      replacedAt = own.isContradicted() ? applied.index() : 0;
    }
    tellStore();
    compareAhead();
  }

  /** Compares the samples in a heartbeat now, or once this member has applied their entries. */
  public void compare(Header header, Heartbeat heartbeat) {
    if (node.isWitness() || !Feature.RUNNING_RESULTS.isIn(ports.features() & header.features())) {
      relation = Relation.OLDER_RELEASE;
      return;
    }
    if (heartbeat.term() != term) {
      term = heartbeat.term();
      relation = Relation.COMPARABLE;
      await(null);
    }
    ResultSamples samples = ResultSamples.read(heartbeat.results());
    if (samples == null) {
      return;
    }
    if (samples.revision() != history.revision()) {
      relation = Relation.OTHER_REVISION;
    } else if (samples.origin() != history.origin() && !adopt(samples)) {
      relation = Relation.OTHER_ORIGIN;
    } else {
      relation = Relation.COMPARABLE;
      if (ahead == null || samples.newest() <= history.newest()) {
        await(new Told(header.from(), samples));
      }
      compareAhead();
    }
  }

  /**
   * Adopts the leader's origin at the oldest entry that both know, so that all later ones are
   * compared. A contradicted member must do so before the disputed entry.
   */
  private boolean adopt(ResultSamples samples) {
    long before = own.isContradicted() ? own.differsAt() : Long.MAX_VALUE;
    return samples.asked() > 0
        && samples.asked() <= wantedIndex()
        && samples.hashes().headMap(before).entrySet().stream()
            .anyMatch(one -> history.adopt(samples.origin(), one.getKey(), one.getValue()));
  }

  private long wantedIndex() {
    return own.isContradicted() ? own.differsAt() : history.knownFrom(0) + 1;
  }

  private void await(@Nullable Told told) {
    ahead = told;
    own.firstComparisonAt(told == null || hasCompared ? Long.MAX_VALUE : told.samples().newest());
  }

  private void compareAhead() {
    Told told = ahead;
    if (told == null || told.samples().newest() > history.newest()) {
      return;
    }
    await(null);
    boolean wasContradicted = own.isContradicted();
    synchronized (history) { // the origin and the hashes must belong together
      if (replacedAt == 0 && told.samples().origin() == history.origin()) {
        told.samples().hashes().forEach((index, theirs) -> compare(told, index, theirs));
      }
    }
    if (own.isContradicted() && !wasContradicted) {
      node.observer().resultsDiffer(own.differsAt(), told.leader());
    }
  }

  private void compare(Told told, long index, int theirs) {
    int hash = history.hashAt(index);
    if (hash == ResultHistory.UNKNOWN) {
      return;
    }
    hasCompared = true;
    if (hash != theirs) {
      own.contradict(index, List.of(told.leader()));
    } else if (index == told.samples().newest()) {
      own.confirm(index);
    }
  }

  /** Returns what the reply to a heartbeat says about the results up to the applied index. */
  public Report report(long appliedIndex) {
    int hash = relation == Relation.COMPARABLE ? history.hashAt(appliedIndex) : ResultSamples.NONE;
    if (!own.isContradicted()) {
      return new Report(hash, relation == Relation.OTHER_ORIGIN ? wantedIndex() : 0);
    }
    boolean looksLikeQuestion = hash == ResultSamples.NONE && relation != Relation.OLDER_RELEASE;
    return new Report(
        looksLikeQuestion ? ResultSamples.NONE_BUT_CONTRADICTED : hash, own.differsAt());
  }

  /**
   * Returns whether this member holds back from an election because it is contradicted. It holds
   * back only for a limited time, because it may be the only one that has the whole log.
   */
  public boolean yieldsElection() {
    long silentNanos = node.monotonicNanos() - node.contact().atNanos();
    return own.isContradicted()
        && silentNanos < YIELD_ELECTION_TIMEOUTS * node.settings().electionTimeoutNanos();
  }
}
