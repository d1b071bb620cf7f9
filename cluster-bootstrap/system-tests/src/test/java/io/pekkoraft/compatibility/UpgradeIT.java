package io.pekkoraft.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.cluster.Release;
import io.pekkoraft.failover.Board;
import io.pekkoraft.failover.ChildProcess;
import io.pekkoraft.failover.Report;
import io.pekkoraft.failover.torture.Freeze;
import io.pekkoraft.linearizability.MemberProcesses;
import io.pekkoraft.structures.Structures;
import io.pekkoraft.testing.Frozen;
import io.pekkoraft.testing.Program;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs members of a release together with members of the current build, and upgrades them one by
 * one. The release is built from the Git history. CI tests the newest release, and the extended
 * tests cover the older ones.
 */
class UpgradeIT {
  private static final List<String> MEMBERS = List.of("a", "b", "c");
  private static final List<String> ALL = List.of("a", "b", "c", "old-client", "new-client");
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  /**
   * With the downing timeouts of 0.3.0, a node that has lost contact stops its entities or is
   * expelled well within this time.
   */
  private static final Duration BEYOND_OLD_TIMES = Duration.ofSeconds(8);

  /** With the current timeouts, a silent node is expelled only long after this time. */
  private static final Duration WITHIN_NEW_TIMES = Duration.ofSeconds(25);

  /**
   * The number of workload rounds that each process completes between two upgrade steps. It is
   * enough to trigger log compaction.
   */
  private static final int ROUNDS = 10;

  private static final String PRESENT = Program.CLASS_PATH;

  // The fields of a status report of IdleApplication.
  private static final int LEADS = 0;
  private static final int READY = 1;
  private static final int ASLEEP = 2;
  private static final int FURTHER_LED = 3;

  private static final String SLEEP_AND_SPREAD =
      """
      pekko-raft.sleep.after = 200 ms
      pekko-raft.spread-leaders { enabled = on, steady-for = 1 s, except = [idle] }
      """;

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

  /** The nodes that are expected to end. */
  private final Set<String> expelled = new HashSet<>();

  private Class<?> application = UpgradedApplication.class;
  private String downingSettings = "";
  private int writes;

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
  void endAll() {
    running.values().forEach(one -> one.process().end());
  }

  @Test
  @Tag("slow")
  void members_of_the_newest_release_are_upgraded_one_by_one() throws Exception {
    upgradeMembers(classPath(Release.newest()));
  }

  /** Members of 0.1.0 cannot communicate with later versions. */
  static List<Release> olderReleases() {
    return Release.since(Release.V0_2_0).stream().filter(one -> one != Release.newest()).toList();
  }

  @ParameterizedTest
  @MethodSource("olderReleases")
  @Tag("extended")
  void members_of_an_older_release_are_upgraded_one_by_one(Release release) throws Exception {
    upgradeMembers(classPath(release));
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

  static List<Release> olderReleasesWithTheJournal() {
    return olderReleases().stream().filter(Release.since(Release.V0_3_0)::contains).toList();
  }

  @ParameterizedTest
  @MethodSource("olderReleasesWithTheJournal")
  @Tag("extended")
  void a_cluster_application_of_an_older_release_is_upgraded_node_by_node(Release release)
      throws Exception {
    upgradeCluster(classPath(release));
  }

  /**
   * The nodes run sharded persistent entities with the replicated journal and node leases ({@link
   * ShardedApplication}). Every entity (a shopping cart) moves to another node at least once, and
   * recovers from the events that the other version has stored.
   */
  private void upgradeCluster(String previous) throws Exception {
    application = ShardedApplication.class;
    // A long downing timeout lets 0.3.0 run on a slow machine. It does not slow the test down,
    // because no node is killed.
    downingSettings = "pekko-raft.downing.stop-after = 20 s\n";
    for (String id : MEMBERS) {
      start(id, previous);
    }
    awaitRounds();
    for (String id : List.of("c", "a", "b")) {
      restart(id, PRESENT);
    }
    checkCarts(0);
  }

  /**
   * In 0.3.0, the leader of the coordination group expels a silent node after 1.6 s. While any
   * voter runs that version, an upgraded node that loses contact must therefore stop its entities
   * within that time. An upgraded leader uses the new, longer timeout for nodes of both versions.
   */
  @Test
  @Tag("extended")
  void nodes_keep_the_downing_timeouts_of_0_3_0_until_the_last_voter_is_upgraded()
      throws Exception {
    String previous = classPath(Release.V0_3_0);
    application = ShardedApplication.class;
    for (String id : MEMBERS) {
      start(id, previous);
    }
    awaitRounds();
    expelByFreeze("b", previous);

    restart("c", PRESENT);
    expelByFreeze("c", PRESENT);
    assertThat(stopsWhileOthersFreeze("c")).as("beside two old voters").isTrue();

    restart("a", PRESENT);
    Freeze.of("b", process("b").process().pid(), BEYOND_OLD_TIMES);
    awaitRounds(); // Fails if a node has exited.
    assertThat(stopsWhileOthersFreeze("a")).as("beside one old voter").isTrue();

    restart("b", PRESENT);
    awaitRounds();
    Freeze.of("c", process("c").process().pid(), BEYOND_OLD_TIMES);
    awaitRounds(); // Fails if a node has exited.
    assertThat(stopsWhileOthersFreeze("a")).as("beside new voters").isFalse();
    checkCarts(2);
  }

  /** Freezes the node until the others have removed it, and starts it again when it has ended. */
  @SuppressWarnings("try") // The resource only delimits the freeze.
  private void expelByFreeze(String id, String classPath) throws Exception {
    Running victim = process(id);
    Running other = process(id.equals("a") ? "b" : "a");
    board.change(
        () -> {
          expelled.add(id);
          other.reports().clear();
        });
    try (Frozen frozen = Frozen.of(victim.process().pid())) {
      BooleanSupplier isRemoved =
          () -> other.said("removed").stream().anyMatch(one -> one.text(0).equals(address(id)));
      assertThat(board.await(isRemoved, WITHIN_NEW_TIMES))
          .as("%s is expelled with the old times; logs in %s", id, directory)
          .isTrue();
      running.remove(id);
      awaitRounds();
    } finally {
      running.put(id, victim); // Lets endAll() kill the process if the test fails.
    }
    await(id + " ends", () -> !victim.process().isAlive() || !victim.said("failed").isEmpty());
    kill(id);
    victim.process().awaitEnd(PATIENCE);
    board.change(() -> expelled.remove(id));
    start(id, classPath);
    awaitRounds();
  }

  @SuppressWarnings("try") // The resources only delimit the freezes.
  private boolean stopsWhileOthersFreeze(String id) throws Exception {
    List<String> others = MEMBERS.stream().filter(other -> !other.equals(id)).toList();
    long before = stops(id);
    boolean stopped;
    try (Frozen first = Frozen.of(process(others.get(0)).process().pid());
        Frozen second = Frozen.of(process(others.get(1)).process().pid())) {
      Waiting.letPass(BEYOND_OLD_TIMES);
      stopped = stops(id) > before;
    }
    awaitRounds();
    return stopped;
  }

  private long stops(String id) throws IOException {
    return Files.readAllLines(log(id)).stream()
        .filter(line -> line.matches(".*(has stopped|stops) its entities.*"))
        .count();
  }

  /**
   * Checks that the carts hold all confirmed items, plus at most one unconfirmed item per expelled
   * process.
   */
  private void checkCarts(int expulsions) throws IOException, InterruptedException {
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
    assertThat(items).as("all items").isBetween(rounds.size(), rounds.size() + expulsions);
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

  /** Runs {@link IdleApplication}, with sleep and leader balancing enabled on the current build. */
  @Test
  @Tag("extended")
  void an_idle_group_sleeps_only_while_no_member_of_0_2_0_runs() throws Exception {
    String previous = classPath(Release.V0_2_0);
    application = IdleApplication.class;
    start("a", PRESENT);
    start("b", PRESENT);
    start("c", previous);
    requireAwakeUnder("c");
    requireAwakeUnder("a");

    kill("c");
    start("c", PRESENT);
    await(
        "the leaders are even",
        () -> MEMBERS.stream().allMatch(id -> process(id).lastStatusHas(FURTHER_LED, 2)));
    awaitAll("sleep", ASLEEP);
    write("c");
    board.change(() -> running.values().forEach(one -> one.reports().clear()));
    awaitAll("sleep again", ASLEEP);
    await(
        "a leads in its sleep",
        () -> process("a").lastStatusHas(LEADS, true) && process("a").lastStatusHas(ASLEEP, true));

    MEMBERS.forEach(id -> process(id).process().tell("leader any"));
    kill("a");
    // The loss of the leader must wake the followers. Otherwise they would sleep for 35 s.
    assertThat(board.await(this::hasLeader, Duration.ofSeconds(20)))
        .as("a leader is elected without a request; logs in %s", directory)
        .isTrue();
    write("b");
    awaitAll("sleep without a", ASLEEP);

    // Downgrade node a. The others still assume that it supports sleep, and may send it
    // wake-up messages that it cannot decode.
    start("a", previous);
    requireAwakeUnder("b");
    write("a");
    await(
        "the old member leads its share of the groups",
        () -> process("a").said("status").stream().anyMatch(one -> one.number(FURTHER_LED) >= 2));
  }

  private boolean hasLeader() {
    return running.values().stream().anyMatch(one -> one.lastStatusHas(LEADS, true));
  }

  /**
   * Checks that no member sleeps during 40 status reports, which take ten times as long as {@code
   * sleep.after}.
   */
  private void requireAwakeUnder(String leader) throws InterruptedException {
    awaitAll("are ready", READY);
    MEMBERS.forEach(id -> process(id).process().tell("leader " + leader));
    await(leader + " leads", () -> process(leader).lastStatusHas(LEADS, true));
    write(leader);
    board.change(() -> running.values().forEach(one -> one.reports().clear()));
    await("the group has been idle", () -> process(leader).said("status").size() >= 40);
    awaitAll("are still ready", READY);
    board.change(
        () ->
            assertThat(MEMBERS)
                .as("the members stay awake")
                .allMatch(
                    id ->
                        process(id).said("sleeps").isEmpty()
                            && process(id).lastStatusHas(ASLEEP, false)));
  }

  private void awaitAll(String what, int field) throws InterruptedException {
    await(
        "all " + what,
        () -> running.values().stream().allMatch(one -> one.lastStatusHas(field, true)));
  }

  private void write(String id) throws InterruptedException {
    writes++;
    String answer = "wrote-" + writes;
    process(id).process().tell("write " + writes);
    await(id + " writes", () -> !process(id).said(answer).isEmpty());
    board.change(
        () ->
            assertThat(process(id).said(answer).get(0).number(0))
                .as("the writes that are kept")
                .isEqualTo(writes));
  }

  private void kill(String id) {
    process(id).process().end();
    running.remove(id);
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
    board.change(
        () ->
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
    } else if (application == IdleApplication.class && classPath.equals(PRESENT)) {
      more = SLEEP_AND_SPREAD;
    }
    Path file = Files.writeString(directory.resolve(id + ".conf"), configuration(id) + more);
    List<Report> reports = new ArrayList<>();
    ChildProcess process =
        ChildProcess.start(
            List.of(),
            Stream.concat(MemberProcesses.SHORT_LIVED.stream(), Stream.of("-cp", classPath))
                .toList(),
            application,
            List.of(id, file.toString()),
            log(id),
            report -> board.change(() -> note(id, report, reports)));
    running.put(id, new Running(process, reports));
    await(id + " starts", () -> !process(id).said("code").isEmpty());
    board.change(
        () ->
            assertThat(Path.of(URI.create(reports.get(0).text(0))).startsWith(builds))
                .as("%s runs a release", id)
                .isEqualTo(!classPath.equals(PRESENT)));
  }

  private void note(String id, Report report, List<Report> reports) {
    reports.add(report);
    if (report.kind().equals("round")) {
      rounds.add(report);
    } else if (report.kind().equals("failed") && !expelled.contains(id)) {
      failures.add(id + ": " + String.join(" ", report.fields()));
    }
  }

  private String configuration(String id) {
    boolean isMember = MEMBERS.contains(id);
    String members =
        MEMBERS.stream()
            .map(one -> "{ id = %s, host = \"127.0.0.1\", port = %d }".formatted(one, port(one)))
            .collect(Collectors.joining(", "));
    return """
    include classpath("pekko-raft-application.conf")
    pekko.actor.provider = remote
    pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %d }
    pekko-raft.node { id = "%s", data-dir = "%s", members = [ %s ] }
    pekko-raft.retained-log-bytes = 8 KiB
    pekko-raft.persistence.journal.segment-size = 1 MiB
    """
        .formatted(port(id), isMember ? id : "", isMember ? directory.resolve(id) : "", members);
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
        pekko.actor.provider = cluster
        pekko.cluster.seed-nodes = [ %s ]
        pekko.cluster.sharding.number-of-shards = 6
        """
            .formatted(seeds)
        + downingSettings;
  }

  private String address(String id) {
    return "pekko://shop@127.0.0.1:" + port(id);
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
