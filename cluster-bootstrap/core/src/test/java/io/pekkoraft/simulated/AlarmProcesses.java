package io.pekkoraft.simulated;

import io.pekkoraft.api.RaftRequestException;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.replicated.Command;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedRef;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;

/** Three simulated processes that run {@link Alarms}. */
final class AlarmProcesses implements AutoCloseable {
  static final Duration LIMIT = Duration.ofMinutes(2);

  record Attempt(String text, String id) {}

  final List<Attempt> attempts = new ArrayList<>();
  final ApplicationCluster cluster;
  boolean mailFails;

  /** The version of each process that starts from now on. */
  int version;

  private final IdentityHashMap<ActorSystem<?>, ReplicatedRef<Alarms.Rung>> refs =
      new IdentityHashMap<>();

  AlarmProcesses() {
    this(2, UnaryOperator.identity());
  }

  AlarmProcesses(int firstVersion, UnaryOperator<ApplicationTestKit> options) {
    version = firstVersion;
    Replicated<Alarms.Rung> alarms = new Alarms(this::send);
    ApplicationTestKit kit =
        ApplicationTestKit.of(system -> {
          PekkoRaft raft = PekkoRaft.get(system);
          refs.put(
              system,
              raft.isMember() ? raft.start(alarms.upToVersion(version)) : raft.connect(alarms));
        });
    cluster = options.apply(kit).start();
    var unused = call("a", ReplicatedRef::whenReady);
  }

  /** Adds a fourth process, {@code d}, which runs without a member. */
  static ApplicationTestKit withClient(ApplicationTestKit ofMembers) {
    ApplicationTestKit kit = ofMembers.processes(4);
    for (String process : List.of("a", "b", "c", "d")) {
      kit =
          kit.config(
              process,
              """
              pekko-raft.node.unlisted = client
              pekko-raft.node.members = [
                { id = a, host = a, port = 2551 }
                { id = b, host = b, port = 2551 }
                { id = c, host = c, port = 2551 }
              ]
              """);
    }
    return kit;
  }

  private CompletionStage<Done> send(Alarms.Mail mail, String id) {
    attempts.add(new Attempt(mail.text(), id));
    return mailFails ? new CompletableFuture<>() : CompletableFuture.completedFuture(Done.done());
  }

  <T> T on(String process, Function<ReplicatedRef<Alarms.Rung>, T> code) {
    return cluster.on(process, system -> code.apply(Objects.requireNonNull(refs.get(system))));
  }

  <T> T call(String process, Function<ReplicatedRef<Alarms.Rung>, CompletionStage<T>> request) {
    return cluster.await("a reply", LIMIT, on(process, request));
  }

  <R> R ask(String process, Command<R> command) {
    return call(process, ref -> ref.ask(command));
  }

  RaftRequestException failure(CompletionStage<?> stage) {
    Throwable thrown = cluster.await("a failure", LIMIT, stage.handle((reply, failure) -> failure));
    return (RaftRequestException)
        (thrown instanceof RaftRequestException
            ? thrown
            : Objects.requireNonNull(thrown.getCause()));
  }

  List<Alarms.Ring> rings(String process) {
    return call(process, ReplicatedRef::state).rings();
  }

  String leader() {
    var unused = rings("a");
    return Objects.requireNonNull(call("a", ref -> ref.member().status()).leader()).value();
  }

  /** The time that a right clock shows. */
  Instant now() {
    return Instant.parse("2026-01-01T00:00:00Z").plus(cluster.now());
  }

  /** Takes a snapshot on each member, and then keeps all processes down for a while. */
  void restartFromSnapshots(Duration outage) {
    for (String process : cluster.names()) {
      var unused = call(process, ref -> ref.state().thenCompose(_ -> ref.member().snapshot(LIMIT)));
    }
    cluster.names().forEach(cluster::crash);
    cluster.elapse(outage);
    cluster.names().forEach(cluster::start);
  }

  @Override
  public void close() {
    cluster.close();
  }
}
