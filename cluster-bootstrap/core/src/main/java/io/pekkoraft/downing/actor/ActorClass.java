package io.pekkoraft.downing.actor;

import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorRefWithCell;

/** Recognizes Pekko's own actors. Their names would not do, because an entity can have any name. */
final class ActorClass {
  static final String SHARD = "org.apache.pekko.cluster.sharding.Shard";
  static final String SINGLETON_MANAGER =
      "org.apache.pekko.cluster.singleton.ClusterSingletonManager";

  private ActorClass() {}

  /** Returns the empty string for an actor that is not local. */
  static String nameOf(ActorRef actor) {
    return actor instanceof ActorRefWithCell local
        ? local.underlying().props().actorClass().getName()
        : "";
  }
}
