package io.pekkoraft.bench;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.journal.RaftJournal;
import io.pekkoraft.testing.Waiting;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.sharding.ShardRegion.ClusterShardingStats;
import org.apache.pekko.cluster.sharding.typed.GetClusterShardingStats;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.cluster.typed.Cluster;

/** An actor system that starts {@link Writers} on whichever journal its settings name. */
final class EntityNode {
  static final String SYSTEM = "benchmark";

  /** The setting for the number of entities that this node needs. */
  static final String ENTITIES = "benchmark.entities";

  private static final EntityTypeKey<Long> WRITER = EntityTypeKey.create(Long.class, "Writer");

  private final ActorSystem<Void> system;
  private final int wanted;

  EntityNode(String settings) {
    system =
        ActorSystem.create(
            Behaviors.empty(), SYSTEM, ConfigFactory.load(ConfigFactory.parseString(settings)));
    wanted = system.settings().config().getInt(ENTITIES);
  }

  /**
   * Starts entities in a Cluster. The load goes only to those that Sharding has placed here, so
   * that only the journal causes traffic between the nodes.
   */
  LoadProcess.Target startSharded() {
    ClusterSharding sharding = ClusterSharding.get(system);
    Writers writers = new Writers(id -> sharding.entityRefFor(WRITER, id));
    sharding.init(Entity.of(WRITER, context -> writers.behavior(context.getEntityId())));
    Waiting.await("the Cluster has formed")
        .until(() -> Cluster.get(system).selfMember().status().equals(MemberStatus.up()));
    // Sharding logs warnings while messages wait for its coordinator.
    int nodes = system.settings().config().getInt("pekko.cluster.min-nr-of-members");
    Waiting.await("the shard coordinator knows all nodes")
        .ignoreExceptions()
        .until(() -> regions(sharding) == nodes);
    // All nodes start the same entity ids, and each node gets about a third of them. Starting four
    // times the wanted number therefore leaves some to spare.
    Waiting.await("this node has " + wanted + " entities")
        .pollInterval(Duration.ofSeconds(2))
        .until(() -> {
          boolean enough = writers.started().size() >= wanted;
          for (int id = 0; !enough && id < 4 * wanted + 100; id++) {
            writers.start("writer-" + id); // repeated, because Sharding may lose a message
          }
          return enough;
        });
    return new LoadProcess.Target(writers::run, this::leads);
  }

  private int regions(ClusterSharding sharding) {
    Duration timeout = Duration.ofSeconds(1);
    CompletionStage<ClusterShardingStats> stats =
        AskPattern.ask(
            sharding.shardState(),
            replyTo -> new GetClusterShardingStats(WRITER, timeout, replyTo),
            timeout,
            system.scheduler());
    return stats.toCompletableFuture().join().getRegions().size();
  }

  /** Starts entities as plain actors of this process. */
  LoadProcess.Target startLocal() {
    List<RaftMember> members = membersOfTheJournal();
    Map<String, ActorRef<Long>> actors = new ConcurrentHashMap<>();
    Writers writers = new Writers(id -> Objects.requireNonNull(actors.get(id)));
    for (int i = 0; i < wanted; i++) {
      String id = "writer-" + i;
      actors.put(id, system.systemActorOf(writers.behavior(id), id, Props.empty()));
      writers.start(id);
    }
    Waiting.await("all entities have started").until(() -> writers.started().size() == wanted);
    return new LoadProcess.Target(
        load -> {
          members.forEach(EntityNode::follow);
          return writers.run(load);
        },
        this::leads);
  }

  private boolean leads() {
    return membersOfTheJournal().stream()
        .anyMatch(member ->
            member.status().toCompletableFuture().join().role() == RaftStatus.Role.LEADER);
  }

  private List<RaftMember> membersOfTheJournal() {
    if (!system.settings().config().getBoolean("pekko-raft.journal.enabled")) {
      return List.of();
    }
    RaftJournal journal = RaftJournal.get(system);
    journal.whenReady(Duration.ofMinutes(2)).toCompletableFuture().join();
    return journal.members();
  }

  /**
   * Makes the member a follower. A leader saves a round trip, which would make runs incomparable.
   */
  private static void follow(RaftMember member) {
    Waiting.await("another process leads the journal")
        .until(() -> {
          member.transferLeadership(null, Duration.ofSeconds(5)).toCompletableFuture().join();
          RaftStatus status = member.status().toCompletableFuture().join();
          return status.role() == RaftStatus.Role.FOLLOWER && status.leader() != null;
        });
  }
}
