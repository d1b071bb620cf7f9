package io.pekkoraft.downing.actor;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.ActorRef;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns of entities and singletons that lack the gate or the node's lease. It looks at the actors
 * that start, because settings from code escape the {@link GateCheck}. Safe for any thread.
 */
final class ActorCheck {
  private static final Logger LOG = LoggerFactory.getLogger(Downing.class);
  private static final String SUPERVISORS = "org.apache.pekko.pattern.";

  private final LeasePaths names;
  private final Set<ActorRef> gated;
  private final Set<String> grantedLeases = ConcurrentHashMap.newKeySet();

  /** The shard regions and managers whose first actor has been checked. */
  private final Set<ActorPath> checked = ConcurrentHashMap.newKeySet();

  /** The actors that are about to start a child, with the advice for a child without the gate. */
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

  void onEntity(ActorRef entity) {
    ActorPath shard = entity.path().parent();
    if (checked.add(shard.parent())) {
      check(entity, shard.parent(), names.ofShard(shard));
    }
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

  /** To be called at every interval. */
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
