package io.pekkoraft.testkit.fullstack.group;

import io.pekkoraft.api.Explanation;
import io.pekkoraft.api.GroupEvent;
import io.pekkoraft.api.Leadership;
import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.RaftSession;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.api.TransferOutcome;
import io.pekkoraft.api.WaitingEffects;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.testkit.fullstack.Machine;
import io.pekkoraft.testkit.fullstack.check.ClientHistory;
import io.pekkoraft.testkit.fullstack.check.ProtocolChecks;
import io.pekkoraft.testkit.fullstack.recording.WorldListener;
import io.pekkoraft.testkit.picture.Recording;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a member's handle, so that its calls run on the member's machine and its proposals and
 * outcomes are recorded in a history. If the member's process ends while a request is pending, the
 * request never completes, because a real client would have died with that process.
 */
final class ObservedGroup implements RaftGroup {
  private final RaftGroup inner;
  private final Machine machine;
  private final ClientHistory history;
  private final ProtocolChecks checks;

  ObservedGroup(RaftGroup inner, Machine machine, ClientHistory history, ProtocolChecks checks) {
    this.inner = inner;
    this.machine = machine;
    this.history = history;
    this.checks = checks;
  }

  private <T> CompletableFuture<T> ask(Supplier<CompletionStage<T>> question) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    machine.run(() ->
        question
            .get()
            .whenComplete((value, failure) -> {
              if (failure == null) {
                answer.complete(value);
              } else {
                answer.completeExceptionally(failure);
              }
            }));
    return answer;
  }

  private CompletionStage<Outcome> observed(
      byte[] command, Supplier<CompletionStage<Outcome>> proposal) {
    history.proposed(command);
    WorldListener listener = machine.world().listener();
    Recording.Operation operation = listener.asked(machine, command.length);
    return ask(proposal)
        .thenApply(outcome -> {
          listener.answered(machine, operation, outcome);
          history.answered(command, outcome);
          if (outcome instanceof Outcome.Committed committed) {
            checks.acknowledged(machine, committed.index());
          }
          return outcome;
        });
  }

  @Override
  public CompletionStage<Outcome> propose(byte[] command, Duration timeout) {
    return observed(command, () -> inner.propose(command, timeout));
  }

  @Override
  public CompletionStage<Outcome> proposeInTerm(long term, byte[] command, Duration timeout) {
    return observed(command, () -> inner.proposeInTerm(term, command, timeout));
  }

  @Override
  public CompletionStage<ReadOutcome> read(
      byte[] query, ReadConsistency consistency, Duration timeout) {
    return ask(() -> inner.read(query, consistency, timeout));
  }

  @Override
  public boolean isSuccessor() {
    return inner.isSuccessor();
  }

  @Override
  public long epoch() {
    return inner.epoch();
  }

  @Override
  public RaftClient inEpoch(long epoch) {
    return epoch == 0 || epoch == epoch() ? this : inner.inEpoch(epoch);
  }

  @Override
  public RaftSession session(Duration timeToLive) {
    RaftSession session = inner.session(timeToLive);
    return new RaftSession() {
      @Override
      public long id() {
        return session.id();
      }

      @Override
      public long epoch() {
        return session.epoch();
      }

      @Override
      public CompletionStage<Outcome> propose(byte[] command, Duration timeout) {
        return observed(command, () -> session.propose(command, timeout));
      }

      @Override
      public void close() {
        machine.run(session::close);
      }

      @Override
      public CompletionStage<Boolean> closeAsync() {
        return ask(session::closeAsync);
      }
    };
  }

  @Override
  public CompletionStage<Outcome> proposeOnce(
      String key, Duration remembered, byte[] command, Duration timeout) {
    return observed(command, () -> inner.proposeOnce(key, remembered, command, timeout));
  }

  @Override
  public WaitingEffects waitingEffects() {
    return inner.waitingEffects();
  }

  @Override
  public CompletionStage<Outcome> giveUpEffect(String id, Duration timeout) {
    return ask(() -> inner.giveUpEffect(id, timeout));
  }

  @Override
  public CompletionStage<Outcome> skip(long index, long chainHash, Duration timeout) {
    return ask(() -> inner.skip(index, chainHash, timeout));
  }

  @Override
  public CompletionStage<MembershipOutcome> changeMembers(
      Configuration expected, Configuration wanted, Duration timeout) {
    return ask(() -> inner.changeMembers(expected, wanted, timeout));
  }

  @Override
  public @Nullable Leadership leadership() {
    return inner.leadership();
  }

  @Override
  public CompletionStage<TransferOutcome> transferLeadership(
      @Nullable NodeId to, Duration timeout) {
    return ask(() -> inner.transferLeadership(to, timeout));
  }

  @Override
  public CompletionStage<Long> snapshot(Duration timeout) {
    return ask(() -> inner.snapshot(timeout));
  }

  @Override
  public CompletionStage<InputStream> backup(Duration timeout) {
    return ask(() -> inner.backup(timeout));
  }

  @Override
  public CompletionStage<Long> backup(Path file, Duration timeout) {
    return ask(() -> inner.backup(file, timeout));
  }

  @Override
  public CompletionStage<Long> incrementalBackup(Path file, Duration timeout) {
    return ask(() -> inner.incrementalBackup(file, timeout));
  }

  @Override
  public CompletionStage<InputStream> staleBackup(Duration timeout) {
    return ask(() -> inner.staleBackup(timeout));
  }

  @Override
  public CompletionStage<Long> staleBackup(Path file, Duration timeout) {
    return ask(() -> inner.staleBackup(file, timeout));
  }

  @Override
  public Runnable subscribe(Consumer<? super GroupEvent> listener) {
    return inner.subscribe(listener);
  }

  @Override
  public Runnable subscribe(ActorRef<? super GroupEvent> subscriber) {
    return inner.subscribe(subscriber);
  }

  @Override
  public Source<GroupEvent, NotUsed> events() {
    return inner.events();
  }

  @Override
  public CompletionStage<Done> stop(Duration timeout) {
    return ask(() -> inner.stop(timeout));
  }

  @Override
  public CompletionStage<Explanation> why() {
    return ask(inner::why);
  }

  @Override
  public String record() {
    return inner.record();
  }

  @Override
  public CompletionStage<RaftStatus> status() {
    return ask(inner::status);
  }

  @Override
  public CompletionStage<Done> whenReady(Duration timeout) {
    return ask(() -> inner.whenReady(timeout));
  }
}
