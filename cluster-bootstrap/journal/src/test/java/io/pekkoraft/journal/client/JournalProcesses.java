package io.pekkoraft.journal.client;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.client.EpochBinding;
import io.pekkoraft.client.EpochRoute;
import io.pekkoraft.client.KnownEpochs;
import io.pekkoraft.client.RemoteClient;
import io.pekkoraft.client.WeakReads;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.journal.machine.JournalMachine;
import io.pekkoraft.journal.protocol.JournalBatch;
import io.pekkoraft.journal.store.MemoryStore;
import io.pekkoraft.simulated.Backup;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.storage.SimulatedDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;

/** Runs four processes on virtual time: a, b and c form a journal's group, and d has no member. */
final class JournalProcesses {
  static final List<String> MEMBERS = List.of("a", "b", "c");
  static final Duration PATIENCE = Duration.ofSeconds(60);

  private static final String LISTED =
      """
      pekko-raft.node.members = [
        {id = a, host = a, port = 2551},
        {id = b, host = b, port = 2551},
        {id = c, host = c, port = 2551}]
      """;

  final ApplicationCluster cluster;
  private final Map<String, SimulatedDirectory> stores = new HashMap<>();
  private final Map<String, RaftMember> members = new HashMap<>();

  /** Counts what a client sends, and can lose the outcomes of its commands. */
  static final class Traffic {
    final List<Integer> commandSizes = new ArrayList<>();
    final List<byte[]> commands = new ArrayList<>();
    int reads;
    long epochOfLastCommand;
    boolean losesEveryOtherOutcome;
    CompletableFuture<?> nextCommandWaitsFor = CompletableFuture.completedFuture(true);

    EpochRoute around(EpochRoute group) {
      return new EpochRoute() {
        @Override
        public CompletionStage<Outcome> proposeIn(
            EpochBinding epoch, byte[] command, Duration timeout) {
          commandSizes.add(command.length);
          commands.add(command);
          epochOfLastCommand = JournalBatch.decode(command).epoch();
          boolean isLost = losesEveryOtherOutcome && commandSizes.size() % 2 == 1;
          CompletableFuture<?> delay = nextCommandWaitsFor;
          nextCommandWaitsFor = CompletableFuture.completedFuture(true);
          return delay
              .thenCompose(ended -> group.proposeIn(epoch, command, timeout))
              .thenApply(outcome -> isLost ? new Outcome.Indeterminate("lost") : outcome);
        }

        @Override
        public CompletionStage<ReadOutcome> readIn(
            EpochBinding epoch, byte[] query, ReadConsistency consistency, Duration timeout) {
          reads++;
          return group.readIn(epoch, query, consistency, timeout);
        }

        @Override
        public long epoch() {
          return group.epoch();
        }
      };
    }
  }

  /** A client in one of the processes. */
  final class Caller {
    final Traffic traffic = new Traffic();
    final JournalClient client;
    private final String process;

    Caller(String process, JournalClientSettings settings) {
      this.process = process;
      this.client =
          cluster.on(
              process,
              system -> new BatchingJournalClient(system, traffic.around(group(system)), settings));
    }

    private EpochRoute group(ActorSystem<?> system) {
      return MEMBERS.contains(process)
          ? EpochRoute.to(member(process))
          : new RemoteClient(
              system,
              "events",
              () -> CompletableFuture.completedFuture(Set.of("pekko://application@a:2551")),
              PATIENCE,
              WeakReads.IN_TURN,
              KnownEpochs.ofOneFormation());
    }

    <T> CompletableFuture<T> start(Function<JournalClient, CompletionStage<T>> request) {
      return cluster.on(process, system -> request.apply(client)).toCompletableFuture();
    }

    <T> T call(Function<JournalClient, CompletionStage<T>> request) {
      return await(start(request));
    }

    JournalRequestException failure(Function<JournalClient, CompletionStage<Void>> request) {
      return failureOf(start(request));
    }
  }

  JournalProcesses() {
    ApplicationTestKit kit =
        ApplicationTestKit.of(this::start)
            .processes(4)
            .config("include classpath(\"pekko-raft-application.conf\")");
    for (String name : MEMBERS) {
      kit = kit.config(name, LISTED);
    }
    cluster = kit.start();
  }

  private void start(ActorSystem<?> system) {
    String name = system.settings().config().getString("pekko-raft.node.id");
    if (MEMBERS.contains(name)) {
      SimulatedDirectory directory = stores.computeIfAbsent(name, n -> new SimulatedDirectory());
      try {
        MemoryStore store = MemoryStore.open(directory.opened("/s", SimulatedDirectory.Guard.NONE));
        members.put(name, PekkoRaft.get(system).start("events", new JournalMachine(store)));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  RaftMember member(String name) {
    return Objects.requireNonNull(members.get(name));
  }

  String leader() {
    Supplier<List<String>> leading =
        () ->
            MEMBERS.stream()
                .filter(name -> cluster.isRunning(name) && member(name).leadership() != null)
                .toList();
    cluster.await("one leader", PATIENCE, () -> leading.get().size() == 1);
    return leading.get().get(0);
  }

  <T> T await(CompletionStage<T> stage) {
    return cluster.await("an answer", PATIENCE, stage);
  }

  JournalRequestException failureOf(CompletionStage<?> stage) {
    Throwable failure = await(stage.handle((value, e) -> Optional.ofNullable(e))).orElseThrow();
    return (JournalRequestException)
        (failure instanceof CompletionException
            ? Objects.requireNonNull(failure.getCause())
            : failure);
  }

  Backup backUp(Path directory) {
    String leader = leader();
    return new Backup(cluster, leader, member(leader), directory);
  }

  /** Wipes the members' disks and restores a backup on node a. Node d keeps running. */
  void restore(Backup backup) {
    MEMBERS.forEach(cluster::crash);
    MEMBERS.forEach(name -> cluster.machine(name).disk().wipe());
    stores.clear();
    backup.restoreAt("a");
    List.of("b", "c")
        .forEach(name -> cluster.configure(name, LISTED + "pekko-raft.node.join = on"));
    MEMBERS.forEach(cluster::start);
    MEMBERS.forEach(name -> await(cluster.on(name, system -> member(name).whenReady(PATIENCE))));
  }
}
