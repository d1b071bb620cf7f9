package io.pekkoraft.simulated;

import io.pekkoraft.api.StateMachine;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;

/** Runs three processes on virtual time. Each has a member of the groups g0, g1 and so on. */
final class ManyGroups implements AutoCloseable {
  static final Duration LIMIT = Duration.ofSeconds(40);

  /** The state machines of process c throw when they get this command. */
  static final byte[] FAILS_ON_C = {1};

  final List<String> names;
  final ApplicationCluster cluster;

  record Stateless(boolean isOnC) implements StateMachine {
    @Override
    public byte[] apply(long index, byte[] command) {
      if (isOnC && Arrays.equals(command, FAILS_ON_C)) {
        throw new IllegalStateException("c cannot apply this");
      }
      return command;
    }

    @Override
    public byte[] query(byte[] query) {
      return query;
    }

    @Override
    public void writeSnapshot(OutputStream out) {}

    @Override
    public void restore(InputStream in) {
      apply(0, FAILS_ON_C); // throws on c, so that a snapshot cannot repair its member
    }
  }

  /**
   * Starts the processes, and waits until every group has a leader.
   *
   * @param first code that runs in each process before its groups start
   */
  ManyGroups(int count, String config, Consumer<ActorSystem<?>> first) {
    names = IntStream.range(0, count).mapToObj(i -> "g" + i).toList();
    String all =
        "include classpath(\"pekko-raft-application.conf\")\npekko-raft.sleep.after = 1 s\n"
            + config;
    cluster =
        ApplicationTestKit.of(first.andThen(this::startGroups))
            .config("a", all)
            .config("b", all)
            .config("c", all)
            .start();
    awaitLeaders();
  }

  private void startGroups(ActorSystem<?> system) {
    boolean isOnC = system.settings().config().getString("pekko-raft.node.id").equals("c");
    for (String name : names) {
      var unused = PekkoRaft.get(system).start(name, new Stateless(isOnC));
    }
  }

  RaftMember member(String process, String group) {
    return PekkoRaft.get(cluster.system(process)).group(group).orElseThrow();
  }

  List<String> ledBy(String process) {
    return names.stream()
        .filter(group -> cluster.isRunning(process) && member(process, group).leadership() != null)
        .toList();
  }

  /** Returns how many groups each of a, b and c leads. */
  List<Integer> counts() {
    return cluster.names().stream().map(process -> ledBy(process).size()).toList();
  }

  void awaitLeaders() {
    cluster.await(
        "all groups are led",
        LIMIT,
        () -> counts().stream().mapToInt(count -> count).sum() == names.size());
  }

  /** Makes a call in a process, and waits for its answer. */
  <T> T ask(String process, Function<ActorSystem<?>, CompletionStage<T>> call) {
    CompletionStage<T> answer = cluster.on(process, call);
    return cluster.await("an answer at " + process, LIMIT, answer);
  }

  void handOver(String from, String to) {
    for (String group : ledBy(from)) {
      ask(from, system -> member(from, group).transferLeadership(NodeId.of(to), LIMIT));
    }
    awaitLeaders();
  }

  @Override
  public void close() {
    cluster.close();
  }
}
