package io.pekkoraft.downing.actor;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Maps the actor paths of shards and singleton managers to the names that Pekko gives their leases,
 * and back.
 */
final class LeasePaths {
  private final ExtendedActorSystem system;
  private final String singletons;

  LeasePaths(ActorSystem<?> system) {
    this.system = (ExtendedActorSystem) system.classicSystem();
    singletons = system.name() + "-singleton-";
  }

  String ofShard(ActorPath shard) {
    return system.name() + "-shard-" + decoded(shard.parent().name() + "-" + shard.name());
  }

  String ofManager(ActorPath manager) {
    return singletons + manager;
  }

  boolean isOfManager(String lease) {
    return lease.startsWith(ofManager(system.provider().rootPath()));
  }

  boolean isOfShardCoordinator(String lease) {
    String guardian = GateCheck.guardian(system.settings().config());
    return lease.startsWith(ofManager(system.systemGuardian().path().child(guardian)) + "/");
  }

  /**
   * Returns the singleton manager that uses the lease, or a terminated reference if that manager
   * has ended.
   */
  ActorRef managerOf(String lease) {
    ActorPath root = system.provider().rootPath();
    List<String> path = List.of(lease.substring(ofManager(root).length()).split("/", -1));
    return system.provider().resolveActorRef(root.descendant(path));
  }

  static String decoded(String actorName) {
    return URLDecoder.decode(actorName, StandardCharsets.UTF_8);
  }
}
