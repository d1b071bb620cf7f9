package io.pekkoraft.downing.actor;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.testing.Waiting;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.cluster.singleton.ClusterSingletonManager;
import org.apache.pekko.cluster.singleton.ClusterSingletonManagerSettings;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.ClusterSingleton;
import org.apache.pekko.cluster.typed.SingletonActor;

/**
 * A process that {@link BusyShutdownIT} starts. It runs an endless batch job, which prints the time
 * of each step.
 */
final class BusyNode {
  static final String STEP = "step at ";

  /** The place where the batch runs. */
  enum Batch {
    SINGLETON_HANDLER,
    ENTITY_HANDLER,
    /**
     * The batch runs in a future that a classic singleton starts. That singleton has no gate, and
     * does not stop while the batch runs.
     */
    CLASSIC_SINGLETON_FUTURE
  }

  private BusyNode() {}

  /** The arguments are a {@link Batch} and the configuration. */
  public static void main(String[] args) {
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(), "busy", ConfigFactory.load(ConfigFactory.parseString(args[1])));
    // The setting min-nr-of-members cannot replace this wait, because it would also make a new
    // shard coordinator wait for three regions.
    Waiting.until(
        "three nodes are up", () -> countUp(system) == 3, () -> Cluster.get(system).state());
    switch (Batch.valueOf(args[0])) {
      case SINGLETON_HANDLER ->
          ClusterSingleton.get(system)
              .init(
                  SingletonActor.of(inHandler(), "batch").withProps(DispatcherSelector.blocking()));
      case ENTITY_HANDLER -> askEntityForever(system);
      case CLASSIC_SINGLETON_FUTURE ->
          system.systemActorOf(
              classicManager(system), "app", DispatcherSelector.defaultDispatcher());
    }
  }

  private static long countUp(ActorSystem<?> system) {
    return StreamSupport.stream(Cluster.get(system).state().getMembers().spliterator(), false)
        .filter(member -> member.status().equals(MemberStatus.up()))
        .count();
  }

  private static void askEntityForever(ActorSystem<?> system) {
    EntityTypeKey<String> key = EntityTypeKey.create(String.class, "batch");
    ClusterSharding sharding = ClusterSharding.get(system);
    sharding.init(
        Entity.of(key, entity -> inHandler()).withEntityProps(DispatcherSelector.blocking()));
    while (true) {
      sharding.entityRefFor(key, "one").tell("run");
      Waiting.letPass(Duration.ofMillis(200));
    }
  }

  private static Behavior<Void> classicManager(ActorSystem<?> system) {
    return Behaviors.setup(context -> {
      Adapter.actorOf(
          context,
          ClusterSingletonManager.props(
              Adapter.props(BusyNode::inFuture),
              "stop",
              ClusterSingletonManagerSettings.create(system.classicSystem())),
          "manager");
      return Behaviors.empty();
    });
  }

  private static Behavior<String> inHandler() {
    return Behaviors.setup(context -> {
      context.getSelf().tell("run");
      return Behaviors.receiveMessage(any -> {
        runBatch();
        return Behaviors.same();
      });
    });
  }

  private static Behavior<String> inFuture() {
    return Behaviors.setup(context -> {
      var unused = CompletableFuture.runAsync(BusyNode::runBatch);
      return Behaviors.ignore();
    });
  }

  private static void runBatch() {
    while (true) {
      System.out.println(STEP + System.currentTimeMillis());
      Waiting.letPass(Duration.ofMillis(100));
    }
  }
}
