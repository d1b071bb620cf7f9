package io.pekkoraft.cluster.config;

import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.transport.RemotingCheck;
import io.pekkoraft.transport.tls.OpenRemoting;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/** Refuses Artery settings that would let strangers in, or make members lose messages. */
public final class RemotingRequirements {
  private RemotingRequirements() {}

  /**
   * Checks the settings at startup, before this process takes part in forming any group.
   *
   * @throws OperatorException if a setting is unsuitable; the message names its key
   */
  public static void check(ActorSystem<?> system, NodeConfiguration configuration) {
    try {
      OpenRemoting.check(system);
    } catch (IllegalStateException open) {
      throw OperatorException.configuration(open.getMessage() + ".");
    }
    if (configuration.self() != null) {
      try {
        RemotingCheck.check(system);
      } catch (IllegalStateException unfit) {
        throw OperatorException.configuration(
            unfit.getMessage()
                + ". Or begin application.conf with include"
                + " classpath(\"pekko-raft-application.conf\").");
      }
      checkFrames(system, configuration, null);
    }
  }

  /**
   * @param group the group to check, or null to check only the requirements common to all groups
   * @throws OperatorException if Artery's frames are too small
   */
  public static void checkFrames(
      ActorSystem<?> system, NodeConfiguration configuration, @Nullable String group) {
    try {
      RemotingCheck.checkSizes(system, configuration.protocol(), group);
    } catch (IllegalStateException unfit) {
      throw OperatorException.configuration(unfit.getMessage() + ".");
    }
  }
}
