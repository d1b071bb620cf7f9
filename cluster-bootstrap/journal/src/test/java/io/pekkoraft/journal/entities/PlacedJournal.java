package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.SimulatedEntities.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.journal.JournalPlacement;
import io.pekkoraft.journal.RaftJournal;
import io.pekkoraft.journal.protocol.Partitioning;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * A simulated journal with three replicas per partition. Nodes a, b and c are the founders. Nodes
 * d, e and f join when they are started, and node g is a client. There are three zones, with the
 * nodes (a, d), (b, e) and (c, f). A string of ids such as "abc" names one node with each letter.
 */
final class PlacedJournal implements AutoCloseable {
  static final String CLIENT = "g";

  final ApplicationCluster cluster;
  final SimulatedEntities entities;
  private final int partitions;

  PlacedJournal(int partitions) {
    this(partitions, "");
  }

  /**
   * Starts the journal with extra settings for the founders.
   *
   * @param founderSettings further settings for a, b and c
   */
  PlacedJournal(int partitions, String founderSettings) {
    this(partitions, founderSettings, "");
  }

  /**
   * Starts the journal with extra settings for the founders and for all processes.
   *
   * @param commonSettings further settings for all processes
   */
  PlacedJournal(int partitions, String founderSettings, String commonSettings) {
    this(partitions, founderSettings, commonSettings, cluster -> {});
  }

  /**
   * Starts the journal, and lets the test prepare the cluster.
   *
   * @param first code that runs before the journal forms
   */
  PlacedJournal(
      int partitions,
      String founderSettings,
      String commonSettings,
      Consumer<ApplicationCluster> first) {
    this.partitions = partitions;
    ApplicationTestKit kit =
        SimulatedEntities.KIT
            .processes(7)
            .config(commonSettings)
            .config(
                "pekko-raft { heartbeat-interval = 100 ms, journal.partitions = "
                    + partitions
                    + " }");
    for (String id : each("abc")) {
      kit = kit.config(id, settings(id, "abc", false) + founderSettings);
    }
    for (String id : each("def")) {
      kit = kit.config(id, "pekko-raft.journal.enabled = off");
    }
    cluster =
        kit.config(
                CLIENT,
                settings(CLIENT, "abc", false) + "pekko-raft.node { id = \"\", data-dir = \"\" }")
            .start();
    first.accept(cluster);
    entities = new SimulatedEntities(cluster);
    for (String id : each("def")) {
      cluster.crash(id);
      cluster.configure(id, settings(id, "abc" + id, true));
    }
    entities.awaitReady("a");
  }

  static List<String> each(String letters) {
    return letters.chars().mapToObj(Character::toString).toList();
  }

  static String settings(String id, String listed, boolean joins) {
    List<String> members =
        each(listed).stream()
            .map(one -> "{ id = %s, host = %s, port = 2551 }".formatted(one, one))
            .toList();
    return "pekko-raft.journal { enabled = on, replicas = 3, zone = z%d }\npekko-raft.node { members = %s, join = %b }\n"
        .formatted(id.charAt(0) % 3, members, joins);
  }

  <T> T ask(String at, Function<RaftJournal, CompletionStage<T>> request) {
    return entities.await(cluster.on(at, system -> request.apply(RaftJournal.get(system))));
  }

  JournalPlacement placement() {
    return ask(CLIENT, journal -> journal.placement(LIMIT));
  }

  void retire(String ids) {
    each(ids).forEach(id -> ask(CLIENT, journal -> journal.retire(id, LIMIT)));
  }

  /** Starts processes, and waits until they are storage nodes. */
  void add(String ids) {
    each(ids).forEach(cluster::start);
    await(now ->
        now.nodes().stream().map(JournalPlacement.StorageNode::id).toList().containsAll(each(ids)));
  }

  JournalPlacement await(Predicate<JournalPlacement> condition) {
    Duration end = cluster.now().plus(LIMIT);
    JournalPlacement now = placement();
    while (!condition.test(now)) {
      assertThat(cluster.now()).as(now::toString).isLessThan(end);
      cluster.elapse(Duration.ofMillis(100));
      now = placement();
    }
    return now;
  }

  /**
   * Waits until no partition is moving, and each running node is ready and stores exactly the
   * partitions that are assigned to it.
   */
  JournalPlacement settle() {
    return await(now ->
        now.isSettled()
            && now.nodes().stream()
                .filter(node -> cluster.isRunning(node.id()))
                .allMatch(node ->
                    onDisk(node.id()).equals(node.partitions()) && health(node.id()).ready()));
  }

  List<String> onDisk(String id) {
    List<String> directories = cluster.machine(id).disk().directories("/data");
    return new Partitioning("journal", partitions)
        .groups().stream().filter(name -> directories.contains("group-" + name)).toList();
  }

  RaftHealth health(String id) {
    return entities.await(cluster.on(id, system -> PekkoRaft.get(system).health()));
  }

  RaftMember member(String id, String group) {
    return PekkoRaft.get(cluster.system(id)).group(group).orElseThrow();
  }

  /** Appends to one diary in each partition, and returns their texts. */
  List<String> append(String at, String event) {
    return IntStream.range(0, partitions)
        .mapToObj(i -> entities.diary(at, SteadyDiaries.idIn(i, partitions, "shared")))
        .map(diary -> entities.await(diary.append(event)))
        .toList();
  }

  /**
   * Makes every journal member on these nodes take a snapshot, which commits its store. Their logs
   * then no longer begin at the first entry.
   */
  void commit(String ids) {
    for (String id : each(ids)) {
      RaftJournal.get(cluster.system(id))
          .members()
          .forEach(member -> ask(id, journal -> member.snapshot(LIMIT)));
    }
  }

  void restart(String id) {
    cluster.crash(id);
    cluster.start(id);
  }

  void wipe(String id) {
    if (cluster.isRunning(id)) {
      cluster.crash(id);
    }
    cluster.machine(id).disk().wipe();
  }

  @Override
  public void close() {
    cluster.close();
  }
}
