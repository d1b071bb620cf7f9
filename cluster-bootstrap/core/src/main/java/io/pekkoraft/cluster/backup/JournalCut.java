package io.pekkoraft.cluster.backup;

import io.pekkoraft.cluster.backup.BackupRun.Begun;
import io.pekkoraft.cluster.backup.BackupSurvey.Holder;
import io.pekkoraft.cluster.remote.RemoteQuestion.Backup.Step;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.UnaryOperator;
import org.apache.pekko.Done;

/**
 * Begins a backup of each partition, so that together they form a consistent cut: if the backups
 * contain a write W, they also contain all writes that were confirmed before W was proposed.
 *
 * <p>The cut takes two rounds. In the first, each partition begins a backup of committed entries.
 * In the second, each partition reports the index of a linearizable read. The cut is valid only if,
 * for each partition, this index equals the last index in the backup. In that case, all backups
 * held exactly the committed entries at the moment between the rounds.
 *
 * <p>Under load this check would always fail, so the leaders pause ("hold") their writes during
 * both rounds. Consistency does not depend on the holds, on clocks, or on any process staying
 * alive.
 */
final class JournalCut {
  private final BackupRun run;
  private final List<Holder> leaders;
  private final UnaryOperator<Holder> sources;
  private final int attempt;
  private final Map<String, Long> least = new ConcurrentSkipListMap<>();
  private final Map<String, Begun> begun = new ConcurrentSkipListMap<>();

  /**
   * @param sources given a partition's leader, chooses the member from which to fetch the backup
   */
  JournalCut(BackupRun run, List<Holder> leaders, UnaryOperator<Holder> sources) {
    this.run = run;
    this.leaders = leaders;
    this.sources = sources;
    this.attempt = run.nextAttempt();
  }

  /** Makes one attempt at a cut. Returns the backups that were begun, keyed by partition name. */
  CompletionStage<Map<String, Begun>> make() {
    return Steps.forAll(leaders, this::hold)
        .thenCompose(held -> Steps.forAll(leaders, this::begin))
        .thenCompose(allBegun -> Steps.forAll(leaders, this::confirm))
        .thenApply(confirmed -> begun)
        .exceptionallyCompose(
            failure -> giveUp().thenCompose(done -> CompletableFuture.failedFuture(failure)));
  }

  /** A single partition is always consistent, so its writes need not be paused. */
  private boolean areSeveral() {
    return leaders.size() > 1;
  }

  private CompletionStage<?> hold(Holder leader) {
    return run.ask(areSeveral() ? Step.HOLD : Step.CONFIRM, leader, attempt)
        .thenAccept(index -> least.put(leader.group(), index));
  }

  private CompletionStage<?> begin(Holder leader) {
    return run.begin(
            sources.apply(leader), attempt, Objects.requireNonNull(least.get(leader.group())))
        .thenAccept(backup -> begun.put(leader.group(), backup));
  }

  private CompletionStage<Done> confirm(Holder leader) {
    long backedUp = Objects.requireNonNull(begun.get(leader.group())).index();
    return run.ask(Step.CONFIRM, leader, attempt)
        .thenCompose(current ->
            current == backedUp || !areSeveral()
                ? CompletableFuture.completedFuture(Done.done())
                : Steps.failed(
                    leader.group()
                        + " went on writing before all partitions had begun their backups"));
  }

  /**
   * Resumes the writes after a failed attempt. Each backup that the attempt has begun makes a
   * member write a snapshot, and a member writes only one snapshot at a time. So this method also
   * waits for those snapshots, which would otherwise block the next attempt.
   */
  private CompletionStage<Done> giveUp() {
    leaders.forEach(leader -> run.ask(Step.RELEASE, leader, attempt));
    return Steps.forAll(begun.values(), run::whenWritten).exceptionally(failure -> Done.done());
  }
}
