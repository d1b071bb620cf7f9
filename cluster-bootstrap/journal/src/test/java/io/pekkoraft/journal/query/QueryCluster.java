package io.pekkoraft.journal.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.callback.Completions;
import io.pekkoraft.cluster.BackedUpGroups;
import io.pekkoraft.journal.RaftJournal;
import io.pekkoraft.journal.RaftReadJournal;
import io.pekkoraft.journal.admin.JournalAdmin;
import io.pekkoraft.journal.admin.JournalAdminException;
import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.group.JournalGroup;
import io.pekkoraft.journal.plugin.Payloads;
import io.pekkoraft.journal.protocol.EntityEvent;
import io.pekkoraft.journal.protocol.Partitioning;
import io.pekkoraft.journal.protocol.SerializedValue;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/** A journal on the simulated processes a, b and c. Query pages have at most three items. */
final class QueryCluster implements AutoCloseable {
  static final Duration LIMIT = Duration.ofSeconds(60);
  static final List<String> MEMBERS = List.of("a", "b", "c");

  /** The items that a stream has delivered so far, and the stream's completion. */
  record Running<T>(List<T> items, CompletableFuture<Done> ended) {}

  final ApplicationCluster cluster;

  QueryCluster(ApplicationTestKit kit) {
    cluster = kit.start();
    ask("a", system -> RaftJournal.get(system).whenReady(LIMIT));
  }

  static ApplicationTestKit configured(ApplicationTestKit kit) {
    return kit.config(
        """
        include classpath("pekko-raft-journal.conf")
        pekko.loglevel = OFF
        pekko-raft.journal.query.page-size = 3
        """);
  }

  static ApplicationTestKit kit() {
    return configured(ApplicationTestKit.of(system -> {}));
  }

  /**
   * Returns a kit in which node a has the only member of each partition, and node b is a client.
   */
  static ApplicationTestKit partitioned(int partitions, String settingsOfMember) {
    String members = "pekko-raft.node.members = [{ id = a, host = a, port = 2551 }]\n";
    return kit()
        .processes(2)
        .config("pekko-raft.journal.partitions = " + partitions)
        .config("a", members + settingsOfMember)
        .config("b", members + "pekko-raft.node { id = \"\", data-dir = \"\" }");
  }

  static String idIn(Partitioning partitioning, String type, int partition) {
    return Stream.iterate(0, i -> i + 1)
        .map(i -> type + "|" + i)
        .filter(id -> partitioning.ofId(id) == partition)
        .findFirst()
        .orElseThrow();
  }

  <T> T ask(String at, Function<ActorSystem<?>, CompletionStage<T>> request) {
    return cluster.await("an answer", LIMIT, cluster.on(at, request));
  }

  <T> Optional<T> find(String at, Function<ActorSystem<?>, CompletionStage<Optional<T>>> request) {
    return ask(at, request);
  }

  Throwable failureOf(CompletionStage<?> stage) {
    Throwable failure =
        cluster.await(
            "a failure",
            LIMIT,
            stage.handleAsync(
                (result, thrown) ->
                    Objects.requireNonNullElse(thrown, new AssertionError("it has succeeded")),
                Runnable::run));
    return Completions.cause(failure);
  }

  <T> T admin(String at, Function<JournalAdmin, CompletionStage<T>> request) {
    cluster.names().stream()
        .filter(cluster::isRunning)
        .forEach(node -> cluster.on(node, JournalAdmin::get));
    return ask(at, system -> request.apply(JournalAdmin.get(system)));
  }

  /** Asserts that the request is refused without any effect, and returns the message. */
  String refusal(String at, Function<JournalAdmin, CompletionStage<?>> request) {
    var refused =
        (JournalAdminException)
            failureOf(cluster.on(at, system -> request.apply(JournalAdmin.get(system))));
    assertThat(refused.mayBeDone()).as(refused.toString()).isFalse();
    return refused.toString();
  }

  RaftReadJournal journal(String at) {
    return cluster.on(at, RaftReadJournal::get);
  }

  <T> List<T> all(String at, Source<T, ?> source) {
    return ask(at, system -> source.runWith(Sink.seq(), system));
  }

  <T> Running<T> run(String at, Source<T, ?> source) {
    List<T> items = new ArrayList<>();
    CompletionStage<Done> ended = cluster.on(at, system -> source.runForeach(items::add, system));
    return new Running<>(items, ended.toCompletableFuture());
  }

  void awaitSize(List<?> items, int size) {
    cluster.await(size + " items", LIMIT, () -> items.size() >= size);
  }

  static JournalClient client(ActorSystem<?> system) {
    return JournalGroup.of(system).clients().all().get(0);
  }

  SerializedValue serialize(Object value) {
    return new Payloads((ExtendedActorSystem) cluster.system("b").classicSystem())
        .serialize(value)
        .join();
  }

  /** Stores events from node b, in one write. */
  void store(String id, String tag, String... events) {
    store(id, tag, "", null, List.of(events).stream().map(this::serialize).toList());
  }

  void store(
      String id,
      String tag,
      String adapterManifest,
      @Nullable SerializedValue metadata,
      List<SerializedValue> payloads) {
    long highest = ask("b", system -> JournalGroup.of(system).clients().of(id).open(id));
    List<EntityEvent> events = new ArrayList<>();
    for (SerializedValue payload : payloads) {
      long number = highest + events.size() + 1;
      events.add(new EntityEvent(number, "w", adapterManifest, payload, metadata, List.of(tag), 7));
    }
    ask(
        "b",
        system ->
            JournalGroup.of(system)
                .clients()
                .of(id)
                .write(id, highest, events)
                .thenApply(stored -> true));
  }

  /** Backs up a partition from node a into a directory. */
  Path backUp(int partition, Path directory) {
    Path file = directory.resolve(partition + ".backup");
    ask("a", system -> RaftJournal.get(system).members().get(partition).backup(file, LIMIT));
    return file;
  }

  /** Restores the backups on node a. Node b keeps running. */
  void restore(List<Path> files, Path directory) throws IOException {
    cluster.crash("a");
    Path disk = Files.createTempDirectory(directory, "disk");
    BackedUpGroups.of(files, why -> {})
        .restore(NodeId.of("a"), "", disk.resolve("data"), false, new Random(1)::nextLong);
    cluster.machine("a").disk().putBack(Disk.Copy.readFrom(disk));
    cluster.start("a");
  }

  @Override
  public void close() {
    cluster.close();
  }
}
