package io.pekkoraft.server;

import com.typesafe.config.Config;
import io.pekkoraft.cluster.config.NodeConfiguration;
import io.pekkoraft.cluster.config.NodeConfiguration.ListedMember;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.server.http.limits.KeySettings;
import io.pekkoraft.server.http.security.HttpProtection;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/**
 * The server's validated configuration. {@code reference.conf} explains each key.
 *
 * <p>The server must be in the member list. It cannot run as a client, because it answers from its
 * own copy of the state. Nor does an unlisted server join as a learner. If it did, and Kubernetes
 * later deleted its pod when scaling down, the learner would stay in the group.
 *
 * @param node the settings common to all pekko-raft processes
 * @param self this node, with host and port
 * @param group the name of the server's group
 * @param httpAddresses the configured HTTP addresses of the members, as {@code host:port}
 * @param bindHost the address on which the server listens for other nodes
 * @param all the whole configuration, for the actor system
 */
record ServerConfiguration(
    NodeConfiguration node,
    ListedMember self,
    String group,
    Path dataDirectory,
    Map<NodeId, String> httpAddresses,
    String bindHost,
    Http http,
    int maxValueBytes,
    KeySettings keys,
    boolean stopWhenStdinEnds,
    Config all) {

  /** The name of every server's actor system. It is part of the members' addresses. */
  static final String SYSTEM = "pekko-raft";

  /**
   * The HTTP settings.
   *
   * @param port 0 for any free port
   * @param changeMembers whether administrators may change the members over HTTP
   * @param protection the configured rules, without the token that a running node may add
   */
  record Http(
      String host,
      int port,
      Duration requestTimeout,
      boolean changeMembers,
      HttpProtection protection) {

    /** Returns the address at which the node listens. Blocks, to look up the host. */
    InetSocketAddress address() {
      return new InetSocketAddress(host, port);
    }
  }
}
