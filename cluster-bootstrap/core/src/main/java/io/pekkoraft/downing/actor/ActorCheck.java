package io.pekkoraft.downing.actor;

import com.typesafe.config.Config;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.actor.ActorCell;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorRefWithCell;
import org.apache.pekko.actor.InternalActorRef;
import org.apache.pekko.cluster.singleton.ClusterSingletonManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses to start entities and singletons whose settings would let them run twice or be forgotten,
 * and warns of those that lack the {@link Gate}. It inspects actors as Pekko creates their
 * mailboxes, because {@link GateCheck} cannot see settings made in code. Thread-safe.
 */
final class ActorCheck {
  private static final Logger LOG = LoggerFactory.getLogger(Downing.class);
  private static final String SUPERVISORS = "org.apache.pekko.pattern.";

  private final LeasePaths names;
  private final DowningStatus status;
  private final Set<ActorRef> gated;
  private final Set<String> grantedLeases = ConcurrentHashMap.newKeySet();

  /** The shard regions and singleton managers whose settings have passed the check. */
  private final Set<ActorPath> accepted = ConcurrentHashMap.newKeySet();

  /**
   * The actors that are expected to start a child. Each value is the advice to log if that child
   * lacks the {@link GatedMailbox}.
   */
  private final Map<ActorRef, String> parents = new ConcurrentHashMap<>();

  ActorCheck(LeasePaths names, Set<ActorRef> gated, DowningStatus status) {
    this.status = status;
    this.names = names;
    this.gated = gated;
  }

  void onGranted(String lease) {
    if (grantedLeases.add(lease) && names.isOfManager(lease)) {
      ActorRef manager = names.managerOf(lease);
      String path = manager.path().toStringWithoutAddress().replaceFirst("^/[^/]+", "");
      parents.put(
          manager,
          "Set pekko.actor.deployment.\"%s/*\".mailbox = \"%s\", and give its proxies the mailbox that docs/cluster.md names."
              .formatted(path, GateCheck.MAILBOX));
    }
  }

  /**
   * @throws ConfigurationException if the entity must not start
   */
  void onEntity(ActorRef entity, ActorRef shard) {
    ActorPath region = shard.path().parent();
    if (!accepted.contains(region)) {
      requireLease(shard, region, names.ofShard(shard.path()));
      requireCoordinatorWrites(shard, region);
      accept(entity, region);
    }
  }

  /**
   * @throws ConfigurationException if the shard must not remember its entities in the journal
   */
  void onEventSourcedStore(ActorRef shard, Config config) {
    if (GateCheck.leavesStoreToInclude(config)) {
      throw refuse(shard, shard.path().parent(), GateCheck.NAME_THE_STORE);
    }
  }

  private void requireCoordinatorWrites(ActorRef shard, ActorPath region) {
    try {
      if (writesToAllNodes(shard)) {
        return;
      }
    } catch (ReflectiveOperationException | RuntimeException otherPekko) {
      LOG.warn("The settings of {} cannot be checked in this Pekko version.", region, otherPekko);
      return;
    }
    throw refuse(
        shard,
        region,
        "its settings do not have coordinator-state.write-majority-plus = all, so an entity could"
            + " run twice when only a minority of the nodes remains. Create those settings from the"
            + " actor system, and do not override that setting");
  }

  /** Reads the shard's settings by reflection, because Sharding is not among our dependencies. */
  private static boolean writesToAllNodes(ActorRef shard) throws ReflectiveOperationException {
    Object actor = actorOf(shard);
    Field field =
        Stream.of(actor.getClass().getDeclaredFields())
            .filter(one -> one.getType().getSimpleName().equals("ClusterShardingSettings"))
            .findAny()
            .orElseThrow();
    field.setAccessible(true);
    Object tuning = field.getType().getMethod("tuningParameters").invoke(field.get(actor));
    Object plus = tuning.getClass().getMethod("coordinatorStateWriteMajorityPlus").invoke(tuning);
    return plus.equals(Integer.MAX_VALUE);
  }

  /**
   * @throws ConfigurationException if the singleton must not start
   */
  void onSingleton(ActorRef singleton, ActorRef manager) {
    if (!accepted.contains(manager.path())) {
      if (!hasLease(manager)) {
        requireLease(manager, manager.path(), names.ofManager(manager.path()));
      }
      accept(singleton, manager.path());
    }
  }

  /** A lease of the application's own choice also keeps a singleton from running twice. */
  private static boolean hasLease(ActorRef manager) {
    return actorOf(manager) instanceof ClusterSingletonManager actor && actor.lease().isDefined();
  }

  private static Object actorOf(ActorRef ref) {
    return ((ActorCell) ((ActorRefWithCell) ref).underlying()).actor();
  }

  private void requireLease(ActorRef parent, ActorPath owner, String lease) {
    if (!grantedLeases.contains(lease)) {
      throw refuse(
          parent,
          owner,
          "its settings do not have the lease "
              + GateCheck.LEASE
              + ", so they could start while their predecessors still work. Create those settings"
              + " from the actor system, and keep their lease");
    }
  }

  /**
   * Makes the node unready, which halts a rollout, and returns the exception that keeps the actor
   * from starting. The parent is stopped, because Pekko would otherwise restart it at once, and it
   * would try again in an endless loop.
   *
   * @param parent the shard or singleton manager that is creating the actor
   * @param owner the shard region or singleton manager that was given the settings
   */
  private ConfigurationException refuse(ActorRef parent, ActorPath owner, String why) {
    String refusal = "the actors of %s do not start, because %s".formatted(owner, why);
    status.onRefusal(refusal);
    ((InternalActorRef) parent).stop();
    return new ConfigurationException(refusal);
  }

  private void accept(ActorRef actor, ActorPath owner) {
    accepted.add(owner);
    if (LocalWork.className(actor).startsWith(SUPERVISORS)) {
      parents.put(
          actor,
          "Add withMailbox(\"%s\") to the Props of the BackoffSupervisor's child."
              .formatted(GateCheck.MAILBOX));
    }
  }

  /** Warns of new children that are not gated. Call this periodically. */
  void tick() {
    parents.forEach((parent, advice) -> {
      List<ActorRef> children = LocalWork.namedChildren(parent);
      if (!children.isEmpty() || parent.isTerminated()) {
        parents.remove(parent);
      }
      for (ActorRef child : children) {
        if (!gated.contains(child) && !child.isTerminated()) {
          LOG.warn("{} does not pause when this node loses its lease. {}", child.path(), advice);
        }
      }
    });
  }
}
