package io.pekkoraft.bench;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.testing.Waiting;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.sharding.ShardRegion.ClusterShardingStats;
import org.apache.pekko.cluster.sharding.typed.GetClusterShardingStats;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;

/**
 * A Cluster node with sharded, event-sourced entities, on whichever journal its settings name. It
 * sends commands only to the entities that Sharding has placed here, so that the traffic between
 * the nodes is the journal's.
 */
final class EntityNode {
  static final String SYSTEM = "benchmark";

  /** The setting for the number of entities that this node needs. */
  static final String ENTITIES = "benchmark.entities";

  /** A command is the time at which it was sent. */
  private static final EntityTypeKey<Long> WRITER = EntityTypeKey.create(Long.class, "Writer");

  /** Starts an entity, and persists nothing. */
  private static final long START = Long.MIN_VALUE;

  private static final long PATIENCE_MILLIS = 30_000;

  private final ClusterSharding sharding;
  private final Set<String> recovered = ConcurrentHashMap.newKeySet();
  private final List<String> writers;
  private volatile Round round = new Round(Load.forMillis(0, 0, 0));

  private static final class Round {
    final long startNanos = System.nanoTime();
    final LatencyHistogram latency = new LatencyHistogram();
    final AtomicLong writes = new AtomicLong();
    final CountDownLatch writing;
    final Load load;

    Round(Load load) {
      this.load = load;
      this.writing = new CountDownLatch(load.outstanding());
    }
  }

  private final class Writer extends EventSourcedBehavior<Long, byte[], Long> {
    private final String id;

    Writer(String id) {
      super(PersistenceId.of(WRITER.name(), id));
      this.id = id;
    }

    @Override
    public Long emptyState() {
      return 0L;
    }

    @Override
    public CommandHandler<Long, byte[], Long> commandHandler() {
      return (count, sentNanos) -> {
        if (sentNanos == START) {
          recovered.add(id);
          return Effect().none();
        }
        byte[] event = new byte[round.load.payloadBytes()];
        ThreadLocalRandom.current().nextBytes(event); // so that no store can compress it
        return Effect().persist(event).thenRun(() -> persisted(id, sentNanos));
      };
    }

    @Override
    public EventHandler<Long, byte[]> eventHandler() {
      return (count, event) -> count + 1;
    }
  }

  EntityNode(String settings) {
    Config config = ConfigFactory.load(ConfigFactory.parseString(settings));
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), SYSTEM, config);
    sharding = ClusterSharding.get(system);
    sharding.init(Entity.of(WRITER, context -> new Writer(context.getEntityId())));
    Waiting.await("the Cluster has formed")
        .until(() -> Cluster.get(system).selfMember().status().equals(MemberStatus.up()));
    // Sharding logs warnings while messages wait for its coordinator.
    Waiting.await("the shard coordinator knows all nodes")
        .ignoreExceptions()
        .until(() -> regions(system) == config.getInt("pekko.cluster.min-nr-of-members"));
    writers = startEntities(config.getInt(ENTITIES));
  }

  private int regions(ActorSystem<Void> system) {
    Duration timeout = Duration.ofSeconds(1);
    CompletionStage<ClusterShardingStats> stats =
        AskPattern.ask(
            sharding.shardState(),
            replyTo -> new GetClusterShardingStats(WRITER, timeout, replyTo),
            timeout,
            system.scheduler());
    return stats.toCompletableFuture().join().getRegions().size();
  }

  /** All nodes start the same ids. Each gets about a third of them, so there are some to spare. */
  private List<String> startEntities(int wanted) {
    Waiting.await("this node has " + wanted + " entities")
        .pollInterval(Duration.ofSeconds(2))
        .until(
            () -> {
              boolean enough = recovered.size() >= wanted;
              for (int id = 0; !enough && id < 4 * wanted + 100; id++) {
                send("writer-" + id, START); // repeated, because Sharding may lose a message
              }
              return enough;
            });
    return List.copyOf(recovered);
  }

  LoadResult run(Load load) throws InterruptedException {
    Round next = new Round(load);
    round = next;
    writers.subList(0, load.outstanding()).forEach(id -> send(id, System.nanoTime()));
    if (!next.writing.await(load.millis() + PATIENCE_MILLIS, TimeUnit.MILLISECONDS)) {
      throw new IllegalStateException(next.writing.getCount() + " entities have failed or moved");
    }
    return LoadResult.of(
        next.writes.get(), 0, (System.nanoTime() - next.startNanos) / 1e9, next.latency);
  }

  private void persisted(String id, long sentNanos) {
    Round present = round;
    long now = System.nanoTime();
    present.latency.record(now - sentNanos);
    present.writes.incrementAndGet();
    if (now - present.startNanos < TimeUnit.MILLISECONDS.toNanos(present.load.millis())) {
      send(id, now);
    } else {
      present.writing.countDown();
    }
  }

  private void send(String id, long command) {
    sharding.entityRefFor(WRITER, id).tell(command);
  }
}
