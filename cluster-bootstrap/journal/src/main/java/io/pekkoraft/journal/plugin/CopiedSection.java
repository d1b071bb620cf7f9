package io.pekkoraft.journal.plugin;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import io.pekkoraft.cluster.OperatorException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.pekko.actor.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks a plug-in's configuration section. With other persistence plug-ins, users keep two sets of
 * data apart by copying the plug-in's section and changing the storage location in the copy. An
 * actor system has only one replicated journal, so a copied section would silently share its data
 * with the original.
 */
public final class CopiedSection {
  private static final Logger LOG = LoggerFactory.getLogger(CopiedSection.class);
  private static final String JOURNAL = "pekko-raft.journal";
  private static final String GROUP = "group";

  private CopiedSection() {}

  /** Throws the {@link #refusal}, if there is one. */
  public static void require(ActorSystem system, Config section, String path) {
    Optional<OperatorException> refusal = refusal(system, section, path);
    if (refusal.isPresent()) {
      throw refusal.get();
    }
  }

  /**
   * Returns an exception if the copied section names a different group. Logs a warning if it
   * overrides other journal settings, because such overrides have no effect.
   *
   * @param path the id of the plug-in
   */
  static Optional<OperatorException> refusal(ActorSystem system, Config section, String path) {
    Config all = system.settings().config();
    Config journal = all.getConfig(JOURNAL);
    Map<String, String> changed = changes(journal, section, path);
    List<String> keys = ConfigUtil.splitPath(path);
    if (keys.size() > 1) {
      String parent = ConfigUtil.joinPath(keys.subList(0, keys.size() - 1));
      // Check the enclosing section only if it is a copy of the journal's section, which the key
      // commands-in-flight shows. Any other section may have unrelated keys with the same names.
      if (all.hasPath(parent + ".commands-in-flight")) {
        changes(journal, all.getConfig(parent), parent).forEach(changed::putIfAbsent);
      }
    }
    if (changed.containsKey(GROUP)) {
      return Optional.of(
          OperatorException.configuration(
              ("the plugin '%s' cannot be used, because %s names a different group than %s.group."
                      + " An actor system has one replicated journal. Remove that setting, and keep"
                      + " the data apart by its persistence ids and tags.")
                  .formatted(path, changed.get(GROUP), JOURNAL)));
    }
    if (!all.hasPath(path)) {
      // The plug-in is not in the system's configuration. Pekko passes only the plug-in's own
      // section, so the enclosing section cannot be checked.
      LOG.warn(
          "The plugin '{}' is configured at run time. It shares the data and the settings of {},"
              + " even if its configuration names another group.",
          path,
          JOURNAL);
    } else if (!changed.isEmpty()) {
      LOG.warn(
          "The plugin '{}' ignores {}. All plugins share the settings in {}.",
          path,
          String.join(", ", changed.values()),
          JOURNAL);
    }
    return Optional.empty();
  }

  /** Maps each journal setting that the copy overrides to its full path in the copy. */
  private static Map<String, String> changes(Config journal, Config copy, String path) {
    Map<String, String> changed = new TreeMap<>();
    journal
        .root()
        .forEach((key, value) -> {
          ConfigValue copied = copy.root().get(key);
          boolean isPlugin =
              value.valueType() == ConfigValueType.OBJECT && journal.hasPath(key + ".class");
          if (!isPlugin && copied != null && !copied.equals(value)) {
            changed.put(key, path + "." + key);
          }
        });
    return changed;
  }
}
