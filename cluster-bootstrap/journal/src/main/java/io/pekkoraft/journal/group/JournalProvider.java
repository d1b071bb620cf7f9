package io.pekkoraft.journal.group;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.cluster.ServiceContext;
import io.pekkoraft.cluster.SystemService;
import io.pekkoraft.cluster.config.NodeConfiguration;
import java.util.function.Function;

/** Adds the replicated journal to the extension. {@code reference.conf} names this class. */
public final class JournalProvider implements SystemService.Provider {
  @Override
  public boolean isEnabled(Config config) {
    try {
      return config.getBoolean(JournalConfiguration.ENABLED);
    } catch (ConfigException wrong) {
      throw OperatorException.configuration("configuration: " + wrong.getMessage());
    }
  }

  @Override
  public Function<ServiceContext, SystemService> configure(
      Config config, NodeConfiguration node, ClassLoader loader) {
    JournalConfiguration settings = JournalConfiguration.of(config, node, loader);
    return context -> new JournalGroup(context, settings);
  }
}
