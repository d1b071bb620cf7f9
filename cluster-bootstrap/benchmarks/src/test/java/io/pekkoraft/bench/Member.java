package io.pekkoraft.bench;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.persistence.wal.WalStores;
import io.pekkoraft.replicated.ReplicatedRef;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;

/** One of three members, embedded and configured as README.md shows it to applications. */
final class Member implements AutoCloseable {
  private static final long ASK_EVERY_MILLIS = 5;

  /** A setting that makes the leader timestamp each command, in order to measure that cost. */
  private static final String USES_TIME = "benchmark.uses-time";

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final Counter counter;
  private final Path directory;
  private final ActorSystem<Void> system;
  private final RaftGroup group;
  private final @Nullable ReplicatedRef<Long> typed;
  private final RoundTrips roundTrips;

  /**
   * @param index this member's position in {@code ports}
   * @param directory the data directory
   * @param settings the user's settings, which override the defaults
   * @param ports the ports of all members
   */
  Member(int index, Path directory, String settings, List<Integer> ports) {
    this.directory = directory;
    Config config =
        ConfigFactory.parseString(settings)
            .withFallback(
                ConfigFactory.parseString(
                    """
                    include classpath("pekko-raft-application.conf")
                    pekko.actor.provider = cluster
                    pekko.logger-startup-timeout = 60 s  # the logger starts slowly on a busy machine
                    pekko.remote.artery.canonical { hostname = 127.0.0.1, port = %d }
                    pekko-raft.node { id = n%d, data-dir = "%s", members = [%s] }
                    """
                        .formatted(ports.get(index), index, directory, listed(ports))))
            .withFallback(ConfigFactory.load());
    this.system = ActorSystem.create(Behaviors.empty(), "benchmark", config);
    this.counter = new Counter(config.hasPath(USES_TIME) && config.getBoolean(USES_TIME));
    PekkoRaft raft = PekkoRaft.get(system);
    this.typed = config.hasPath(TypedCounter.SWITCH) ? raft.start(new TypedCounter(counter)) : null;
    this.group = typed == null ? raft.start("counter", counter) : typed.member();
    int next = ports.get((index + 1) % ports.size());
    this.roundTrips = new RoundTrips(system, "pekko://benchmark@127.0.0.1:" + next);
  }

  static String listed(List<Integer> ports) {
    return IntStream.range(0, ports.size())
        .mapToObj(i -> "{ id = n%d, host = 127.0.0.1, port = %d }".formatted(i, ports.get(i)))
        .collect(Collectors.joining(", "));
  }

  /** Returns three free ports. The run fails if another process binds one of them first. */
  static List<Integer> freePorts() throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (ServerSocket a = new ServerSocket(0, 1, loopback);
        ServerSocket b = new ServerSocket(0, 1, loopback);
        ServerSocket c = new ServerSocket(0, 1, loopback)) {
      return List.of(a.getLocalPort(), b.getLocalPort(), c.getLocalPort());
    }
  }

  Counter counter() {
    return counter;
  }

  MemberState state() {
    RaftStatus status = group.status().toCompletableFuture().join();
    return new MemberState(
        status.role() == RaftStatus.Role.LEADER,
        status.appliedIndex(),
        status.lastIndex() - status.firstIndex() + 1);
  }

  long term() {
    return group.status().toCompletableFuture().join().term();
  }

  LoadResult run(Load load) throws InterruptedException {
    return ClosedLoop.run(payload -> request(load.kind(), payload), load);
  }

  private CompletionStage<?> request(Load.Kind kind, byte[] payload) {
    return switch (kind) {
      case WRITES ->
          typed == null
              ? group.propose(payload, TIMEOUT)
              : typed.ask(new TypedCounter.Count(payload));
      case KEYED_WRITES ->
          group.proposeOnce(UUID.randomUUID().toString(), ClosedLoop.KEYS_KEPT, payload, TIMEOUT);
      case READS -> group.read(payload, ReadConsistency.linearizable(), TIMEOUT);
      case ROUND_TRIPS -> roundTrips.ask();
    };
  }

  /**
   * Proposes a command every few milliseconds, without waiting for replies, until one is committed.
   */
  void writeOnce() {
    CompletableFuture<Outcome> written = new CompletableFuture<>();
    while (!written.isDone()) {
      var unused =
          group
              .propose(new byte[1], TIMEOUT)
              .thenAccept(outcome -> {
                if (outcome instanceof Outcome.Committed) {
                  written.complete(outcome);
                }
              });
      Waiting.letPass(Duration.ofMillis(ASK_EVERY_MILLIS));
    }
  }

  /**
   * Returns the number of flushes of the write-ahead log. Returns 0 until a command has been
   * applied, because the log may not be open before that.
   */
  long flushes() {
    return counter.count() == 0
        ? 0
        : WalStores.get(Adapter.toClassic(system)).counters(directory.resolve("journal")).flushes();
  }

  @Override
  public void close() {
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().join();
  }
}
