package io.pekkoraft.failover.torture;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.failover.Board;
import io.pekkoraft.failover.ChildProcess;
import io.pekkoraft.failover.FencedResourceServer;
import io.pekkoraft.failover.NodeProcess;
import io.pekkoraft.failover.SingletonNodes;
import io.pekkoraft.failover.Variant;
import io.pekkoraft.failover.torture.Faults.CutOff;
import io.pekkoraft.failover.torture.Faults.Fault;
import io.pekkoraft.failover.torture.Violation.Rule;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Runs three nodes with a singleton and a resource that checks its fencing tokens, and injects one
 * fault per round.
 */
final class Torture implements AutoCloseable {
  static final int ASK_EVERY_MILLIS = 10;
  private static final Duration START_TIMEOUT = Duration.ofMinutes(3);
  private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(5);

  /**
   * Allows for two leader changes, because the first new leader may be affected by the fault too.
   */
  private static final int MAX_TERMS_PER_ROUND = 4;

  private final Variant variant;
  private final Path directory;
  private final Duration recoveryTimeout;
  private final Board board = new Board();
  private final Reports reports = new Reports(board);
  private final HandlerRules rules;
  private final List<Freeze> freezes = new ArrayList<>();
  private final ChildProcess resource;
  private final SingletonNodes nodes;
  private final Faults faults;
  private int flushes;

  /**
   * Starts the resource and the nodes.
   *
   * @param network null to run on the loopback interface, where freezes are the only faults
   * @param recoveryTimeout how long the nodes may take to recover from a fault
   */
  Torture(Variant variant, Path directory, @Nullable Namespaces network, Duration recoveryTimeout)
      throws IOException, InterruptedException {
    this.variant = variant;
    this.directory = directory;
    this.recoveryTimeout = recoveryTimeout;
    this.rules = new HandlerRules(handlerGrace());
    String host = network == null ? "127.0.0.1" : Namespaces.RESOURCE_HOST;
    this.resource =
        ChildProcess.start(
            network == null ? List.of() : network.aroundResource(),
            FencedResourceServer.class,
            List.of(host),
            directory.resolve("resource.log"),
            report -> board.change(() -> reports.hear(report)));
    String address = host + ":" + reports.awaitPort(START_TIMEOUT);
    this.nodes =
        new SingletonNodes(
            variant,
            network == null ? SingletonNodes.loopback() : network.members(),
            network == null ? Map.of() : network.around(),
            directory,
            address,
            board,
            (node, report) -> reports.hear(report));
    this.faults = new Faults(nodes, reports, ASK_EVERY_MILLIS, network);
    nodes.start(ASK_EVERY_MILLIS, START_TIMEOUT);
  }

  /**
   * Injects one fault, waits for recovery, and checks the reports.
   *
   * @throws IllegalStateException if the nodes do not recover. The violation is also recorded in
   *     {@link #rules}, and no further round can run
   */
  Round round(int number, Kind kind, Duration time, SplittableRandom random)
      throws IOException, InterruptedException {
    String instance = settle();
    if (variant.isRaft()) {
      boolean leads = random.nextBoolean();
      instance = nodes.arrangeLeader(instance, leads, recoveryTimeout).orElse(instance);
    }
    NodeProcess host = nodes.hostOf(instance);
    boolean led = host.leads();
    long term = term();
    check(Optional.empty());
    Fault fault = faults.inflict(kind, host, time, random);
    settle();
    List<Started> started = check(Optional.of(fault));
    long terms = term() - term;
    if (terms > MAX_TERMS_PER_ROUND) {
      rules.broken(Rule.STEADY_TERMS, "+" + terms);
    }
    Optional<Started> next = started.stream().min(Comparator.comparingLong(Started::nanos));
    return new Round(
        number,
        kind,
        host.id(),
        led,
        time,
        next.map(i -> nodes.hostOf(i.instance()).id()).orElse(""),
        next.map(i -> i.nanos() - fault.began()).orElse(0L),
        terms);
  }

  private long term() {
    return nodes.all().stream().mapToLong(NodeProcess::term).max().orElseThrow();
  }

  /** Waits until one instance answers all nodes, and returns its name. */
  private String settle() throws InterruptedException {
    Optional<String> instance =
        Waiting.find(
            Waiting.await("one instance").atMost(recoveryTimeout),
            () -> {
              revive();
              return nodes.awaitSettled(ATTEMPT_TIMEOUT);
            });
    if (instance.isPresent()) {
      return instance.get();
    }
    check(Optional.empty());
    String why =
        "not all users are answered by one instance within " + recoveryTimeout.toSeconds() + " s";
    rules.broken(Rule.BACK, why);
    throw new IllegalStateException(why + "; logs in " + directory);
  }

  /**
   * Restarts exited processes. With Pekko's Cluster Singleton, a downed node exits by design. With
   * the Raft singleton, any exit is a violation.
   */
  private void revive() throws IOException, InterruptedException {
    for (NodeProcess node : nodes.all()) {
      if (!node.child().isAlive()) {
        if (variant.isRaft()) {
          rules.broken(Rule.ALIVE, "the process of node " + node.id() + " ended");
        }
        nodes.startAgain(node, ASK_EVERY_MILLIS, START_TIMEOUT);
      }
    }
  }

  /**
   * Checks the reports that have arrived since the last check, and returns the instance starts
   * among them.
   */
  private List<Started> check(Optional<Fault> fault) throws InterruptedException {
    nodes.awaitFlushed(START_TIMEOUT);
    flushes++;
    resource.tell(Integer.toString(flushes));
    reports.awaitFlushed(Integer.toString(flushes), START_TIMEOUT);
    Reports.Collected collected = reports.take();
    fault.map(Fault::freeze).ifPresent(freezes::add);
    rules.started(collected.started());
    rules.handled(collected.handled(), freezes);
    rules.accessed(collected.accesses());
    if (variant.isRaft() && fault.isPresent() && fault.get().cutOff() != null) {
      CutOff cut = fault.get().cutOff();
      rules.cutOff(collected.handled(), cut.node(), cut.from(), cut.until(), longestLease());
    }
    return collected.started();
  }

  private static Duration handlerGrace() {
    Config defaults = ConfigFactory.load();
    String key = "pekko-raft.coordination.handler-grace";
    return defaults.hasPath(key) ? defaults.getDuration(key) : Duration.ofMillis(100);
  }

  /**
   * Returns the election timeout as an upper bound for a lease. A real lease is shorter by the
   * allowed clock drift.
   */
  private static Duration longestLease() {
    return ConfigFactory.load().getDuration("pekko-raft.election-timeout");
  }

  HandlerRules rules() {
    return rules;
  }

  @Override
  public void close() {
    nodes.close();
    resource.end();
  }
}
