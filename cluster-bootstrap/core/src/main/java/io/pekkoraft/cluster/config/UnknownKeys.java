package io.pekkoraft.cluster.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import io.pekkoraft.cluster.OperatorException;
import java.util.List;
import java.util.Map;

/**
 * Rejects unknown configuration keys, because a misspelled key would otherwise be silently ignored.
 */
final class UnknownKeys {
  /**
   * Sections that are not checked, because they also accept Pekko's settings for dispatchers or
   * plugins.
   */
  private static final List<String> OPEN_SECTIONS =
      List.of(
          "pekko-raft.dispatcher",
          "pekko-raft.member-dispatcher",
          "pekko-raft.blocking-dispatcher",
          "pekko-raft.backup-dispatcher",
          "pekko-raft.callback-dispatcher",
          "pekko-raft.listener-dispatcher",
          "pekko-raft.state-machine-dispatcher",
          "pekko-raft.snapshot-dispatcher",
          "pekko-raft.journal.events",
          "pekko-raft.journal.snapshots",
          "pekko-raft.journal.state",
          "pekko-raft.journal.query",
          "pekko-raft.persistence");

  private UnknownKeys() {}

  /**
   * @param all the application's resolved configuration
   * @param packaged the resolved defaults, which define the known keys
   * @throws OperatorException naming the first unknown key
   */
  static void refuse(String root, Config all, Config packaged) {
    if (all.hasPath(root) && all.getValue(root) instanceof ConfigObject object) {
      check(root, object, packaged);
    }
  }

  private static void check(String path, ConfigObject object, Config packaged) {
    for (Map.Entry<String, ConfigValue> entry : object.entrySet()) {
      String key = path + "." + ConfigUtil.quoteString(entry.getKey());
      String plain = path + "." + entry.getKey();
      if (OPEN_SECTIONS.contains(plain)) {
        continue;
      }
      if (!packaged.hasPathOrNull(key)) {
        throw OperatorException.configuration(
            "unknown key "
                + plain
                + " ("
                + entry.getValue().origin().description()
                + "). Known here: "
                + String.join(", ", packaged.getObject(path).keySet().stream().sorted().toList())
                + ".");
      }
      boolean section = packaged.getValue(key).valueType() == ConfigValueType.OBJECT;
      if (section && entry.getValue() instanceof ConfigObject deeper) {
        check(plain, deeper, packaged);
      }
    }
  }
}
