package io.pekkoraft.host;

import io.pekkoraft.api.Explanation;
import io.pekkoraft.api.Explanation.Queue;
import io.pekkoraft.api.GroupEvent;
import io.pekkoraft.api.Leadership;
import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.api.TransferOutcome;
import io.pekkoraft.api.WaitingEffects;
import io.pekkoraft.callback.Completions;
import io.pekkoraft.client.ClientScheduler;
import io.pekkoraft.client.GroupClient;
import io.pekkoraft.client.Readiness;
import io.pekkoraft.client.RequestChannel;
import io.pekkoraft.client.RequestQueue;
import io.pekkoraft.client.ResultType;
import io.pekkoraft.client.RetriedRequest;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.layout.SkippedEntry;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.machine.EffectWatch;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.NodeCommand.HoldWrites;
import io.pekkoraft.message.ReadRequest;
import io.pekkoraft.message.Refusals;
import io.pekkoraft.observe.DecisionHistory;
import io.pekkoraft.observe.FlightRecorder;
import io.pekkoraft.observe.StatusTexts;
import io.pekkoraft.persistence.snapshot.BackupFile;
import io.pekkoraft.time.Deadlines;
import io.pekkoraft.time.TimeAndChance;
import io.pekkoraft.transport.AddressBook;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/** The handle of a member that runs in this process. */
final class LocalRaftGroup extends GroupClient implements HostedMember {
  private static final String STOPPED = Refusals.MEMBER_HAS_STOPPED.reason();
  private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(1);

  /** The number of pending requests that {@link #why} describes. */
  private static final int REQUESTS_SHOWN = 5;

  /** Caps the timeouts of leadership transfers and snapshots, to avoid overflow. */
  private static final Duration MAX_TIMEOUT = Duration.ofHours(1);

  /**
   * A requested snapshot is throttled for the first quarter of its timeout, so that it does not
   * slow down client requests. This constant is the divisor of the timeout.
   */
  private static final int THROTTLED_SHARE = 4;

  private enum Purpose {
    SNAPSHOT,
    BACKUP,
    RELEASE
  }

  private final ActorSystem<?> system;
  private final TimeAndChance time;
  private final Completions completions;
  private final RequestQueue requestQueue;
  private final ActorRef<NodeCommand> node;
  private final DecisionHistory history;
  private final FlightRecorder recorder;
  private final LastStatus last;
  private final AtomicReference<@Nullable Leadership> leadership;
  private final Listeners listeners;
  private final OrderedStop stop;
  private final AddressBook book;
  private final EffectWatch effects;
  private final Backups backups;

  /**
   * @param last the fallback status for when the member's actor does not answer
   * @param leadership the current leadership, set by the member's actor
   */
  LocalRaftGroup(
      ActorSystem<?> system,
      RequestQueue requestQueue,
      ActorRef<NodeCommand> node,
      DecisionHistory history,
      FlightRecorder recorder,
      LastStatus last,
      AtomicReference<@Nullable Leadership> leadership,
      Listeners listeners,
      OrderedStop stop,
      AddressBook book,
      EffectWatch effects,
      Backups backups) {
    super(ClientScheduler.of(system));
    this.effects = effects;
    this.book = book;
    this.backups = backups;
    this.system = system;
    this.time = TimeAndChance.of(system);
    this.completions = Completions.of(system);
    this.leadership = leadership;
    this.listeners = listeners;
    this.stop = stop;
    this.requestQueue = requestQueue;
    this.node = node;
    this.history = history;
    this.recorder = recorder;
    this.last = last;
  }

  @Override
  public RequestChannel channel() {
    return requestQueue;
  }

  @Override
  public CompletionStage<Outcome> proposeInTerm(long term, byte[] command, Duration timeout) {
    return completions.handOver(requestQueue.submit(command.clone(), timeout, term));
  }

  @Override
  public CompletionStage<Done> whenReady(Duration timeout) {
    return Readiness.await(scheduler(), timeout, () -> status().thenApply(RaftHealth::of));
  }

  @Override
  public boolean isSuccessor() {
    return listeners.leaderTerm() >= GroupIdentity.TERMS;
  }

  @Override
  public CompletionStage<Outcome> skip(long index, long chainHash, Duration timeout) {
    return completions.handOver(
        requestQueue.submitSkip(new SkippedEntry(index, chainHash), timeout));
  }

  @Override
  public WaitingEffects waitingEffects() {
    return effects.waiting();
  }

  @Override
  public CompletionStage<Outcome> giveUpEffect(String id, Duration timeout) {
    SessionRequest removal = effects.removal(Objects.requireNonNull(id, "id")).orElse(null);
    return removal == null
        ? CompletableFuture.completedFuture(Refusals.NO_SUCH_EFFECT)
        : submitOnce(removal, timeout);
  }

  @Override
  public CompletionStage<MembershipOutcome> changeMembers(
      Configuration expected, Configuration wanted, Duration timeout) {
    return completions.handOver(
        requestQueue.submitMembers(expected, book.completed(wanted), timeout));
  }

  @Override
  public @Nullable Leadership leadership() {
    return leadership.get();
  }

  @Override
  public CompletionStage<TransferOutcome> transferLeadership(
      @Nullable NodeId to, Duration timeout) {
    CompletableFuture<TransferOutcome> answer = new CompletableFuture<>();
    Duration atMost =
        timeout.compareTo(MAX_TIMEOUT) < 0 ? RequestQueue.bounded(timeout) : MAX_TIMEOUT;
    long deadline = time.monotonicNanos() + atMost.toNanos();
    node.tell(new NodeCommand.TransferLeadership(to, deadline, answer::complete));
    stop.ifEndedBefore(answer, () -> answer.complete(new TransferOutcome.Aborted(STOPPED)));
    return completions.handOver(
        Deadlines.complete(
            system,
            answer,
            atMost,
            () ->
                new TransferOutcome.Aborted(
                    "no new leader was heard within " + atMost.toMillis() + " ms")));
  }

  @Override
  public CompletionStage<Long> snapshot(Duration timeout) {
    return completions.handOver(
        take(Purpose.SNAPSHOT, 0, 0, null, ignored -> {}, timeout)
            .thenApply(SnapshotDescriptor::index));
  }

  @Override
  public CompletionStage<InputStream> backup(Duration timeout) {
    return completions.handOver(backups.open(readBarrier(timeout), within(timeout, ignored -> {})));
  }

  private CompletionStage<ReadOutcome> readBarrier(Duration timeout) {
    return RetriedRequest.idempotent(
        scheduler(), requestQueue, ResultType.READ, timeout, requestQueue::submitReadBarrier);
  }

  @Override
  public CompletionStage<InputStream> staleBackup(Duration timeout) {
    return completions.handOver(backups.openStale(within(timeout, ignored -> {})));
  }

  @Override
  public CompletionStage<Long> staleBackup(Path file, Duration timeout) {
    return completions.handOver(backups.save(staleBackup(timeout), file, BackupFile::save));
  }

  @Override
  public CompletionStage<Long> holdWrites(long id, Duration longest) {
    CompletableFuture<Long> answer = new CompletableFuture<>();
    LongConsumer held =
        lastIndex -> {
          if (lastIndex == 0) {
            answer.completeExceptionally(new IOException("this member does not lead"));
          } else {
            answer.complete(lastIndex);
          }
        };
    node.tell(new HoldWrites(id, true, held));
    var unused =
        Deadlines.complete(system, new CompletableFuture<>(), longest, Done::done)
            .thenRun(() -> releaseWrites(id));
    return completions.handOver(Deadlines.fail(system, answer, longest, "this member is busy"));
  }

  @Override
  public void releaseWrites(long id) {
    node.tell(new HoldWrites(id, false, ignored -> {}));
  }

  @Override
  public CompletionStage<Long> currentIndex(Duration timeout) {
    return completions.handOver(
        readBarrier(timeout)
            .thenCompose(read ->
                read instanceof ReadOutcome.Answered done
                    ? CompletableFuture.completedFuture(done.index())
                    : CompletableFuture.failedFuture(
                        new IOException(
                            "no majority answers: " + ((ReadOutcome.Refused) read).why()))));
  }

  @Override
  public CompletionStage<InputStream> backupThrough(
      long leastIndex, LongConsumer begun, Duration timeout) {
    Backups.Snapshots snapshots = within(timeout, begun);
    return completions.handOver(
        leastIndex == 0
            ? backups.openStale(snapshots)
            : backups.openThrough(leastIndex, snapshots));
  }

  /**
   * Returns the source of snapshots for one backup. All attempts share the timeout, which begins
   * now.
   */
  private Backups.Snapshots within(Duration timeout, LongConsumer begun) {
    long deadline = time.monotonicNanos() + RequestQueue.bounded(timeout).toNanos();
    return (leastIndex, unreadable) ->
        take(
            Purpose.BACKUP,
            leastIndex,
            0,
            unreadable,
            begun,
            Duration.ofNanos(Math.max(0, deadline - time.monotonicNanos())));
  }

  @Override
  public CompletionStage<Long> backup(Path file, Duration timeout) {
    return completions.handOver(backups.save(backup(timeout), file, BackupFile::save));
  }

  @Override
  public CompletionStage<Long> incrementalBackup(Path file, Duration timeout) {
    return completions.handOver(backups.save(backup(timeout), file, BackupFile::saveIncrementally));
  }

  @Override
  public CompletionStage<Done> removeSnapshotFiles(byte[] idleCommand, Duration timeout) {
    return new SnapshotFileRemoval(
            system,
            backups.files(),
            () -> requestQueue.submit(idleCommand, timeout),
            index -> take(Purpose.RELEASE, index, 0, null, ignored -> {}, timeout))
        .start(timeout);
  }

  @Override
  public CompletionStage<Done> dropLogThrough(long index, long laterIndex, Duration timeout) {
    return take(Purpose.RELEASE, laterIndex, index, null, ignored -> {}, timeout)
        .thenApply(taken -> Done.done());
  }

  private CompletionStage<SnapshotDescriptor> take(
      Purpose purpose,
      long leastIndex,
      long unwantedIndex,
      @Nullable SnapshotDescriptor unreadable,
      LongConsumer begun,
      Duration timeout) {
    CompletableFuture<SnapshotDescriptor> answer = new CompletableFuture<>();
    Duration atMost =
        timeout.compareTo(MAX_TIMEOUT) < 0 ? RequestQueue.bounded(timeout) : MAX_TIMEOUT;
    Consumer<String> refused =
        why -> answer.completeExceptionally(new IOException("no snapshot: " + why));
    node.tell(
        new NodeCommand.TakeSnapshot(
            purpose == Purpose.BACKUP,
            unreadable,
            atMost.toNanos() / THROTTLED_SHARE,
            leastIndex,
            purpose == Purpose.RELEASE,
            unwantedIndex,
            begun,
            answer::complete,
            refused));
    stop.ifEndedBefore(answer, () -> refused.accept(STOPPED));
    return Deadlines.fail(
        system,
        answer,
        timeout,
        "no snapshot within " + RequestQueue.bounded(timeout).toMillis() + " ms");
  }

  @Override
  public Runnable subscribe(Consumer<? super GroupEvent> listener) {
    return listeners.add(listener);
  }

  @Override
  public Runnable subscribe(ActorRef<? super GroupEvent> subscriber) {
    return EventStreams.subscribe(system, listeners, subscriber);
  }

  @Override
  public Source<GroupEvent, NotUsed> events() {
    return EventStreams.source(listeners);
  }

  @Override
  public CompletionStage<Done> stop(Duration timeout) {
    return stop.begin(this, node, timeout);
  }

  @Override
  public CompletionStage<Done> ended() {
    return stop.ended();
  }

  @Override
  public CompletionStage<Explanation> why() {
    List<ClientRequest> unanswered = requestQueue.unanswered();
    List<ClientRequest> oldest = unanswered.subList(0, Math.min(REQUESTS_SHOWN, unanswered.size()));
    CompletableFuture<Explanation> answer = new CompletableFuture<>();
    node.tell(
        new NodeCommand.Explain(
            oldest,
            explained -> {
              RaftStatus status = explained.status();
              last.update(status);
              List<String> requests = new ArrayList<>();
              for (int i = 0; i < oldest.size(); i++) {
                if (!oldest.get(i).isDone()) {
                  requests.add(describeWait(oldest.get(i), explained.awaited().get(i), status));
                }
              }
              answer.complete(explained(status, unanswered.size(), requests, explained.queues()));
            }));
    return orIfSilent(
        answer,
        () ->
            explained(
                last.silent(),
                unanswered.size(),
                oldest.stream().map(request -> describeWait(request, "this member", null)).toList(),
                List.of()));
  }

  @Override
  public String record() {
    return recorder.read().toText();
  }

  /**
   * @param awaited the event that the request waits for, as reported by {@link NodeCommand.Explain}
   */
  private String describeWait(ClientRequest request, String awaited, @Nullable RaftStatus status) {
    String what = awaited;
    if (awaited.isEmpty() && requestQueue.isWaiting(request)) {
      what = "this member, which is busy";
    } else if (awaited.isEmpty() && status != null) {
      what =
          "the state machine, which has applied %d of %d entries"
              .formatted(status.appliedIndex(), status.commitIndex());
    }
    return "a %s has waited %s for %s"
        .formatted(
            request instanceof ReadRequest ? "read" : "command",
            StatusTexts.duration(Duration.ofNanos(request.waitedNanos())),
            what);
  }

  private Explanation explained(
      RaftStatus status, int unanswered, List<String> oldest, List<Queue> ofNode) {
    List<String> requests = new ArrayList<>(oldest);
    if (unanswered > oldest.size()) {
      requests.add((unanswered - oldest.size()) + " more requests wait");
    }
    List<Queue> queues = new ArrayList<>(ofNode);
    queues.add(0, new Queue("requests", unanswered, requestQueue.limit()));
    return new Explanation(
        status, StatusTexts.members(status), requests, queues, history.votes(), history.changes());
  }

  @Override
  public CompletionStage<RaftStatus> status() {
    CompletableFuture<RaftStatus> answer = new CompletableFuture<>();
    Consumer<RaftStatus> replyTo =
        status -> {
          last.update(status);
          answer.complete(status);
        };
    node.tell(new NodeCommand.GetStatus(replyTo));
    return orIfSilent(answer, last::silent);
  }

  private <T> CompletionStage<T> orIfSilent(CompletableFuture<T> answer, Supplier<T> lastKnown) {
    stop.ifEndedBefore(answer, () -> answer.complete(lastKnown.get()));
    return completions.handOver(Deadlines.complete(system, answer, STATUS_TIMEOUT, lastKnown));
  }
}
