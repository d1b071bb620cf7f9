package io.pekkoraft.failover;

import com.typesafe.config.ConfigFactory;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** The actor system of a process that is a client of groups, and has no member. */
public final class ClientSystem {
  private ClientSystem() {}

  /**
   * @param host the address at which members can reach this process
   */
  public static ActorSystem<Void> start(String host) {
    return ActorSystem.create(
        Behaviors.empty(),
        "client",
        ConfigFactory.parseString(
                """
                include classpath("pekko-raft-application.conf")
                pekko.actor.provider = remote
                pekko.logger-startup-timeout = 60 s  # the logger starts slowly on a busy machine
                pekko.remote.artery.canonical { hostname = "%s", port = 0 }
                """
                    .formatted(host))
            .withFallback(ConfigFactory.load()));
  }
}
