package io.pekkoraft.cluster.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigIncludeContext;
import com.typesafe.config.ConfigIncluder;
import com.typesafe.config.ConfigIncluderClasspath;
import com.typesafe.config.ConfigIncluderFile;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigResolveOptions;
import com.typesafe.config.ConfigValue;
import io.pekkoraft.cluster.OperatorException;
import java.io.File;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds settings of a deployment that {@code pekko-raft-dev.conf} hides by accident. A loaded
 * configuration has no trace of them, so the files are parsed again without that include.
 *
 * <p>The include may hide {@code application.conf} from a file of its own, which somebody has to
 * choose. But {@code application.conf} is loaded wherever the program runs, so it must not hide its
 * own deployment. Neither must the file that a system property chooses.
 */
final class HiddenSettings {
  private static final String INCLUDE = "pekko-raft-dev";

  /** The settings that show that a process is meant to run with others, or to keep its data. */
  private static final List<String> OF_DEPLOYMENT =
      List.of(
          "pekko-raft.node.members",
          "pekko-raft.node.id",
          "pekko-raft.node.data-dir",
          "pekko.cluster.seed-nodes",
          "pekko.management.cluster.bootstrap.contact-point-discovery.discovery-method",
          "pekko.remote.artery.canonical.hostname");

  private HiddenSettings() {}

  /**
   * @param running the configuration of the actor system
   * @throws OperatorException if the include hides such a setting
   */
  static void refuse(Config running, ClassLoader loader) {
    ConfigParseOptions options = ConfigParseOptions.defaults().setClassLoader(loader);
    loader
        .resources("application.conf")
        .forEach(url ->
            refuse(
                running,
                with -> ConfigFactory.parseURL(url, with),
                options,
                name -> name.contains(INCLUDE)));
    refuse(
        running,
        with -> ConfigFactory.parseApplicationReplacement(with).orElseGet(ConfigFactory::empty),
        options,
        name -> true);
  }

  private static void refuse(
      Config running,
      Function<ConfigParseOptions, Config> file,
      ConfigParseOptions options,
      Predicate<String> leftOut) {
    Config own;
    try {
      Config whole = resolved(file.apply(options));
      if (!whole.hasPath(Development.SETTING) || !Development.isOn(whole)) {
        return;
      }
      own = resolved(file.apply(options.setIncluder(new Without(leftOut, null))));
    } catch (ConfigException notInUse) {
      return;
    }
    List<String> hidden = OF_DEPLOYMENT.stream().filter(it -> isHidden(it, own, running)).toList();
    if (!hidden.isEmpty()) {
      throw OperatorException.configuration(
          "pekko-raft-dev.conf overrides %s of %s, so each process would run alone, with its only copy of the data in %s. To deploy, remove that include. For development, move it to a dev.conf that first includes application.conf, and start with -Dconfig.resource=dev.conf (docs/develop.md)."
              .formatted(
                  hidden,
                  Objects.toString(own.origin().url(), "the application's configuration"),
                  running.getString("pekko-raft.node.data-dir")));
    }
  }

  private static Config resolved(Config parsed) {
    return parsed.resolve(ConfigResolveOptions.defaults().setAllowUnresolved(true));
  }

  private static boolean isHidden(String path, Config own, Config running) {
    ConfigValue used = running.getValue(path);
    if (!used.origin().description().contains(INCLUDE)) {
      return false;
    }
    try {
      return own.hasPath(path)
          && !List.of(used.unwrapped(), "", "localhost", List.of()).contains(own.getAnyRef(path));
    } catch (ConfigException.NotResolved fromVariable) {
      return true;
    }
  }

  /** Leaves some includes out. */
  private record Without(Predicate<String> leftOut, @Nullable ConfigIncluder usual)
      implements ConfigIncluder, ConfigIncluderClasspath, ConfigIncluderFile {

    @Override
    public ConfigIncluder withFallback(ConfigIncluder fallback) {
      return usual == null ? new Without(leftOut, fallback) : this;
    }

    @Override
    public ConfigObject include(ConfigIncludeContext context, String name) {
      return unlessLeftOut(name, () -> Objects.requireNonNull(usual).include(context, name));
    }

    @Override
    public ConfigObject includeResources(ConfigIncludeContext context, String name) {
      return unlessLeftOut(
          name, () -> ConfigFactory.parseResourcesAnySyntax(name, context.parseOptions()).root());
    }

    @Override
    public ConfigObject includeFile(ConfigIncludeContext context, File file) {
      return unlessLeftOut(
          file.getName(),
          () -> ConfigFactory.parseFileAnySyntax(file, context.parseOptions()).root());
    }

    private ConfigObject unlessLeftOut(String name, Supplier<ConfigObject> included) {
      return leftOut.test(name) ? ConfigFactory.empty().root() : included.get();
    }
  }
}
