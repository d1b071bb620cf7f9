package io.pekkoraft.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.Release;
import io.pekkoraft.failover.Report;
import io.pekkoraft.failover.torture.Namespaces;
import io.pekkoraft.linearizability.Clients;
import io.pekkoraft.linearizability.MemberProcesses;
import io.pekkoraft.linearizability.ProcessFaults;
import io.pekkoraft.linearizability.ProcessFaults.Kind;
import io.pekkoraft.testkit.quality.QualityFigures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs members of several versions in one group, and upgrades them one by one under client load.
 * The versions are the newest release, the current build with and without the optional protocol
 * feature {@code results}, and a simulated future release ({@link LaterVersion}).
 *
 * <p>With {@code -Draft.versions.seconds=N}, the test injects faults for N seconds before the
 * upgrades. Each fault hits one member, and each restart uses a random version.
 */
@Tag("extended")
class MixedVersionsIT {
  private static final long SECONDS = Long.getLong("raft.versions.seconds", 0);
  private static final List<String> IDS = List.of("a", "b", "c");
  private static final int CLIENTS = 4;
  private static final int SESSIONS = 4;

  /** The number of operations that must succeed between two faults. */
  private static final int PROGRESS = 100;

  /** The latency limit for a request, including its retries. */
  private static final Duration LONGEST = Duration.ofSeconds(5);

  /** Holds the members' output, and is kept after a failure. */
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  @Timeout(value = 3, unit = TimeUnit.HOURS) // Takes raft.versions.seconds plus a minute.
  void every_request_is_answered_while_members_of_four_versions_fail_and_are_upgraded()
      throws Exception {
    List<String> released =
        List.of("-cp", ReleaseBuild.build(Release.newest(), directory.resolve("release")));
    List<String> reduced = List.of("-Dpekko-raft.without-features.0=running-results");
    List<String> later = List.of("-cp", LaterVersion.compile(directory.resolve("later")));
    List<List<String>> versions = List.of(reduced, released, later, List.of());
    try (@Nullable Namespaces network = Namespaces.createIfAllowed(IDS);
        MemberProcesses members = new MemberProcesses(IDS, directory, network)) {
      for (int node = 0; node < IDS.size(); node++) {
        members.start(node, versions.get(node));
      }
      try (Clients clients = new Clients(members, 1, CLIENTS, SESSIONS, directory)) {
        clients.awaitReady(IDS.size());
        ProcessFaults faults = strike(members, network, clients, versions);
        members.stop(1);
        start(members, 1, List.of(), clients);
        check(clients, "upgrade of b to the present build");
        for (int node = 0; node < IDS.size(); node++) {
          members.stop(node);
          start(members, node, later, clients);
          check(clients, "upgrade of " + IDS.get(node));
        }
        judge(clients, faults);
      }
      for (int node = 0; node < IDS.size(); node++) {
        assertThat(dropped(members.log(node))).as(IDS.get(node)).isEmpty();
      }
    }
  }

  private static ProcessFaults strike(
      MemberProcesses members,
      @Nullable Namespaces network,
      Clients clients,
      List<List<String>> versions)
      throws IOException, InterruptedException {
    SplittableRandom random = new SplittableRandom(1);
    ProcessFaults faults =
        new ProcessFaults(
            members,
            network,
            EnumSet.complementOf(EnumSet.of(Kind.KILL_ALL)),
            clients::leader,
            node -> start(members, node, versions.get(random.nextInt(versions.size())), clients),
            random);
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS);
    for (int round = 0; System.nanoTime() < end; round++) {
      String fault = faults.strike(round);
      check(clients, fault);
    }
    return faults;
  }

  private static void start(
      MemberProcesses members, int node, List<String> version, Clients clients) throws IOException {
    clients.ask("restarts " + node, "noted");
    members.start(node, version);
  }

  /** Waits until all members are ready, as an operator would, and checks the clients' results. */
  private static void check(Clients clients, String fault) throws InterruptedException {
    clients.awaitReady(IDS.size());
    clients.awaitProgress(clients.acknowledged() + PROGRESS);
    Report worst = clients.ask("worst", "worst");
    Duration longest = Duration.ofNanos(worst.number(0));
    System.out.println(fault + "; longest request so far: " + longest.toMillis() + " ms");
    assertThat(longest)
        .as("longest request after %s%s", fault, clients.outputTail())
        .isLessThan(LONGEST);
    assertThat(worst.number(1)).as("violations after %s%s", fault, clients.outputTail()).isZero();
  }

  private static void judge(Clients clients, ProcessFaults faults) {
    Duration longest = Duration.ofNanos(clients.ask("worst", "worst").number(0));
    Report verdict = clients.verdict();
    QualityFigures figures =
        QualityFigures.of("Versions side by side")
            .add("seconds under faults", SECONDS)
            .add("faults", faults.total())
            .add("operations checked", verdict.number(1))
            .add("exactly-once increments", verdict.number(7))
            .add("longest request with its retries, ms", longest.toMillis());
    faults.counts().forEach((kind, count) -> figures.add("faults: " + kind, count));
    figures.write();
    assertThat(verdict.number(0)).as("violations%s", clients.outputTail()).isZero();
    assertThat(verdict.number(4)).as("inconclusive linearizability checks").isZero();
    assertThat(verdict.number(8)).as("increments given up without an answer").isZero();
  }

  /** Returns the output lines that report an undecodable message. */
  private static List<String> dropped(Path log) throws IOException {
    try (var lines = Files.lines(log)) {
      return lines
          .filter(line -> line.contains("is dropped") || line.contains("cannot be read"))
          .toList();
    }
  }
}
