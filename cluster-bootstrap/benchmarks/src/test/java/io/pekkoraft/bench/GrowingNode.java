package io.pekkoraft.bench;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import io.pekkoraft.journal.RaftJournal;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.stream.javadsl.Source;

/** A Cluster of one node in this process, with sharded entities on an empty journal. */
final class GrowingNode implements AutoCloseable {
  static final Duration PATIENCE = Duration.ofMinutes(5);
  static final int EVENT_BYTES = 256;
  static final EntityTypeKey<Append> TYPE = EntityTypeKey.create(Append.class, "Writer");

  private static final int OUTSTANDING_EVENTS = 1000;

  /**
   * The number of extra entities that are started before the measurement, so that all shards are
   * already running.
   */
  private static final int IDS_FOR_ALL_SHARDS = 500;

  /** Persists some events. The reply is the entity's total number of events. */
  record Append(int events, ActorRef<Integer> replyTo) {}

  /** An entity that counts its events. */
  static final class Writer extends EventSourcedBehavior<Append, byte[], Integer> {
    Writer(int number) {
      super(idOf(number));
    }

    @Override
    public Integer emptyState() {
      return 0;
    }

    @Override
    public CommandHandler<Append, byte[], Integer> commandHandler() {
      return (count, append) ->
          Effect()
              .persist(Stream.generate(Writer::randomEvent).limit(append.events()).toList())
              .thenReply(append.replyTo(), all -> all);
    }

    private static byte[] randomEvent() {
      byte[] event = new byte[EVENT_BYTES];
      ThreadLocalRandom.current().nextBytes(event);
      return event;
    }

    @Override
    public EventHandler<Integer, byte[]> eventHandler() {
      return (count, event) -> count + 1;
    }
  }

  final Path directory;
  final ActorSystem<Void> system;

  GrowingNode(Path directory, String settings) throws IOException {
    this.directory = directory;
    int port = Member.freePorts().get(0);
    String all =
        """
        include required(classpath("pekko-raft-journal.conf"))
        include required(classpath("pekko-raft-cluster.conf"))
        pekko.actor.provider = cluster
        pekko.coordinated-shutdown.exit-jvm = off
        pekko.remote.artery.canonical { hostname = 127.0.0.1, port = %1$d }
        pekko.cluster.seed-nodes = ["pekko://growing@127.0.0.1:%1$d"]
        pekko.cluster.sharding.number-of-shards = 100
        jdbc-read-journal = ${pekko-raft.journal.query}
        pekko-raft.node { id = n0, data-dir = %2$s, members = [%3$s] }
        %4$s
        """
            .formatted(
                port,
                ConfigUtil.quoteString(directory.resolve("data").toString()),
                Member.listed(List.of(port)),
                settings);
    system =
        ActorSystem.create(
            Behaviors.empty(), "growing", ConfigFactory.load(ConfigFactory.parseString(all)));
    Waiting.await("the Cluster has formed")
        .until(() -> Cluster.get(system).selfMember().status().equals(MemberStatus.up()));
    RaftJournal.get(system).whenReady(PATIENCE).toCompletableFuture().join();
    ClusterSharding.get(system)
        .init(Entity.of(TYPE, context -> new Writer(Integer.parseInt(context.getEntityId()))));
    repeat(IDS_FOR_ALL_SHARDS, IDS_FOR_ALL_SHARDS, number -> append(-1 - number, 0));
  }

  static PersistenceId idOf(int number) {
    return PersistenceId.of(TYPE.name(), String.valueOf(number));
  }

  /**
   * Makes each entity with a number below {@code entities} persist {@code events} events in one
   * write.
   */
  void appendToEach(int entities, int events) {
    repeat(entities, OUTSTANDING_EVENTS / events, number -> append(number, events));
  }

  private CompletionStage<Integer> append(int number, int events) {
    return ClusterSharding.get(system)
        .entityRefFor(TYPE, String.valueOf(number))
        .ask(replyTo -> new Append(events, replyTo), PATIENCE);
  }

  private void repeat(int times, int atOnce, IntFunction<CompletionStage<Integer>> request) {
    Source.range(0, times - 1)
        .mapAsyncUnordered(atOnce, request::apply)
        .run(system)
        .toCompletableFuture()
        .join();
  }

  @Override
  public void close() {
    system.terminate();
    system.getWhenTerminated().toCompletableFuture().join();
  }
}
