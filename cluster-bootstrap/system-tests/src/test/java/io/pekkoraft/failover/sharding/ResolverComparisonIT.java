package io.pekkoraft.failover.sharding;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.failover.sharding.ComparedCluster.Outcome;
import io.pekkoraft.failover.sharding.Fault.Difference;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Injects each {@link Fault} into two Clusters at once. One uses {@code pekko-raft-cluster.conf},
 * the other uses the Split Brain Resolver, and both have default timeouts. Prints the table for
 * docs/internals/benchmarks.md. Needs root, a PostgreSQL server binary and an idle machine.
 *
 * <p>The property {@code raft.resolver.faults} is a regular expression that selects faults by a
 * part of their names:
 *
 * <pre>
 * mvn -pl :system-tests -am verify -Dtest=None -Dit.test=ResolverComparisonIT -Draft.resolver.faults=crashes
 * </pre>
 */
@Tag("extended")
@Tag("resolver")
@Timeout(value = 20, unit = TimeUnit.MINUTES) // each wait has its own, shorter timeout
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ResolverComparisonIT {
  /** The variation between two runs of one provider, caused by gossip and retry intervals. */
  private static final Duration TOLERANCE = Duration.ofSeconds(3);

  private interface Step<T> {
    T on(ComparedCluster cluster) throws Exception;
  }

  private final ExecutorService threads = Executors.newFixedThreadPool(2);
  private final List<ComparedCluster> sides = new ArrayList<>();
  private final List<String> rows = new ArrayList<>();
  private Path logs;

  @BeforeAll
  void start(@TempDir Path ourDatabase, @TempDir Path theirDatabase) throws IOException {
    logs = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "resolver-");
    System.out.println("The logs are in " + logs);
    sides.add(new ComparedCluster(Downing.RAFT, logs, ourDatabase));
    sides.add(new ComparedCluster(Downing.SBR, logs, theirDatabase));
  }

  @AfterAll
  void printTableAndEnd() throws IOException {
    System.out.printf(
        "%nEach cell is pekko-raft / Split Brain Resolver.%n%n| Fault | %s |%n| --- |%s%n",
        Stream.of(Loss.values()).map(loss -> loss.heading).collect(joining(" | ")),
        " ---: |".repeat(Loss.values().length));
    rows.forEach(System.out::println);
    threads.shutdownNow();
    for (ComparedCluster side : sides) {
      side.close();
    }
  }

  static Stream<Fault> faults() {
    Pattern selected = Pattern.compile(System.getProperty("raft.resolver.faults", ""));
    return Fault.all().stream().filter(fault -> selected.matcher(fault.name()).find());
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("faults")
  void a_fault_causes_no_greater_losses_than_with_the_resolver(Fault fault) throws Exception {
    onBothSides(side -> {
      side.prepare();
      return side;
    });
    System.out.printf("%s %s%n", LocalTime.now(ZoneId.systemDefault()), fault);
    List<Outcome> outcomes = onBothSides(side -> side.play(fault.script()));

    List<String> found = new ArrayList<>(outcomes.get(0).defects());
    StringBuilder row = new StringBuilder("| " + fault + " |");
    for (Loss loss : Loss.values()) {
      long ours = count(outcomes.get(0).losses(), loss);
      long theirs = count(outcomes.get(1).losses(), loss);
      String cell = loss.format(ours) + " / " + loss.format(theirs);
      Difference difference = fault.differences().get(loss);
      long allowed = theirs + tolerance(loss, outcomes.get(1).losses());
      if (ours - allowed > (difference == null ? 0 : difference.most)) {
        found.add(loss.heading + ": " + cell);
      }
      row.append(" %s%s |".formatted(cell, difference == null ? "" : " " + difference.mark));
    }
    rows.add(row.toString());
    System.out.printf("%s %s%n", LocalTime.now(ZoneId.systemDefault()), row);
    assertThat(found).as("%s; the logs are in %s", fault, logs).isEmpty();
  }

  private static long count(Map<Loss, Long> losses, Loss loss) {
    return Objects.requireNonNull(losses.get(loss));
  }

  /**
   * Returns by how much a loss with pekko-raft may exceed the same loss with the resolver. Waiting
   * times may be longer by {@link #TOLERANCE}. For repeated events and lost messages, the allowance
   * is the number that are processed in that time, but only if the resolver had such losses too.
   * Lost messages are also tolerated if the resolver lost an entity, because Pekko can drop
   * messages whenever an entity moves.
   */
  private static long tolerance(Loss loss, Map<Loss, Long> theirs) {
    long millis = TOLERANCE.toMillis();
    return switch (loss) {
      case PROCESSES, ENTITIES, STREAMS, STOP_MESSAGES -> 0;
      case WAIT, WAIT_ELSEWHERE -> millis;
      case REPEATED_EVENTS ->
          count(theirs, loss) == 0 ? 0 : millis / JdbcProjections.TRANSACTION.toMillis();
      // Each of the three nodes sends a third of its requests to any one node, so that node
      // receives one request every WRITE_EVERY_MILLIS.
      case MESSAGES ->
          count(theirs, loss) + count(theirs, Loss.ENTITIES) == 0
              ? 0
              : millis / ComparedCluster.WRITE_EVERY_MILLIS;
    };
  }

  /**
   * Runs the step on both clusters. Waits for both even if one fails, so that faults never overlap.
   */
  private <T> List<T> onBothSides(Step<T> step) throws Exception {
    List<Callable<T>> tasks = new ArrayList<>();
    for (ComparedCluster side : sides) {
      tasks.add(() -> {
        try {
          return step.on(side);
        } catch (Exception | AssertionError failed) {
          side.abandon();
          throw failed;
        }
      });
    }
    List<T> results = new ArrayList<>();
    for (Future<T> result : threads.invokeAll(tasks)) {
      results.add(result.get());
    }
    return results;
  }
}
