package io.pekkoraft.cluster;

import io.pekkoraft.cluster.config.NodeConfiguration;
import io.pekkoraft.host.PekkoVersion;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/**
 * The configuration of a process's remote clients. It is checked only once, because the check takes
 * much longer than opening a client.
 */
record ClientConfiguration(NodeConfiguration checked) implements Extension {
  private static final ExtensionId<ClientConfiguration> ID =
      new ExtensionId<>() {
        @Override
        public ClientConfiguration createExtension(ActorSystem<?> system) {
          PekkoVersion.check();
          return new ClientConfiguration(NodeConfiguration.of(system.settings().config()));
        }
      };

  /**
   * @throws OperatorException if the configuration is invalid; the message names the setting
   */
  static NodeConfiguration of(ActorSystem<?> system) {
    return ID.apply(system).checked();
  }
}
