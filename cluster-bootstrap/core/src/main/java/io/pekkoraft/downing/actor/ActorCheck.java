package io.pekkoraft.downing.actor;

import java.lang.reflect.Field;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorCell;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorRefWithCell;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns of entities and singletons that are not protected by the {@link Gate} or the node lease. It
 * also warns if a shard coordinator has unsafe settings. It inspects actors as they start, because
 * {@link GateCheck} cannot see settings made in code. Thread-safe.
 */
final class ActorCheck {
  private static final Logger LOG = LoggerFactory.getLogger(Downing.class);
  private static final String SUPERVISORS = "org.apache.pekko.pattern.";

  private final LeasePaths names;
  private final Set<ActorRef> gated;
  private final Set<String> grantedLeases = ConcurrentHashMap.newKeySet();

  /** The shard regions and singleton managers whose first entity or singleton has been checked. */
  private final Set<ActorPath> checked = ConcurrentHashMap.newKeySet();

  /**
   * The actors that are expected to start a child. Each value is the advice to log if that child
   * lacks the {@link GatedMailbox}.
   */
  private final Map<ActorRef, String> parents = new ConcurrentHashMap<>();

  ActorCheck(LeasePaths names, Set<ActorRef> gated) {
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

  void onEntity(ActorRef entity, ActorRef shard) {
    ActorPath region = shard.path().parent();
    if (checked.add(region)) {
      check(entity, region, names.ofShard(shard.path()));
      checkCoordinatorWrites(shard, region);
    }
  }

  private static void checkCoordinatorWrites(ActorRef shard, ActorPath region) {
    try {
      if (!writesToAllNodes(shard)) {
        LOG.warn(
            "The settings of {} do not have coordinator-state.write-majority-plus = all. So an"
                + " entity can run twice when only a minority of the nodes remains. Create those"
                + " settings from the actor system, and do not override that setting.",
            region);
      }
    } catch (ReflectiveOperationException | RuntimeException otherPekko) {
      LOG.warn("The settings of {} cannot be checked in this Pekko version.", region, otherPekko);
    }
  }

  /** Reads the shard's settings by reflection, because Sharding is not among our dependencies. */
  private static boolean writesToAllNodes(ActorRef shard) throws ReflectiveOperationException {
    Object actor = ((ActorCell) ((ActorRefWithCell) shard).underlying()).actor();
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

  void onSingleton(ActorRef singleton) {
    ActorPath manager = singleton.path().parent();
    if (checked.add(manager)) {
      check(singleton, manager, names.ofManager(manager));
    }
  }

  private void check(ActorRef actor, ActorPath owner, String lease) {
    if (!grantedLeases.contains(lease)) {
      LOG.warn(
          "The settings of {} do not have the lease {}. So its actors can start while their"
              + " predecessors still work, and do not stop when this node is cut off. Create those"
              + " settings from the actor system, and keep their lease.",
          owner,
          GateCheck.LEASE);
    }
    if (LocalWork.className(actor).startsWith(SUPERVISORS)) {
      parents.put(
          actor,
          "Add withMailbox(\"%s\") to the Props of the BackoffSupervisor's child."
              .formatted(GateCheck.MAILBOX));
    }
  }

  /** Warns of new children that are not gated. Call this periodically. */
  void tick() {
    parents.forEach(
        (parent, advice) -> {
          List<ActorRef> children = LocalWork.namedChildren(parent);
          if (!children.isEmpty() || parent.isTerminated()) {
            parents.remove(parent);
          }
          for (ActorRef child : children) {
            if (!gated.contains(child) && !child.isTerminated()) {
              LOG.warn(
                  "{} does not pause when this node loses its lease. {}", child.path(), advice);
            }
          }
        });
  }
}
