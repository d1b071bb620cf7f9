package io.pekkoraft.cluster;

import com.typesafe.config.Config;
import io.pekkoraft.cluster.config.Development;
import io.pekkoraft.cluster.config.PluginReport;
import io.pekkoraft.downing.actor.DowningSettings;
import io.pekkoraft.persistence.wal.DefaultJournalCheck;
import io.pekkoraft.transport.tls.OpenRemoting;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.annotation.InternalApi;

/**
 * Starts the {@link PekkoRaft} extension together with the actor system if a system service,
 * downing or development mode is enabled, and starts nothing otherwise. This class is always
 * registered, because {@code reference.conf} adds it to Pekko's list of extensions. If only the
 * configuration file of a feature added it, the final list would depend on how the application
 * merges and resolves its configuration files.
 */
@InternalApi
public final class EarlyStart extends ExtensionId<Extension> {
  private static final EarlyStart INSTANCE = new EarlyStart();

  private EarlyStart() {}

  /** Called by Pekko. */
  public static EarlyStart getInstance() {
    return INSTANCE;
  }

  @Override
  public Extension createExtension(ActorSystem<?> system) {
    DefaultJournalCheck.require(system.classicSystem());
    if (!isWanted(system)) {
      OpenRemoting.warnOfUnusedSecret(system);
      return new Extension() {};
    }
    Config config = system.settings().config();
    PluginReport.check(config, system.dynamicAccess().classLoader());
    PekkoRaft raft = PekkoRaft.get(system);
    if (Development.isOn(config)) {
      Development.formCluster(system);
    }
    return raft;
  }

  static boolean isWanted(ActorSystem<?> system) {
    Config config = system.settings().config();
    return SystemServices.isAnyEnabled(system)
        || DowningSettings.isEnabled(config)
        || Development.isOn(config);
  }
}
