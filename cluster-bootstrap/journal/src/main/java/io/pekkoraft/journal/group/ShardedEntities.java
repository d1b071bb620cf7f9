package io.pekkoraft.journal.group;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.Config;
import io.pekkoraft.callback.Completions;
import io.pekkoraft.client.ClientScheduler;
import io.pekkoraft.time.Deadlines;
import java.net.URLDecoder;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorRefWithCell;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Stops this node's sharded entities, so that they forget a state that is no longer stored. Cluster
 * Sharding restarts each entity when its next message arrives.
 *
 * <p>The journal has no references to the entities, because Pekko does not pass them to a durable
 * state store. So this class finds an entity by its actor path, which works only if the persistence
 * id has the form {@code type|id}. Singletons are left alone, because nothing would start them
 * again.
 */
public final class ShardedEntities {
  private static final String GUARDIAN = "pekko.cluster.sharding.guardian-name";
  private static final Duration PAUSE = Duration.ofMillis(20);

  private final ActorSystem<?> system;
  private final Map<String, ActorRef> stopping = new TreeMap<>();
  private final CompletableFuture<List<String>> ended = new CompletableFuture<>();

  private ShardedEntities(ActorSystem<?> system) {
    this.system = system;
  }

  /**
   * Stops the entities directly. The stop messages that are configured in Cluster Sharding are not
   * sent, because an entity that handles one could store its old state again.
   *
   * @param isOutdated selects entities by their persistence ids
   * @return a stage with the ids of the stopped entities, which completes when they have ended
   */
  public static CompletionStage<List<String>> stop(
      ActorSystem<?> system, Predicate<String> isOutdated, Duration timeout) {
    ShardedEntities entities = new ShardedEntities(system);
    return CompletableFuture.runAsync(
            () -> entities.stopAll(isOutdated), Completions.of(system).executor())
        .thenCompose(told ->
            Deadlines.fail(
                system, entities.ended, timeout, "The handler of an entity does not return."));
  }

  private void stopAll(Predicate<String> isOutdated) {
    for (ActorRef region : regions()) {
      String type = nameOf(region) + "|";
      for (ActorRef shard : childrenOf(region)) {
        for (ActorRef entity : childrenOf(shard)) {
          String id = type + nameOf(entity);
          if (isOutdated.test(id) && !belongsToSharding(entity)) {
            stopping.put(id, entity);
            system.classicSystem().stop(entity);
          }
        }
      }
    }
    awaitEnd();
  }

  private void awaitEnd() {
    if (stopping.values().stream().allMatch(ActorRef::isTerminated)) {
      ended.complete(List.copyOf(stopping.keySet()));
    } else if (!ended.isDone()) {
      ClientScheduler.of(system).schedule(PAUSE, this::awaitEnd);
    }
  }

  private Collection<ActorRef> regions() {
    Config config = system.settings().config();
    return config.hasPath(GUARDIAN)
            && ((ExtendedActorSystem) system.classicSystem()).systemGuardian()
                instanceof ActorRefWithCell root
        ? childrenOf(root.getSingleChild(config.getString(GUARDIAN)))
        : List.of();
  }

  /**
   * Recognizes Cluster Sharding's own actors, such as coordinators, whose paths look like the paths
   * of entities.
   */
  private static boolean belongsToSharding(ActorRef actor) {
    return actor instanceof ActorRefWithCell local
        && local
            .underlying()
            .props()
            .actorClass()
            .getName()
            .startsWith("org.apache.pekko.cluster.sharding.");
  }

  private static Collection<ActorRef> childrenOf(ActorRef parent) {
    return parent instanceof ActorRefWithCell local
        ? CollectionConverters.asJavaCollection(local.children())
        : List.of();
  }

  private static String nameOf(ActorRef actor) {
    return URLDecoder.decode(actor.path().name(), UTF_8);
  }
}
