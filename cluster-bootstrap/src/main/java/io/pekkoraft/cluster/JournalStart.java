package io.pekkoraft.cluster;

import io.pekkoraft.cluster.config.JournalConfiguration;
import io.pekkoraft.downing.actor.DowningSettings;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.annotation.InternalApi;

/**
 * Starts the extension with the actor system if the journal or downing is enabled, and does nothing
 * otherwise. {@code reference.conf} names it, because only there can a library add to Pekko's list
 * of extensions without depending on how the application resolves its configuration.
 */
@InternalApi
public final class JournalStart extends ExtensionId<Extension> {
  private static final JournalStart INSTANCE = new JournalStart();

  private JournalStart() {}

  /** Called by Pekko. */
  public static JournalStart getInstance() {
    return INSTANCE;
  }

  @Override
  public Extension createExtension(ActorSystem<?> system) {
    return system.settings().config().getBoolean(JournalConfiguration.ENABLED)
            || DowningSettings.isEnabled(system.settings().config())
        ? PekkoRaft.get(system)
        : new Extension() {};
  }
}
