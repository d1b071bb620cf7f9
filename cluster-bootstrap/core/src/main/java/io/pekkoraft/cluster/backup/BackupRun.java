package io.pekkoraft.cluster.backup;

import io.pekkoraft.callback.Completions;
import io.pekkoraft.cluster.backup.BackupSurvey.Holder;
import io.pekkoraft.cluster.remote.RemoteAdmin;
import io.pekkoraft.cluster.remote.RemoteAnswer;
import io.pekkoraft.cluster.remote.RemoteQuestion;
import io.pekkoraft.cluster.remote.RemoteQuestion.Backup.Step;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.persistence.snapshot.BackupHeader;
import io.pekkoraft.persistence.snapshot.IncomingBackup;
import io.pekkoraft.time.TimeAndChance;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.Done;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Sends the requests that a {@link BackupDriver} makes for one backup set to the {@link
 * BackupSource}s.
 */
final class BackupRun {
  private static final Duration TIMEOUT = BackupSource.ANSWERS_WITHIN.plusSeconds(1);
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);
  private static final int READ_ATTEMPTS = 3;

  /** A backup that a member has begun. */
  record Begun(Holder source, int attempt, long index) {}

  private final RemoteAdmin admin;
  private final Executor mayBlock;
  private final long id;
  private final AtomicInteger attempts = new AtomicInteger();
  private final Set<String> sources = new ConcurrentSkipListSet<>();
  private final Cancellable keepAlive;

  BackupRun(ActorSystem<?> system, Executor mayBlock) {
    this.admin = RemoteAdmin.of(system);
    this.mayBlock = mayBlock;
    this.id = TimeAndChance.of(system).newBootId();
    Duration every = BackupSource.PATIENCE.dividedBy(6);
    this.keepAlive =
        system
            .scheduler()
            .scheduleWithFixedDelay(
                every, every, () -> tellSources(Step.KEEP), system.executionContext());
  }

  int nextAttempt() {
    return attempts.incrementAndGet();
  }

  /**
   * Asks a member to perform a {@link Step} that needs neither a log index nor a file offset as its
   * argument. Returns the log index from the reply.
   */
  CompletionStage<Long> ask(Step step, Holder member, int attempt) {
    return ask(step, member, attempt, 0, 0, TIMEOUT).thenApply(RemoteAnswer.Backup::index);
  }

  private CompletionStage<RemoteAnswer.Backup> ask(
      Step step, Holder member, int attempt, long position, int length, Duration timeout) {
    var question = new RemoteQuestion.Backup(step, id, attempt, member.group(), position, length);
    return admin
        .ask(member.process(), question, timeout)
        .thenCompose(answer -> {
          if (answer instanceof RemoteAnswer.Backup done && done.failure().isEmpty()) {
            return CompletableFuture.completedFuture(done);
          }
          String why =
              answer instanceof RemoteAnswer.Backup done ? done.failure() : "it is still starting";
          return Steps.failed("%s at %s: %s".formatted(member.group(), member.node(), why));
        });
  }

  /**
   * Whether the application has deleted a group since the group was last backed up. Deletions
   * before that backup are ignored, because such a deletion may only have taken the group off one
   * process.
   *
   * @param source the node that supplied the last backup. A deletion on that node counts no matter
   *     when it happened
   * @param age the time since the last set began
   */
  CompletionStage<Boolean> wasDeleted(
      String group, Map<NodeId, String> processes, NodeId source, Duration age) {
    long seconds = age.toSeconds() + 1; // the times of sets are rounded down
    AtomicBoolean isDeleted = new AtomicBoolean();
    return Steps.forAll(
            processes.entrySet(),
            process ->
                admin
                    .ask(
                        process.getValue(),
                        new RemoteQuestion.Backup(
                            Step.DELETED,
                            id,
                            0,
                            group,
                            process.getKey().equals(source) ? 0 : seconds,
                            0),
                        TIMEOUT)
                    .thenAccept(answer -> {
                      if (answer instanceof RemoteAnswer.Backup said && said.index() != 0) {
                        isDeleted.set(true);
                      }
                    }))
        .handle((done, silent) -> isDeleted.get());
  }

  /** Begins a backup. The index of the result is 0 if the member has not begun its snapshot yet. */
  CompletionStage<Begun> begin(Holder source, int attempt, long leastIndex) {
    sources.add(source.process());
    return ask(Step.BEGIN, source, attempt, leastIndex, 0, TIMEOUT)
        .thenApply(answer -> new Begun(source, attempt, answer.index()));
  }

  /** Completes when the member has written the backup's snapshot. */
  CompletionStage<Done> whenWritten(Begun backup) {
    return Steps.repeat(
        mayBlock, () -> read(backup, 0, 0, 1).thenApply(answer -> answer.index() == 0));
  }

  private CompletionStage<RemoteAnswer.Backup> read(
      Begun backup, long offset, int length, int attempts) {
    return ask(Step.READ, backup.source(), backup.attempt(), offset, length, READ_TIMEOUT)
        .exceptionallyCompose(failure ->
            attempts > 1 && Completions.cause(failure) instanceof TimeoutException
                ? read(backup, offset, length, attempts - 1)
                : CompletableFuture.failedFuture(failure));
  }

  /**
   * Fetches a backup into a file. A failure leaves no file behind.
   *
   * @param earlier previous backups whose files {@link IncomingBackup} can link to instead of
   *     fetching them
   */
  CompletionStage<BackupHeader> fetch(
      Begun backup, Path file, List<Path> earlier, BackupProgress progress) {
    return Steps.blocking(mayBlock, () -> new IncomingBackup(file, earlier))
        .thenCompose(incoming ->
            Steps.repeat(mayBlock, () -> fetchPart(backup, incoming, progress))
                .handle((done, failure) ->
                    Steps.blocking(
                        mayBlock,
                        () -> {
                          var unused = ask(Step.CLOSE, backup.source(), backup.attempt());
                          incoming.close();
                          if (failure != null) {
                            throw new IOException(Steps.text(failure), failure);
                          }
                          return incoming.header();
                        }))
                .thenCompose(closed -> closed));
  }

  private CompletionStage<Boolean> fetchPart(
      Begun backup, IncomingBackup incoming, BackupProgress progress) {
    IncomingBackup.Wanted next = incoming.next();
    if (next == null) {
      return CompletableFuture.completedFuture(false);
    }
    return read(backup, next.offset(), next.length(), READ_ATTEMPTS)
        .thenCompose(answer ->
            Steps.blocking(
                mayBlock,
                () -> {
                  if (answer.index() != 0) {
                    byte[] part = answer.bytes().array();
                    incoming.add(part);
                    progress.fetched(part.length, incoming.position(), incoming.header().length());
                  }
                  return true;
                }));
  }

  /** Reports a complete set to each process's {@link FetchedBackups}. The stage never fails. */
  CompletionStage<Done> announce(Instant time, Collection<String> processes) {
    return tell(processes, Step.FETCHED, time.getEpochSecond());
  }

  /** Tells the sources to close the backups of this run. The stage never fails. */
  CompletionStage<Done> end() {
    keepAlive.cancel();
    return tellSources(Step.END);
  }

  private CompletionStage<Done> tellSources(Step step) {
    return tell(sources, step, 0);
  }

  private CompletionStage<Done> tell(Collection<String> processes, Step step, long position) {
    var question = new RemoteQuestion.Backup(step, id, 0, "", position, 0);
    return Steps.forAll(
            processes, process -> admin.ask(process, question, BackupSource.LONGEST_HOLD))
        .exceptionally(silent -> Done.done());
  }
}
