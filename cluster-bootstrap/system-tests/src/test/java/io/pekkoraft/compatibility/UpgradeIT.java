package io.pekkoraft.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.cluster.Release;
import io.pekkoraft.failover.Board;
import io.pekkoraft.failover.ChildProcess;
import io.pekkoraft.failover.Report;
import io.pekkoraft.failover.torture.Namespaces;
import io.pekkoraft.linearizability.Clients;
import io.pekkoraft.linearizability.MemberProcesses;
import io.pekkoraft.structures.Structures;
import io.pekkoraft.testing.Program;
import io.pekkoraft.transport.tls.GroupSecret;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs members of a release together with members of the current build, and upgrades them one by
 * one. The release is built from the Git history.
 */
class UpgradeIT {
  private static final List<String> MEMBERS = List.of("a", "b", "c");
  private static final List<String> ALL = List.of("a", "b", "c", "old-client", "new-client");
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  /**
   * The number of workload rounds that each process completes between two upgrade steps. It is
   * enough to trigger log compaction.
   */
  private static final int ROUNDS = 10;

  /** The number of HTTP clients, and of their operations between two upgrade steps. */
  private static final int CLIENTS = 4;

  private static final int OPERATIONS = 100;

  private static final String PRESENT = Program.CLASS_PATH;

  private static final Map<Release, String> CLASS_PATHS = new EnumMap<>(Release.class);

  @TempDir static Path builds;

  /** Kept after a failure, with the logs of the processes. */
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  private final List<Integer> ports = FreePorts.take(ALL.size());
  private final Map<String, Running> running = new TreeMap<>();

  /** Guards all reports and failures. */
  private final Board board = new Board();

  private final List<Report> rounds = new ArrayList<>();
  private final List<String> failures = new ArrayList<>();

  private Class<?> application = UpgradedApplication.class;

  /** The hosts of the processes, or null if they all use the loopback address. */
  private @Nullable Namespaces network;

  private record Running(ChildProcess process, List<Report> reports) {
    List<Report> said(String kind) {
      return reports.stream().filter(report -> report.kind().equals(kind)).toList();
    }

    boolean lastStatusHas(int field, Object value) {
      List<Report> all = said("status");
      return !all.isEmpty() && all.get(all.size() - 1).text(field).equals(value.toString());
    }
  }

  private static String classPath(Release release) throws IOException {
    if (!CLASS_PATHS.containsKey(release)) {
      CLASS_PATHS.put(release, ReleaseBuild.build(release, builds.resolve(release.toString())));
    }
    return Objects.requireNonNull(CLASS_PATHS.get(release));
  }

  @AfterEach
  void endAll() throws IOException {
    running.values().forEach(one -> one.process().end());
    if (network != null) {
      network.close();
    }
  }

  @Test
  @Tag("slow")
  void members_of_the_newest_release_are_upgraded_one_by_one() throws Exception {
    upgradeMembers(classPath(Release.newest()));
  }

  /**
   * Upgrades the members while they and one client of each version run {@link UpgradedApplication}.
   * Each version leads the group for a while. Few log entries are retained, so a restarted member
   * needs a snapshot from the other version.
   */
  private void upgradeMembers(String previous) throws Exception {
    for (String id : ALL) {
      start(id, id.equals("new-client") ? PRESENT : previous);
    }
    letLead("b");
    restart("a", PRESENT);
    letLead("a");
    restart("b", PRESENT);
    restart("c", previous);
    letLead("c");
    restart("c", PRESENT);
    int newest = new Structures().newestVersion();
    for (String id : MEMBERS) {
      await(id + " uses the newest version", () -> process(id).lastStatusHas(1, newest));
    }
    awaitRounds();

    pauseAll();
    checkRounds();
    for (String id : ALL) {
      checkWatch(id);
    }
    for (String id : List.of("old-client", "new-client")) {
      stop(id); // On stopping, a client checks that it still holds its lock and its key.
    }
    checkThatAllMessagesWereUnderstood(ALL);
  }

  @Test
  @Tag("slow")
  void a_cluster_application_is_upgraded_node_by_node_and_loses_no_confirmed_event()
      throws Exception {
    upgradeCluster(classPath(Release.newest()));
  }

  /**
   * The nodes run sharded persistent entities with the replicated journal and node leases ({@link
   * ShardedApplication}). Every entity (a shopping cart) moves to another node at least once, and
   * recovers from the events that the other version has stored.
   */
  private void upgradeCluster(String previous) throws Exception {
    application = ShardedApplication.class;
    for (String id : MEMBERS) {
      start(id, previous);
    }
    awaitRounds();
    for (String id : List.of("c", "a", "b")) {
      restart(id, PRESENT);
    }
    checkCarts();
  }

  /**
   * Returns the environments of the rolling restarts in docs/operations/secure.md. Three of them
   * turn the secret on, and two more replace it.
   */
  private static List<Map<String, String>> stepsOfTheSecret() {
    String secret = "PEKKO_RAFT_SECRET";
    String plainText = "PEKKO_RAFT_PLAIN_TEXT";
    String trust = "PEKKO_RAFT_TRUST_NETWORK";
    String first = GroupSecret.random();
    String second = GroupSecret.random();
    return List.of(
        Map.of(secret, first, plainText, "send", trust, "on"),
        Map.of(secret, first, plainText, "accept", trust, "on"),
        Map.of(secret, first),
        Map.of(secret, first + "," + second),
        Map.of(secret, second));
  }

  @Test
  @Tag("extended")
  @Timeout(value = 20, unit = TimeUnit.MINUTES) // Has fifteen restarts.
  void a_cluster_on_three_hosts_turns_the_secret_on_and_replaces_it_without_losing_an_event()
      throws Exception {
    Namespaces hosts = Namespaces.createForTest(MEMBERS);
    network = hosts;
    application = ShardedApplication.class;
    hosts.setVariables(Map.of());
    for (String id : MEMBERS) {
      start(id, classPath(Release.V0_6_0));
    }
    awaitRounds();
    for (Map<String, String> step : stepsOfTheSecret()) {
      hosts.setVariables(step);
      for (String id : List.of("c", "a", "b")) {
        restart(id, PRESENT);
      }
    }
    checkCarts();
  }

  /**
   * The release runs without TLS and without a token. Its clients get the token first, and the
   * servers get it with the upgrade. The clients check that their results are linearizable.
   */
  @Test
  @Tag("extended")
  @Timeout(value = 20, unit = TimeUnit.MINUTES) // Has fifteen restarts.
  void servers_on_three_hosts_turn_the_secret_on_and_replace_it_without_losing_a_write()
      throws Exception {
    Namespaces hosts = Namespaces.createForTest(MEMBERS);
    network = hosts;
    Path file = Files.writeString(directory.resolve("token"), "a-token-for-this-test");
    Map<String, String> token = Map.of("PEKKO_RAFT_HTTP_TOKEN_FILE", file.toString());
    try (MemberProcesses servers = new MemberProcesses(MEMBERS, directory, hosts)) {
      hosts.setVariables(Map.of());
      for (int node = 0; node < MEMBERS.size(); node++) {
        servers.start(node, List.of("-cp", classPath(Release.V0_6_0)));
      }
      hosts.setVariables(token);
      try (Clients clients = new Clients(servers, 1, CLIENTS, 0, directory)) {
        awaitOperations(clients);
        for (Map<String, String> step : stepsOfTheSecret()) {
          Map<String, String> variables = new HashMap<>(token);
          variables.putAll(step);
          hosts.setVariables(variables);
          for (int node = 0; node < MEMBERS.size(); node++) {
            servers.stop(node);
            clients.awaitProgress(clients.acknowledged() + OPERATIONS);
            clients.ask("restarts " + node, "noted");
            servers.start(node);
            awaitOperations(clients);
          }
        }
        Report verdict = clients.verdict();
        assertThat(verdict.number(0)).as("violations%s", clients.outputTail()).isZero();
        assertThat(verdict.number(4)).as("inconclusive linearizability checks").isZero();
      }
    }
    checkThatAllMessagesWereUnderstood(MEMBERS);
  }

  private static void awaitOperations(Clients clients) {
    clients.awaitReady(MEMBERS.size());
    clients.awaitProgress(clients.acknowledged() + OPERATIONS);
  }

  /** Checks that the carts hold the confirmed items, and no others. */
  private void checkCarts() throws IOException, InterruptedException {
    pauseAll();
    process("a").process().tell("read");
    await("a reads the carts", () -> process("a").said("cart").size() == ShardedApplication.CARTS);
    int items = 0;
    for (Report cart : process("a").said("cart")) {
      items += cart.fields().size() - 1;
      assertThat(cart.fields().stream().skip(1))
          .as("the items of cart %s", cart.text(0))
          .doesNotHaveDuplicates()
          .containsAll(
              rounds.stream()
                  .filter(round -> round.text(0).equals(cart.text(0)))
                  .map(round -> round.text(1))
                  .toList());
    }
    assertThat(items).as("all items").isEqualTo(rounds.size());
    checkThatAllMessagesWereUnderstood(MEMBERS);
  }

  private void pauseAll() throws InterruptedException {
    running.values().forEach(one -> one.process().tell("pause"));
    for (String id : running.keySet()) {
      await(id + " pauses", () -> !process(id).said("paused").isEmpty());
    }
  }

  private void checkThatAllMessagesWereUnderstood(List<String> ids) throws IOException {
    for (String id : ids) {
      assertThat(Files.readAllLines(log(id)))
          .as("the log of %s", id)
          .noneMatch(line -> line.contains("is dropped") || line.contains("cannot be read"));
    }
  }

  /**
   * Checks that each addition to the counter took effect once, and that the lock had one holder at
   * a time.
   */
  private void checkRounds() {
    assertThat(rounds.stream().map(round -> round.number(0)).sorted())
        .as("the values of the counter")
        .containsExactlyElementsOf(LongStream.rangeClosed(1, rounds.size()).boxed().toList());
    assertThat(
            rounds.stream()
                .sorted(Comparator.comparingLong(round -> round.number(1)))
                .map(round -> round.number(2)))
        .as("the values that the holders of the lock read, in the order of their tokens")
        .containsExactlyElementsOf(LongStream.range(0, rounds.size()).boxed().toList());
  }

  private void checkWatch(String id) throws InterruptedException {
    await(id + " sees all keys", () -> process(id).said("saw").size() >= rounds.size());
    List<String> written = rounds.stream().map(round -> "key-" + round.number(0)).toList();
    board.change(() ->
        assertThat(process(id).said("saw").stream().map(saw -> saw.text(0)))
            .as("what %s saw", id)
            .containsExactlyInAnyOrderElementsOf(written));
  }

  private void letLead(String id) throws InterruptedException {
    MEMBERS.forEach(member -> process(member).process().tell("leader " + id));
    await(id + " leads", () -> process(id).lastStatusHas(0, true));
    awaitRounds();
  }

  private void restart(String id, String classPath) throws IOException, InterruptedException {
    stop(id);
    awaitRounds();
    start(id, classPath);
    awaitRounds();
  }

  private void awaitRounds() throws InterruptedException {
    Map<String, Integer> before = new TreeMap<>();
    board.change(() -> running.forEach((id, one) -> before.put(id, one.said("round").size())));
    for (Map.Entry<String, Integer> one : before.entrySet()) {
      await(
          one.getKey() + " makes progress",
          () -> process(one.getKey()).said("round").size() >= one.getValue() + ROUNDS);
    }
  }

  private void stop(String id) throws InterruptedException {
    Running one = process(id);
    board.change(() -> assertThat(one.said("forgotten")).as("watch of %s", id).isEmpty());
    one.process().tell("stop");
    await(id + " stops", () -> !one.said("stopped").isEmpty());
    one.process().awaitEnd(PATIENCE);
    running.remove(id);
  }

  private void start(String id, String classPath) throws IOException, InterruptedException {
    String more = "";
    if (application == ShardedApplication.class) {
      more = clusterConfiguration(id);
    }
    Path file = Files.writeString(directory.resolve(id + ".conf"), configuration(id) + more);
    List<Report> reports = new ArrayList<>();
    ChildProcess process =
        ChildProcess.start(
            network == null ? List.of() : Objects.requireNonNull(network.around().get(id)),
            Stream.concat(MemberProcesses.SHORT_LIVED.stream(), Stream.of("-cp", classPath))
                .toList(),
            application,
            List.of(id, file.toString()),
            log(id),
            report -> board.change(() -> note(id, report, reports)));
    running.put(id, new Running(process, reports));
    await(id + " starts", () -> !process(id).said("code").isEmpty());
    board.change(() ->
        assertThat(Path.of(URI.create(reports.get(0).text(0))).startsWith(builds))
            .as("%s runs a release", id)
            .isEqualTo(!classPath.equals(PRESENT)));
  }

  private void note(String id, Report report, List<Report> reports) {
    reports.add(report);
    if (report.kind().equals("round")) {
      rounds.add(report);
    } else if (report.kind().equals("failed")) {
      failures.add(id + ": " + String.join(" ", report.fields()));
    }
  }

  private String configuration(String id) {
    boolean isMember = MEMBERS.contains(id);
    String members =
        MEMBERS.stream()
            .map(
                one -> "{ id = %s, host = \"%s\", port = %d }".formatted(one, host(one), port(one)))
            .collect(Collectors.joining(", "));
    return """
    include classpath("pekko-raft-application.conf")
    pekko.actor.provider = remote
    pekko.remote.artery.canonical { hostname = "%s", port = %d }
    pekko-raft.node { id = "%s", data-dir = "%s", members = [ %s ] }
    pekko-raft.retained-log-bytes = 8 KiB
    pekko-raft.persistence.journal.segment-size = 1 MiB
    """
        .formatted(
            host(id), port(id), isMember ? id : "", isMember ? directory.resolve(id) : "", members);
  }

  /** The first node forms the Cluster, and every other one joins the running nodes. */
  private String clusterConfiguration(String node) {
    String seeds =
        (running.isEmpty() ? Stream.of(node) : running.keySet().stream())
            .map(id -> "\"" + address(id) + "\"")
            .collect(Collectors.joining(", "));
    return Shop.SETTINGS
        + """
        include classpath("pekko-raft-cluster.conf")
        include classpath("pekko-raft-secret.conf")
        pekko.actor.provider = cluster
        pekko.cluster.seed-nodes = [ %s ]
        pekko.cluster.sharding.number-of-shards = 6
        """
            .formatted(seeds);
  }

  private String address(String id) {
    return "pekko://shop@" + host(id) + ":" + port(id);
  }

  private String host(String id) {
    return network == null ? "127.0.0.1" : network.host(id);
  }

  private int port(String id) {
    return ports.get(ALL.indexOf(id));
  }

  private Path log(String id) {
    return directory.resolve(id + ".log");
  }

  private Running process(String id) {
    return Objects.requireNonNull(running.get(id), id);
  }

  private void await(String what, BooleanSupplier condition) throws InterruptedException {
    boolean reached = board.await(() -> !failures.isEmpty() || condition.getAsBoolean(), PATIENCE);
    board.change(() -> assertThat(failures).as("until %s; logs in %s", what, directory).isEmpty());
    assertThat(reached).as("%s; logs in %s", what, directory).isTrue();
  }
}
