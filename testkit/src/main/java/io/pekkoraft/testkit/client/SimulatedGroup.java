package io.pekkoraft.testkit.client;

import io.pekkoraft.api.Explanation;
import io.pekkoraft.api.GroupEvent;
import io.pekkoraft.api.Leadership;
import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.api.RaftSession;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.RaftStatus.Role;
import io.pekkoraft.api.TransferOutcome;
import io.pekkoraft.api.WaitingEffects;
import io.pekkoraft.callback.ApplicationErrors;
import io.pekkoraft.client.GroupClient;
import io.pekkoraft.client.Readiness;
import io.pekkoraft.client.RequestChannel;
import io.pekkoraft.client.RequestQueue;
import io.pekkoraft.host.EventStreams;
import io.pekkoraft.host.Listeners;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.layout.SkippedEntry;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.machine.EffectWatch;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.Refusals;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.SimulatedProcess;
import io.pekkoraft.testkit.engine.SimulationListener;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.workload.CommandNumbers;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/**
 * The application's handle to a simulated member. Requests are processed while virtual time passes,
 * and their stages complete on the simulation thread.
 */
public final class SimulatedGroup extends GroupClient implements RaftGroup, SimulationListener {
  private final Simulator simulation;
  private final SimulatedMember node;
  private final Requests requests;
  private final SimulatedChannel channel;
  private volatile @Nullable Leadership leadership;
  private volatile @Nullable EffectWatch effects;
  private @Nullable CompletableFuture<Done> stopped;

  /**
   * The subscribers; null until the first subscription. Only the simulation thread uses this field.
   */
  private @Nullable Listeners listeners;

  public SimulatedGroup(Simulator simulation, SimulatedMember node, Requests requests) {
    super(new SimulatedClientScheduler(simulation, requests));
    this.simulation = simulation;
    this.node = node;
    this.requests = requests;
    this.channel = new SimulatedChannel(simulation, node, requests);
    settled(node);
    simulation.listen(this);
  }

  /** After every event, makes the member's leadership and effects visible to other threads. */
  @Override
  public void settled(SimulatedMember changed) {
    if (changed == node) {
      SimulatedProcess process = node.process();
      leadership = process == null ? null : process.leadership();
      effects = process == null ? null : process.effects();
      Listeners told = listeners;
      if (told != null && node.isRunning()) {
        told.membersChanged(node.state().configuration());
      }
    }
  }

  @Override
  public void leading(SimulatedMember who, @Nullable Leadership now) {
    if (who == node && listeners != null) {
      listeners.leading(now);
    }
  }

  @Override
  public void leaderKnown(SimulatedMember who, NodeId leader, long term) {
    if (who == node && listeners != null) {
      listeners.leaderKnown(leader, term);
    }
  }

  @Override
  public void roleChanged(SimulatedMember who, Role from, Role to, long term, String reason) {
    if (who == node && listeners != null) {
      listeners.roleChanged(from, to, term, reason);
    }
  }

  @Override
  public void processChanged(SimulatedMember who) {
    if (who == node && listeners != null && !node.isRunning()) {
      listeners.ended();
    }
  }

  /** Adds a listener, which is called on the simulation thread. */
  @Override
  public Runnable subscribe(Consumer<? super GroupEvent> listener) {
    CompletableFuture<Runnable> end = new CompletableFuture<>();
    requests.enter(end, () -> end.complete(listeners().add(listener)));
    return () -> {
      var unused = end.thenAccept(Runnable::run);
    };
  }

  /** Unlike in production, the subscription outlives the actor, and a crash of the member. */
  @Override
  public Runnable subscribe(ActorRef<? super GroupEvent> subscriber) {
    Consumer<GroupEvent> listener = subscriber::tell;
    return subscribe(listener);
  }

  /** The stream outlives a crash of the member, and completes after {@link #stop}. */
  @Override
  public Source<GroupEvent, NotUsed> events() {
    return Source.lazyCompletionStageSource(
            () -> {
              CompletableFuture<Source<GroupEvent, NotUsed>> events = new CompletableFuture<>();
              requests.enter(events, () -> events.complete(EventStreams.source(listeners())));
              return events;
            })
        .mapMaterializedValue(any -> NotUsed.getInstance());
  }

  private Listeners listeners() {
    Listeners present = listeners;
    if (present == null) {
      present = new Listeners(task -> simulation.schedule(0, task));
      listeners = present;
      if (node.isRunning()) {
        RaftStatus now = node.status();
        NodeId leader = now.leader();
        present.membersChanged(now.configuration());
        if (leader != null) {
          present.leaderKnown(leader, now.term());
        }
        present.leading(leadership);
      }
    }
    return present;
  }

  @Override
  protected RequestChannel channel() {
    return channel;
  }

  /** Returns this handle for its own epoch, which a simulated group never leaves. */
  @Override
  public RaftClient inEpoch(long epoch) {
    return epoch == 0 || epoch == epoch() ? this : super.inEpoch(epoch);
  }

  @Override
  public boolean isSuccessor() {
    return false;
  }

  @Override
  public CompletionStage<Outcome> proposeInTerm(long term, byte[] command, Duration timeout) {
    byte[] copy = Objects.requireNonNull(command, "command").clone();
    return channel.submitInTerm(term, copy, Objects.requireNonNull(timeout, "timeout"));
  }

  @Override
  public RaftSession session(Duration timeToLive) {
    return new VirtualSession(simulation, node, requests, super.session(timeToLive));
  }

  @Override
  public CompletionStage<Outcome> proposeOnce(
      String key, Duration remembered, byte[] command, Duration timeout) {
    SessionRequest request =
        SessionRequest.Keyed.of(
            key, remembered, CommandNumbers.numbered(CommandNumbers.NONE, command));
    byte[] copy = command.clone();
    CompletableFuture<Outcome> answer = new CompletableFuture<>();
    requests.enter(
        answer,
        () -> {
          Consumer<Outcome> answered = simulation.commands().sent(node, CommandNumbers.NONE, copy);
          var unused = submitOnce(request, timeout).thenAccept(answered.andThen(answer::complete));
        });
    return answer;
  }

  @Override
  public CompletionStage<Outcome> skip(long index, long chainHash, Duration timeout) {
    Objects.requireNonNull(timeout, "timeout");
    CompletableFuture<Outcome> answer = new CompletableFuture<>();
    requests.enter(
        answer,
        () ->
            simulation
                .operations()
                .skip(node, new SkippedEntry(index, chainHash), timeout)
                .then(answer::complete));
    return answer;
  }

  @Override
  public WaitingEffects waitingEffects() {
    EffectWatch watch = effects;
    return watch == null ? new WaitingEffects(0, List.of()) : watch.waiting();
  }

  @Override
  public CompletionStage<Outcome> giveUpEffect(String id, Duration timeout) {
    EffectWatch watch = effects;
    SessionRequest removal = watch == null ? null : watch.removal(id).orElse(null);
    if (!(removal instanceof SessionRequest.EffectDone done)) {
      return CompletableFuture.completedFuture(Refusals.NO_SUCH_EFFECT);
    }
    CompletableFuture<Outcome> answer = new CompletableFuture<>();
    requests.enter(
        answer,
        () -> {
          simulation.invariants().effectGivenUp(done);
          var unused = submitOnce(done, timeout).thenAccept(answer::complete);
        });
    return answer;
  }

  @Override
  public CompletionStage<Long> snapshot(Duration timeout) {
    CompletableFuture<Long> answer = new CompletableFuture<>();
    Consumer<String> refused =
        why -> answer.completeExceptionally(new IOException("no snapshot: " + why));
    Consumer<SnapshotDescriptor> taken = snapshot -> answer.complete(snapshot.index());
    requests.enter(
        answer,
        () -> {
          if (node.isRunning()) {
            node.running()
                .tell(
                    new NodeCommand.TakeSnapshot(
                        false, null, 0, 0, false, 0, index -> {}, taken, refused));
          }
          scheduler()
              .schedule(RequestQueue.bounded(timeout), () -> refused.accept("the time is over"));
        });
    return answer;
  }

  @Override
  public CompletionStage<InputStream> backup(Duration timeout) {
    return noBackup();
  }

  @Override
  public CompletionStage<Long> backup(Path file, Duration timeout) {
    return noBackup();
  }

  @Override
  public CompletionStage<Long> incrementalBackup(Path file, Duration timeout) {
    return noBackup();
  }

  @Override
  public CompletionStage<InputStream> staleBackup(Duration timeout) {
    return noBackup();
  }

  @Override
  public CompletionStage<Long> staleBackup(Path file, Duration timeout) {
    return noBackup();
  }

  private static <T> CompletionStage<T> noBackup() {
    return CompletableFuture.failedFuture(
        new UnsupportedOperationException(
            "this simulator has no files; test backups with ApplicationTestKit"));
  }

  @Override
  public CompletionStage<MembershipOutcome> changeMembers(
      Configuration expected, Configuration wanted, Duration timeout) {
    CompletableFuture<MembershipOutcome> answer = new CompletableFuture<>();
    Duration patience = timeout.multipliedBy(9).dividedBy(10);
    requests.enter(
        answer,
        () ->
            simulation
                .operations()
                .changeMembers(node, expected, wanted, patience, timeout)
                .then(answer::complete));
    return answer;
  }

  @Override
  public @Nullable Leadership leadership() {
    return leadership;
  }

  @Override
  public CompletionStage<TransferOutcome> transferLeadership(
      @Nullable NodeId to, Duration timeout) {
    CompletableFuture<TransferOutcome> answer = new CompletableFuture<>();
    requests.enter(
        answer, () -> simulation.operations().transfer(node, to, timeout).then(answer::complete));
    return answer;
  }

  /** Ends the member's process. If the member is the leader, it first transfers the leadership. */
  @Override
  public synchronized CompletionStage<Done> stop(Duration timeout) {
    if (stopped == null) {
      CompletableFuture<Done> done = new CompletableFuture<>();
      stopped = done;
      requests.enter(
          done,
          () ->
              simulation
                  .operations()
                  .transfer(node, null, timeout)
                  .then(ended ->
                      simulation.schedule(
                          0,
                          () -> {
                            node.crash();
                            listeners().close();
                            done.complete(Done.getInstance());
                          })));
    }
    return stopped;
  }

  /**
   * Fails if the member is down. That cannot happen in production, where the caller runs in the
   * member's process and crashes with it.
   */
  @Override
  public CompletionStage<RaftStatus> status() {
    CompletableFuture<RaftStatus> answer = new CompletableFuture<>();
    requests.enter(
        answer,
        () -> {
          if (node.isRunning()) {
            answer.complete(node.status());
          } else {
            answer.completeExceptionally(new IllegalStateException(node.id() + " is down"));
          }
        });
    return answer;
  }

  @Override
  public CompletionStage<Explanation> why() {
    return status().thenApply(Explanation::new);
  }

  /** Returns an empty record, because the simulator has its own trace of all members. */
  @Override
  public String record() {
    return "";
  }

  /** Keeps waiting while the member is down. */
  @Override
  public CompletionStage<Done> whenReady(Duration timeout) {
    CompletableFuture<CompletionStage<Done>> begun = new CompletableFuture<>();
    CompletableFuture<Done> ready = begun.thenCompose(waiting -> waiting);
    requests.enter(
        ready, () -> begun.complete(Readiness.await(scheduler(), timeout, this::health)));
    return ready;
  }

  private CompletionStage<RaftHealth> health() {
    return CompletableFuture.completedFuture(
        node.isRunning()
            ? RaftHealth.of(node.status())
            : new RaftHealth(true, false, node.id() + " is down"));
  }

  /** Returns the listener for the errors of this member's handles. */
  ApplicationErrors.Listener errors() {
    return new ApplicationErrors.Listener() {
      @Override
      public void error(String what, Throwable thrown) {
        simulation.oversights().error(what, thrown);
      }

      @Override
      public void requested(Object request, CompletionStage<?> reply) {
        simulation
            .story()
            .request(
                () -> "ask " + request + " through " + node.id().value(),
                reply.toCompletableFuture());
      }
    };
  }
}
