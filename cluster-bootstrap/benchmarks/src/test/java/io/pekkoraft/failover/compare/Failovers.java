package io.pekkoraft.failover.compare;

import io.pekkoraft.failover.Board;
import io.pekkoraft.failover.NodeProcess;
import io.pekkoraft.failover.SingletonNodes;
import io.pekkoraft.failover.Variant;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** Repeatedly ends the process that hosts the singleton, and measures each failover. */
final class Failovers {
  static final int ASK_EVERY_MILLIS = 5;
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final int TRANSFERS = 3;
  private static final int MAX_PAUSE_MILLIS = 1000;

  private final Variant variant;
  private final Failure failure;
  private final Path directory;
  private final SplittableRandom random;
  private final Consumer<String> log;
  private final Board board = new Board();
  private final Samples killed = new Samples();
  private final Samples killedLeading = new Samples();
  private final Samples killedFollowing = new Samples();
  private final Samples terminated = new Samples();

  /**
   * @param failure ends the host in the rounds that do not use SIGTERM
   * @param log receives one line with the result of each round
   */
  Failovers(
      Variant variant,
      Failure failure,
      Path directory,
      SplittableRandom random,
      Consumer<String> log) {
    this.variant = variant;
    this.failure = failure;
    this.directory = directory;
    this.random = random;
    this.log = log;
  }

  void measure(int kills, int terminations) throws IOException, InterruptedException {
    try (SingletonNodes nodes =
        new SingletonNodes(
            variant,
            SingletonNodes.loopback(),
            Map.of(),
            directory,
            "",
            board,
            (node, report) -> {})) {
      Thread atEnd = new Thread(nodes::close, "close");
      Runtime.getRuntime().addShutdownHook(atEnd);
      nodes.start(ASK_EVERY_MILLIS, TIMEOUT);
      for (int i = 1; i <= kills + terminations; i++) {
        NodeProcess victim = i <= kills ? round(nodes, true, i) : round(nodes, false, i - kills);
        if (i < kills + terminations) {
          nodes.startAgain(victim, ASK_EVERY_MILLIS, TIMEOUT);
        }
      }
      Runtime.getRuntime().removeShutdownHook(atEnd);
    }
  }

  /** Measures one failover, and returns the node that was ended. */
  private NodeProcess round(SingletonNodes nodes, boolean kill, int number)
      throws IOException, InterruptedException {
    // With Raft, every second round makes the singleton's host the group's leader too. The failover
    // is slower in that case.
    String instance = settled(nodes, number % 2 == 1);
    // A random delay keeps the signals from synchronizing with the heartbeats.
    Waiting.letPass(Duration.ofMillis(random.nextInt(MAX_PAUSE_MILLIS)));
    NodeProcess victim = nodes.hostOf(instance);
    boolean led = victim.leads();
    List<NodeProcess> survivors = nodes.othersThan(victim);
    long signalled = System.nanoTime();
    Runnable end = () -> {};
    if (kill) {
      end = failure.inflict(victim.child());
    } else {
      victim.child().terminate();
    }
    if (!board.await(() -> survivors.stream().allMatch(s -> another(s, instance)), TIMEOUT)) {
      throw new IllegalStateException("no other instance within " + TIMEOUT + ": see " + directory);
    }
    long took =
        survivors.stream().mapToLong(NodeProcess::answeredNanos).max().orElseThrow() - signalled;
    (kill ? killed : terminated).add(took);
    if (kill) {
      (led ? killedLeading : killedFollowing).add(took);
    }
    log.accept(
        "%s, %s %d: %s ms"
            .formatted(
                variant.label(),
                kill ? failure.signal() : "SIGTERM",
                number,
                Samples.millis(took)));
    end.run();
    return victim;
  }

  private String settled(SingletonNodes nodes, boolean leads) throws InterruptedException {
    Optional<String> instance = nodes.awaitSettled(TIMEOUT);
    for (int i = 0; variant.hasGroup() && instance.isPresent() && i < TRANSFERS; i++) {
      instance = nodes.arrangeLeader(instance.get(), leads, TIMEOUT);
    }
    return instance.orElseThrow(() ->
        new IllegalStateException(
            "the nodes did not settle on one instance within " + TIMEOUT + ": see " + directory));
  }

  private static boolean another(NodeProcess survivor, String than) {
    return !survivor.answeredBy().isEmpty() && !survivor.answeredBy().equals(than);
  }

  Variant variant() {
    return variant;
  }

  /** Returns the times from the failure until a new instance has answered both survivors. */
  Samples killed() {
    return killed;
  }

  /** Returns the samples of {@link #killed} in which the host was also the leader. */
  Samples killedLeading() {
    return killedLeading;
  }

  /** Returns the samples of {@link #killed} in which the host was not the leader. */
  Samples killedFollowing() {
    return killedFollowing;
  }

  /** Returns the failover times after SIGTERM, which allows a graceful shutdown. */
  Samples terminated() {
    return terminated;
  }
}
