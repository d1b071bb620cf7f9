package io.pekkoraft.cluster.config;

import com.typesafe.config.Config;
import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.persistence.file.PosixSupport;
import java.nio.file.Path;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements the parts of development mode ({@code pekko-raft-dev.conf}) that settings alone cannot
 * provide.
 */
public final class Development {
  private static final Logger LOG = LoggerFactory.getLogger(Development.class);
  static final String SETTING = "pekko-raft.node.development";

  private Development() {}

  public static boolean isOn(Config config) {
    return config.getBoolean(SETTING);
  }

  /**
   * Checks the settings for development mode. Call this before the data directory is opened.
   *
   * @throws OperatorException if this process is not the only member. Several members cannot work
   *     together in this mode, because each node forms its own Cluster. Also if the process seems
   *     to be part of a deployment, which this mode would turn into lone nodes
   */
  public static void prepare(ActorSystem<?> system, NodeConfiguration node) {
    Path directory = node.dataDirectory();
    if (node.members().size() > 1 || node.self() == null || directory == null) {
      throw OperatorException.configuration(
          SETTING
              + " is on, so this process must be the only entry of pekko-raft.node.members. Include"
              + " pekko-raft-dev.conf after your own settings, or leave it out to run several"
              + " nodes.");
    }
    if (OwnAddress.isOnNetwork(system)) {
      throw OperatorException.configuration(
          SETTING
              + " is on, so this node would run alone, but other machines can reach it. To deploy,"
              + " remove the include of pekko-raft-dev.conf. For development, leave the host names"
              + " under pekko.remote.artery as that file sets them.");
    }
    HiddenSettings.refuse(system.settings().config(), system.dynamicAccess().classLoader());
    LOG.info(
        "This node runs alone, for development. The only copy of its data is in {}",
        directory.toAbsolutePath());
    accept(directory);
  }

  /**
   * Allows the data directory to be on a file system without POSIX support, as on Windows. Logs a
   * warning in that case.
   */
  public static void accept(Path directory) {
    if (!PosixSupport.isPresent(directory)) {
      PosixSupport.waive(directory.getFileSystem());
      LOG.warn(
          "On this operating system, a crash of the machine can lose or damage the data in {}, and"
              + " other users may be able to read it. Use it only for development.",
          directory.toAbsolutePath());
    }
  }

  /**
   * Forms a one-node Cluster. This node cannot be configured as its own seed node, because its port
   * is only chosen at startup.
   */
  public static void formCluster(ActorSystem<?> system) {
    if (system.classicSystem().settings().HasCluster()) {
      Cluster cluster = Cluster.get(system);
      cluster.join(cluster.selfAddress());
    }
  }
}
