package io.pekkoraft.simulated;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.Effect;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.cluster.DistantGroup;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorSystem;

/** A group on a, b and c that counts its commands, and a process d without a member. */
final class Tallies implements AutoCloseable {

  static final Duration PATIENCE = Duration.ofSeconds(30);
  static final List<String> MEMBERS = List.of("a", "b", "c");

  private static final String CONFIG =
      """
      include classpath("pekko-raft-application.conf")
      pekko-raft.direct-completion = on
      """;
  static final String LISTED =
      """
      pekko-raft.node.members = [
        {id = a, host = a, port = 2551},
        {id = b, host = b, port = 2551},
        {id = c, host = c, port = 2551}]
      """;

  final ApplicationCluster cluster;

  /** The id of each effect that was carried out, in any epoch. */
  final List<String> effects = new ArrayList<>();

  private final Map<String, RaftMember> members = new HashMap<>();

  /** Replies with the count. The command "large" gets a 1 MiB reply, and "mail" has an effect. */
  private final class Tally implements StateMachine {
    private long count;

    @Override
    public byte[] apply(long index, byte[] command) {
      count++;
      return new String(command, UTF_8).equals("large") ? new byte[1 << 20] : query(command);
    }

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      if (new String(command, UTF_8).equals("mail")) {
        context.effect(command);
      }
      return apply(context.index(), command);
    }

    @Override
    public CompletionStage<?> carryOut(Effect effect) {
      effects.add(effect.id());
      return CompletableFuture.completedFuture(true);
    }

    @Override
    public byte[] query(byte[] query) {
      return bytes(Long.toString(count));
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
      new DataOutputStream(out).writeLong(count);
    }

    @Override
    public void restore(InputStream in) throws IOException {
      count = new DataInputStream(in).readLong();
    }
  }

  Tallies() {
    this(UnaryOperator.identity());
  }

  Tallies(UnaryOperator<ApplicationTestKit> options) {
    ApplicationTestKit kit =
        ApplicationTestKit.of(
                system -> {
                  String name = system.settings().config().getString("pekko-raft.node.id");
                  if (MEMBERS.contains(name)) {
                    startMember(name, system);
                  }
                })
            .processes(4)
            .config(CONFIG);
    for (String name : MEMBERS) {
      kit = kit.config(name, LISTED);
    }
    cluster = options.apply(kit).start();
    leader();
  }

  void startMember(String name, ActorSystem<?> system) {
    members.put(name, PekkoRaft.get(system).start("tally", new Tally()));
  }

  static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  /** Returns the count in the reply to a committed command. */
  static long count(Outcome outcome) {
    if (outcome instanceof Outcome.Committed committed) {
      return Long.parseLong(new String(committed.result(), UTF_8));
    }
    throw new AssertionError("not committed: " + outcome);
  }

  RaftMember member(String name) {
    return Objects.requireNonNull(members.get(name));
  }

  /** Waits for a leader, and returns its process. */
  String leader() {
    Supplier<List<String>> leading =
        () ->
            MEMBERS.stream()
                .filter(name -> cluster.isRunning(name) && member(name).leadership() != null)
                .toList();
    cluster.await("a leader", PATIENCE, () -> !leading.get().isEmpty());
    return leading.get().get(0);
  }

  /** Returns a new remote client in process d. */
  DistantGroup client() {
    return cluster.on(
        "d", system -> DistantGroup.at(system, "tally", "pekko://application@a:2551"));
  }

  /** Sends a request from a process, and waits for the answer. */
  <T> T in(String name, Supplier<CompletionStage<T>> request) {
    CompletionStage<T> answer = cluster.on(name, system -> request.get());
    return cluster.await("an answer", PATIENCE.multipliedBy(2), answer);
  }

  /** Wipes the members' disks, and lets them form the group again. Process d keeps running. */
  void formAgain() {
    MEMBERS.forEach(cluster::crash);
    MEMBERS.forEach(name -> cluster.machine(name).disk().wipe());
    MEMBERS.forEach(cluster::start);
    leader();
  }

  /** As {@link #formAgain}, but the processes keep running, so no connection closes. */
  void deleteAndFormAgain() {
    MEMBERS.forEach(name -> in(name, () -> member(name).stop(PATIENCE)));
    for (String name : MEMBERS) {
      in(name, () -> PekkoRaft.get(cluster.system(name)).delete("tally", PATIENCE));
    }
    for (String name : MEMBERS) {
      cluster.machine(name).run(() -> startMember(name, cluster.system(name)));
    }
    leader();
  }

  @Override
  public void close() {
    cluster.close();
  }
}
