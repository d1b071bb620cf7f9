package io.pekkoraft.downing.actor;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorRefWithCell;
import org.apache.pekko.actor.typed.ActorSystem;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Tells whether this node has entities or singletons of the application. An actor that was told to
 * stop counts until its last handler has returned and its children have ended. Safe for any thread.
 */
final class LocalWork {
  private final String sharding;
  private final Set<ActorRef> gated;

  /**
   * Singletons are found through their managers, because a classic singleton may have no {@link
   * GatedMailbox}.
   */
  private final Set<ActorRef> managers = ConcurrentHashMap.newKeySet();

  private volatile boolean isHandOffOver;

  /**
   * @param gated the live actors that have a {@link GatedMailbox}
   */
  LocalWork(ActorSystem<?> system, Set<ActorRef> gated) {
    sharding = "/system/" + GateCheck.guardian(system.settings().config()) + "/";
    this.gated = gated;
  }

  void addManager(ActorRef manager) {
    managers.removeIf(ActorRef::isTerminated);
    managers.add(manager);
  }

  boolean hasEntities() {
    return gated.stream()
        .map(actor -> actor.path().toStringWithoutAddress())
        .anyMatch(path ->
            path.startsWith(sharding) && !path.endsWith("Coordinator/singleton/coordinator"));
  }

  boolean hasSingletons() {
    return managers.stream().anyMatch(manager -> !namedChildren(manager).isEmpty());
  }

  boolean hasHostedSingleton() {
    return !managers.isEmpty();
  }

  /** Called when the coordinated shutdown is no longer waiting for the entities to finish. */
  void onHandOffOver() {
    isHandOffOver = true;
  }

  boolean hasOverdueEntities() {
    return isHandOffOver && hasEntities();
  }

  /**
   * Returns the children that have explicit names. This leaves out a singleton manager's internal
   * helper actor, which is anonymous.
   */
  static List<ActorRef> namedChildren(ActorRef parent) {
    return parent instanceof ActorRefWithCell local
        ? CollectionConverters.asJavaCollection(local.children()).stream()
            .filter(child -> !child.path().name().startsWith("$"))
            .toList()
        : List.of();
  }

  static String className(ActorRef actor) {
    return actor instanceof ActorRefWithCell local
        ? local.underlying().props().actorClass().getName()
        : "";
  }
}
