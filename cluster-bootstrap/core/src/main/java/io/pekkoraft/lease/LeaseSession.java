package io.pekkoraft.lease;

import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.config.NodeConfiguration;
import io.pekkoraft.coordination.actor.ApplicationSession;
import io.pekkoraft.session.Session;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives leases access to their actor system's session with the coordination group. */
final class LeaseSession {
  private static final Logger LOG = LoggerFactory.getLogger(LeaseSession.class);
  private static final String DISPATCHER = "pekko-raft.blocking-dispatcher";

  private LeaseSession() {}

  /**
   * Starts the session at once, and not at the first acquisition, because the Split Brain Resolver
   * acquires its lease only after the network has failed. The session starts on another thread to
   * avoid a deadlock: the Cluster creates the resolver's lease during its own start, and the
   * PekkoRaft extension may wait for the Cluster.
   *
   * @throws io.pekkoraft.cluster.OperatorException if the actor system lacks a valid configuration
   *     for the coordination group; the message names the setting
   */
  static CompletionStage<Session> of(ExtendedActorSystem system) {
    NodeConfiguration unused = NodeConfiguration.of(system.settings().config());
    return CompletableFuture.supplyAsync(
            () -> ApplicationSession.direct(PekkoRaft.get(Adapter.toTyped(system)).session()),
            system.dispatchers().lookup(DISPATCHER))
        .whenComplete((session, failure) -> {
          if (failure != null) {
            LOG.error("no lease can be acquired: the session could not be started", failure);
          }
        });
  }
}
