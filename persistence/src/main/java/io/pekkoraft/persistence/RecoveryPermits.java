package io.pekkoraft.persistence;

import com.typesafe.config.Config;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.persistence.RecoveryPermitter;

/**
 * Lets the persistent actors of a member recover without waiting for one of Pekko's recovery
 * permits. All plug-ins share those permits. Entities that are waiting for the replicated journal
 * may hold all of the permits. If the member that runs that journal needed a permit too, it could
 * not start until the entities gave up.
 *
 * <p>Instead, each of these actors grants itself a permit. Pekko's count of permits stays right,
 * because the actor still asks for one permit and returns one. The actor only has to ignore Pekko's
 * own grant when that arrives.
 */
public final class RecoveryPermits {
  /** The message with which Pekko lets an actor recover. */
  public static final Object GRANTED = RecoveryPermitter.RecoveryPermitGranted$.MODULE$;

  private static final String REPLICATED_JOURNAL = "pekko-raft.journal.enabled";

  private RecoveryPermits() {}

  /**
   * Returns whether members skip the wait for a permit, which they do if the replicated journal is
   * enabled.
   */
  public static boolean areSkipped(ActorSystem system) {
    Config config = system.settings().config();
    return config.hasPath(REPLICATED_JOURNAL) && config.getBoolean(REPLICATED_JOURNAL);
  }

  /** Grants the actor a permit. Call this once, when the actor starts. */
  public static void grant(ActorRef actor) {
    actor.tell(GRANTED, ActorRef.noSender());
  }
}
