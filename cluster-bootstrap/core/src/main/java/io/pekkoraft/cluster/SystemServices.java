package io.pekkoraft.cluster;

import com.typesafe.config.Config;
import io.pekkoraft.cluster.config.ProductVersion;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.annotation.InternalApi;

/**
 * Finds the {@link SystemService}s of the jars on the class path.
 *
 * <p>The services are named in {@code reference.conf}, because a {@code ServiceLoader} would fail
 * silently in a shaded jar that does not merge the {@code META-INF/services} files.
 */
@InternalApi
public final class SystemServices {
  private static final String PROVIDERS = "pekko-raft.system-services";
  private static final String JOURNAL_ENABLED = "pekko-raft.journal.enabled";

  private SystemServices() {}

  /** Returns the enabled services, and starts the extension if necessary. */
  public static List<SystemService> of(ActorSystem<?> system) {
    return PekkoRaft.get(system) instanceof LocalPekkoRaft local ? local.services() : List.of();
  }

  /** Whether the configuration enables any service. Does not start the extension. */
  public static boolean isAnyEnabled(ActorSystem<?> system) {
    return !enabledProviders(system).isEmpty();
  }

  static List<SystemService.Provider> enabledProviders(ActorSystem<?> system) {
    Config config = system.settings().config();
    Config providers = config.getConfig(PROVIDERS);
    if (!providers.hasPath("journal")) {
      refuseJournal(config);
    }
    return providers.root().keySet().stream()
        .sorted()
        .map(name -> load(providers.getString(name), system.dynamicAccess().classLoader()))
        .filter(provider -> provider.isEnabled(config))
        .toList();
  }

  /**
   * Rejects an enabled journal when its jar is missing. This check works because {@code
   * pekko-raft-journal.conf}, which enables the journal, is shipped in the core jar. If that file
   * were in the missing jar, Typesafe Config would silently ignore the include.
   */
  private static void refuseJournal(Config config) {
    if (config.hasPath(JOURNAL_ENABLED) && config.getBoolean(JOURNAL_ENABLED)) {
      throw OperatorException.configuration(
          JOURNAL_ENABLED
              + " is on, but the replicated journal is not on the class path. Add the dependency"
              + " io.pekkoraft:pekko-raft-journal-plugin:"
              + ProductVersion.get()
              + ". If the jars were repackaged, merge all reference.conf files.");
    }
  }

  private static SystemService.Provider load(String className, ClassLoader loader) {
    try {
      return Class.forName(className, true, loader)
          .asSubclass(SystemService.Provider.class)
          .getConstructor()
          .newInstance();
    } catch (ReflectiveOperationException | ClassCastException unfit) {
      throw OperatorException.configuration(
          PROVIDERS
              + " names "
              + className
              + ", which cannot be loaded ("
              + unfit
              + "). Check that all pekko-raft jars are complete and have the same version.");
    }
  }
}
