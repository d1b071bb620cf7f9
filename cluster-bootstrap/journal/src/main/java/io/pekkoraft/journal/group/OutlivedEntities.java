package io.pekkoraft.journal.group;

import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.client.JournalClients;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops the sharded entities of a partition that was restored or recovered while this node ran, and
 * those whose deletion has failed. They would otherwise answer from a state that is not stored.
 * Thread-safe.
 */
public final class OutlivedEntities {
  private static final Logger LOG = LoggerFactory.getLogger(OutlivedEntities.class);
  private static final Duration STOP_WITHIN = Duration.ofMinutes(1);

  /**
   * The maximum size of {@link #types}. Without a limit, the set could grow with every entity if
   * the application's persistence ids do not begin with an entity type.
   */
  private static final int MAX_TYPES = 10_000;

  private final ActorSystem<?> system;

  /**
   * The types of the entities that use the journal on this node. Entities of other types are not
   * stopped.
   */
  private final Set<String> types = ConcurrentHashMap.newKeySet();

  OutlivedEntities(ActorSystem<?> system) {
    this.system = system;
  }

  public void noteRecovery(String persistenceId) {
    if (types.size() < MAX_TYPES) {
      types.add(typeOf(persistenceId));
    }
  }

  void watch(JournalClients clients) {
    for (JournalClient partition : clients.all()) {
      partition.onEpochEnd(() ->
          stop(
              id -> types.contains(typeOf(id)) && clients.of(id).equals(partition),
              "their partition was restored or recovered"));
    }
  }

  /** Stops the entity, which believes that it has deleted its durable state. */
  public void stopAfterFailedDeletion(String persistenceId) {
    stop(persistenceId::equals, "the deletion of their state has failed");
  }

  private void stop(Predicate<String> isOutdated, String why) {
    var unused =
        ShardedEntities.stop(system, isOutdated, STOP_WITHIN)
            .whenComplete((stopped, failure) -> {
              if (failure != null) {
                LOG.warn(
                    "Entities could not be stopped although {}, so restart this node: {}",
                    why,
                    failure.toString());
              } else if (!stopped.isEmpty()) {
                LOG.info("{} entities were stopped, because {}.", stopped.size(), why);
              }
            });
  }

  private static String typeOf(String persistenceId) {
    return persistenceId.substring(0, persistenceId.indexOf('|') + 1);
  }
}
