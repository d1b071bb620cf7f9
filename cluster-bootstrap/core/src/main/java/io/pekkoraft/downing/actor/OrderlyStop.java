package io.pekkoraft.downing.actor;

import io.pekkoraft.mailbox.Descendants;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorRefWithCell;
import org.apache.pekko.actor.InternalActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops the entities and singletons of a node by having Pekko send them their stop messages, and
 * kills those that still run at a deadline. Mailboxes call {@link #isReplaced} and {@link
 * #onStopped}; all other calls come from the {@link AgentActor}.
 *
 * <p>A singleton's manager sends the stop message when it loses its lease. A shard that loses its
 * lease kills its entities without that message, so the shard is first told to hand them off.
 */
final class OrderlyStop {
  private static final Logger LOG = LoggerFactory.getLogger(Downing.class);
  private static final String HAND_OFF =
      "org.apache.pekko.cluster.sharding.ShardCoordinator$Internal$HandOff";

  /** How long children may outlive a parent that is busy, and has not got to its stop message. */
  private static final long CHILDREN_NANOS = 100_000_000;

  private final ActorSystem<?> system;
  private final LeasePaths names;
  private final Set<ActorRef> remaining = ConcurrentHashMap.newKeySet();

  /** Entities that get no stop message, because their successors may already run on other nodes. */
  private final Set<ActorRef> replaced = ConcurrentHashMap.newKeySet();

  /** The lease-loss callbacks of the shards that are handing off their entities. */
  private final List<Runnable> shards = new ArrayList<>();

  /**
   * All leases ever granted to singleton managers. Released ones are kept, because during a
   * handover a singleton keeps running after its lease is released.
   */
  private final Set<String> singletons = new HashSet<>();

  private long deadlineNanos;
  private long begunNanos;
  private boolean hasStoppedChildren;
  private boolean handsOff = true;

  OrderlyStop(ActorSystem<?> system, LeasePaths names) {
    this.system = system;
    this.names = names;
  }

  /**
   * @param leases the lease-loss callbacks by lease name
   * @param actors a live view of the actors that have a {@link GatedMailbox} and have not stopped
   */
  void begin(Map<String, Runnable> leases, Set<ActorRef> actors, long nowNanos, long withinNanos) {
    if (!isUnderWay()) {
      begunNanos = nowNanos;
      deadlineNanos = nowNanos + withinNanos;
      hasStoppedChildren = false;
    }
    Map<String, Runnable> toldAtOnce = new HashMap<>(leases);
    Map<ActorRef, List<ActorRef>> byParent =
        actors.stream()
            .collect(Collectors.groupingBy(actor -> ((InternalActorRef) actor).getParent()));
    byParent.forEach((parent, children) -> {
      Runnable shard = toldAtOnce.remove(names.ofShard(parent.path()));
      if (shard != null || singletons.contains(names.ofManager(parent.path()))) {
        remaining.addAll(children);
      }
      if (shard != null && !handsOff) {
        replaced.addAll(children);
        shard.run();
        kill(children);
      } else if (shard != null) {
        shards.add(shard);
        handOff(parent);
      }
    });
    remaining.retainAll(actors);
    toldAtOnce.values().forEach(Runnable::run);
  }

  void onGrantedToManager(String lease) {
    singletons.add(lease);
  }

  void skipHandOffs() {
    handsOff = false;
  }

  boolean isReplaced(ActorRef actor) {
    return replaced.contains(actor);
  }

  void onStopped(ActorRef actor) {
    remaining.remove(actor);
  }

  boolean isUnderWay() {
    return !remaining.isEmpty();
  }

  void tick(long nowNanos) {
    if (isUnderWay() && !hasStoppedChildren && nowNanos - begunNanos >= CHILDREN_NANOS) {
      hasStoppedChildren = true;
      List<ActorRef> busy = List.copyOf(remaining);
      system.executionContext().execute(() -> busy.forEach(Descendants::stop));
    }
    if (isUnderWay() && nowNanos - deadlineNanos < 0) {
      return;
    }
    shards.forEach(Runnable::run);
    shards.clear();
    if (isUnderWay()) {
      kill(List.copyOf(remaining));
      remaining.clear();
    }
  }

  /**
   * Stops the actors on another thread. There can be millions of them, and the caller must stay
   * free to request the node's lease.
   */
  private void kill(List<ActorRef> actors) {
    system.executionContext().execute(() -> actors.forEach(system.classicSystem()::stop));
  }

  /**
   * Sends Sharding's internal handoff message by reflection, because Sharding is not a dependency.
   */
  private void handOff(ActorRef shard) {
    try {
      ClassLoader loader =
          ((ActorRefWithCell) shard).underlying().props().actorClass().getClassLoader();
      Object handOff =
          Class.forName(HAND_OFF, true, loader)
              .getConstructor(String.class)
              .newInstance(LeasePaths.decoded(shard.path().name()));
      shard.tell(handOff, Adapter.toClassic(system.ignoreRef()));
    } catch (ReflectiveOperationException otherPekko) {
      LOG.warn("The entities of {} stop without their stop messages.", shard.path(), otherPekko);
    }
  }
}
