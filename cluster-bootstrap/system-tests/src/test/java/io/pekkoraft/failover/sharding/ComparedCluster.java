package io.pekkoraft.failover.sharding;

import io.pekkoraft.failover.Report;
import io.pekkoraft.failover.torture.Namespaces;
import io.pekkoraft.testing.Frozen;
import io.pekkoraft.testing.Postgresql;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * One of the two clusters of {@link ResolverComparisonIT}: three nodes with their own network and
 * database. Its methods inject the faults.
 *
 * <p>Before each fault, every node has a third of the entities and projections. The {@link #leader}
 * leads the groups and is also the oldest node, so it hosts the singletons and shard coordinators.
 */
final class ComparedCluster implements AutoCloseable {
  static final int SHARDS = 6;
  static final List<String> IDS = ShardedCluster.ids(3);
  static final List<String> ENTITIES = ShardedNode.entities(SHARDS, true);
  static final int WRITE_EVERY_MILLIS = 70;

  /** The steps that inject a fault into a cluster. */
  interface Script {
    void play(ComparedCluster cluster) throws Exception;
  }

  /**
   * @param defects safety violations, which no fault may cause
   */
  record Outcome(Map<Loss, Long> losses, List<String> defects) {}

  private final Downing downing;
  private final Path directory;
  private final Namespaces network = Namespaces.createForTest(IDS);
  private final Postgresql database;
  private final ShardedCluster cluster;
  private final Trace trace = new Trace();

  /** The node at which each instance of a projection has last handled an event. */
  private final Map<List<String>, String> projections = new ConcurrentHashMap<>();

  private final Set<String> withDelayedFlush = ConcurrentHashMap.newKeySet();
  private final Set<String> faulted = new HashSet<>();
  private String leader = "";
  private int appVersion = 1;

  ComparedCluster(Downing downing, Path logs, Path forDatabase) throws IOException {
    this.downing = downing;
    directory = Files.createDirectory(logs.resolve(downing.id()));
    database = new Postgresql(forDatabase, network.aroundResource(), Namespaces.RESOURCE_HOST);
    cluster = new ShardedCluster(network.members(), network.around(), directory, SHARDS, 0);
    cluster.configure(downing, appVersion);
    cluster.compareWith(
        "jdbc:postgresql://%s:%d/postgres?user=raft"
            .formatted(Namespaces.RESOURCE_HOST, database.port()),
        this::hear);
    cluster.writeEvery(WRITE_EVERY_MILLIS);
  }

  private void hear(String node, Report report) {
    switch (report.kind()) {
      case "handling" -> projections.put(report.fields(), node);
      case "delayed" -> withDelayedFlush.add(node);
      default -> trace.hear(node, report);
    }
  }

  /**
   * Ends the previous fault, restarts the processes that have ended, and makes the oldest node the
   * leader.
   */
  void prepare() throws IOException, InterruptedException {
    network.heal();
    if (cluster.running().isEmpty()) {
      cluster.close();
    }
    cluster.settle();
    IDS.forEach(id -> cluster.process(id).tell("slow 0"));
    projections.clear();
    await("each node has its share", () -> IDS.stream().allMatch(this::hasItsShare));
    leader = cluster.history.host(ShardedNode.SINGLETON);
    cluster.letLead(leader, downing == Downing.SBR ? List.of("journal") : ShardedNode.GROUPS);
    long since = System.nanoTime();
    await("all entities answer", () -> trace.answers(IDS, ENTITIES, since));
  }

  private boolean hasItsShare(String node) {
    List<String> entities = new ArrayList<>(trace.entitiesAt(node));
    entities.removeAll(List.of(ShardedNode.SINGLETON, Plain.STREAMING));
    return entities.size() == 2 * SHARDS / IDS.size()
        && Collections.frequency(projections.values(), node) == (downing == Downing.SBR ? 1 : 2);
  }

  /** Runs the script, and counts losses until the remaining nodes form one working Cluster. */
  Outcome play(Script script) throws Exception {
    long repeatedBefore = repeatedEvents(JdbcProjections.STOCK);
    long fencedBefore = repeatedEvents(JdbcProjections.FENCED);
    List<String> knownViolations = cluster.history.violationsOnAnyMachine();
    faulted.clear();
    trace.begin();
    script.play(this);
    awaitAnswers();
    List<String> defects = new ArrayList<>(cluster.history.violationsOnAnyMachine());
    defects.removeAll(knownViolations);
    if (repeatedEvents(JdbcProjections.FENCED) > fencedBefore) {
      defects.add("a fenced projection has committed an event twice");
    }
    IDS.stream()
        .filter(id -> !cluster.process(id).isAlive() && cluster.process(id).exitCode() == 0)
        .forEach(id -> defects.add(id + " has ended with the exit code 0"));
    Map<Loss, Long> losses =
        trace.losses(IDS.stream().filter(id -> !faulted.contains(id)).toList());
    losses.put(Loss.REPEATED_EVENTS, repeatedEvents(JdbcProjections.STOCK) - repeatedBefore);

    return new Outcome(losses, defects);
  }

  private void awaitAnswers() {
    long since = System.nanoTime();
    await(
        "the remaining nodes form one Cluster and its entities answer",
        () -> {
          List<String> running = cluster.running();
          // With only one node left, the journal has no majority. The downing provider is not to
          // blame for that, so only the entities without persistence have to answer.
          List<String> entities =
              ENTITIES.stream()
                  .filter(entity -> running.size() > 1 || entity.startsWith(Plain.PREFIX))
                  .toList();
          return cluster.isOneCluster(running, since) && trace.answers(running, entities, since);
        });
  }

  private long repeatedEvents(String projection) {
    return Long.parseLong(database.query(JdbcProjections.repeatedEvents(projection)));
  }

  private void await(String what, Callable<Boolean> condition) {
    Waiting.until(
        Waiting.await(what).atMost(ShardedCluster.PATIENCE).pollInterval(Duration.ofMillis(100)),
        condition,
        () ->
            "The logs are in %s. The entities are %s, and the projections %s"
                .formatted(directory, IDS.stream().map(trace::entitiesAt).toList(), projections));
  }

  String leader() {
    return leader;
  }

  String follower() {
    return cluster.others(leader).get(0);
  }

  String otherFollower() {
    return cluster.others(leader).get(1);
  }

  void pass(int seconds) {
    Waiting.letPass(Duration.ofSeconds(seconds));
  }

  void crash(String node) {
    faulted.add(node);
    cluster.process(node).end();
  }

  /**
   * Congests the nodes' outgoing links for 40 s. That is longer than a node without a node lease
   * waits before it stops its entities.
   */
  void congest(Congestion congestion, List<String> nodes) {
    if (nodes.size() < IDS.size()) {
      faulted.addAll(nodes);
    }
    congestion.play(network, nodes, Duration.ofSeconds(40));
  }

  void freeze(int seconds, String node) {
    whileFrozen(node, () -> pass(seconds));
  }

  @SuppressWarnings("try") // the try block only limits how long the freeze lasts
  void whileFrozen(String node, Runnable steps) {
    faulted.add(node);
    try (Frozen frozen = Frozen.of(cluster.process(node).pid())) {
      trace.freezes(node, System.nanoTime());
      steps.run();
    }
  }

  /**
   * Drops packets until {@link #heal} or the end of the fault. The two given nodes have the numbers
   * 0 and 1 in the {@link Cut}.
   */
  void cut(Cut shape, String first, String second) throws IOException {
    List<String> order = Stream.concat(Stream.of(first, second), IDS.stream()).distinct().toList();
    faulted.addAll(
        switch (shape) {
          case ISOLATED, DEAF, MUTE -> List.of(first);
          case ONE_LINK, ONE_WAY -> List.of(first, second);
          default -> IDS;
        });
    shape.apply(network, order);
    pass(10); // long enough for Pekko's failure detector to notice the cut
  }

  /** Cuts the node off by a firewall, which makes it look like a crashed process. */
  void reset(String node) throws IOException {
    faulted.add(node);
    network.reset(node);
    pass(10);
  }

  void heal() throws IOException {
    network.heal();
  }

  /** Delays each flush on these nodes until the end of the fault. */
  void slowDisks(int millis, List<String> nodes) {
    withDelayedFlush.clear();
    nodes.forEach(id -> cluster.process(id).tell("slow " + millis));
    await("the disks are slow", () -> withDelayedFlush.containsAll(nodes));
  }

  /**
   * Restores the disks' speed once all entities have answered. With slow disks, persistent entities
   * get requests faster than they can store them. If the disks stayed slow, the growing queues
   * would turn a small random difference in the length of the journal's election into a large
   * difference in the results.
   */
  void endSlowDisksAfterAnswersSince(long nanos) {
    await("all entities answer", () -> trace.answers(cluster.running(), ENTITIES, nanos));
    cluster.running().forEach(id -> cluster.process(id).tell("slow 0"));
  }

  /**
   * Starts entities whose factory is slow, which keeps the node's shards of {@link Plain} entities
   * busy for the given time.
   */
  void startSlowEntities(int seconds, String node) {
    faulted.add(node);
    trace.entitiesAt(node).stream()
        .filter(entity -> entity.startsWith(Plain.PREFIX) && !entity.equals(Plain.STREAMING))
        .forEach(shard -> cluster.process(node).tell("crowd %d %s".formatted(seconds, shard)));
    pass(seconds);
  }

  void blockDefaultDispatcher(int seconds, String node) {
    faulted.add(node);
    cluster.process(node).tell("block " + seconds);
    pass(seconds);
  }

  /** Stops the nodes' writes, and then sends SIGTERM to all of them together. */
  void stop(List<String> nodes) {
    faulted.addAll(nodes);
    for (String id : nodes) {
      cluster.process(id).tell("write 0");
      cluster.process(id).terminate();
    }
    nodes.forEach(id -> cluster.process(id).awaitEnd(ShardedCluster.PATIENCE));
    awaitAnswers();
  }

  /** Restarts the nodes one by one. The oldest node comes last, as Pekko advises. */
  void rollingUpdate() throws IOException, InterruptedException {
    cluster.configure(downing, ++appVersion);
    for (String id : List.of(follower(), otherFollower(), leader)) {
      stop(List.of(id));
      cluster.settle();
    }
  }

  /** Kills all processes, so that the next fault begins with a new Cluster. */
  void abandon() {
    cluster.close();
  }

  @Override
  public void close() throws IOException {
    try (network;
        database) {
      cluster.close();
    }
  }
}
