package io.pekkoraft.cluster.config;

import com.typesafe.config.Config;
import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.role.NodeSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The validated settings below {@code pekko-raft}. {@code reference.conf} explains each key.
 *
 * @param id this node's id; null if it is not configured
 * @param cluster the name of the cluster
 * @param dataDirectory the directory for durable state. It may be null for a client, which stores
 *     nothing
 * @param members the nodes on which groups are formed
 * @param askAgainAfter the interval at which unanswered formation requests are resent
 * @param coordinationGroup the name of the group that records who holds singletons and leases
 * @param coordinationAtOnce true if that group starts with the extension, rather than on first use
 * @param readmitsItself true if a member that has lost its data automatically rejoins as a new
 *     member
 * @param learner true if this node remains a learner in the groups that it joins
 */
public record NodeConfiguration(
    @Nullable NodeId id,
    String cluster,
    @Nullable Path dataDirectory,
    List<ListedMember> members,
    AddressSettings addresses,
    Duration askAgainAfter,
    NodeSettings protocol,
    String journalPlugin,
    String snapshotPlugin,
    int maxRequests,
    String coordinationGroup,
    boolean coordinationAtOnce,
    boolean readmitsItself,
    boolean learner) {

  /**
   * A configured member.
   *
   * @param host empty if the address is not configured
   * @param port 0 if the address is not configured
   * @param witness true if the member stores neither commands nor state
   */
  public record ListedMember(NodeId id, String host, int port, boolean witness) {

    /** {@code host:port}, with brackets around an IPv6 address; empty if it is not configured. */
    public String hostAndPort() {
      return host.isEmpty() ? "" : NodeConfiguration.hostAndPort(host, port);
    }
  }

  /**
   * Reads and checks the configuration of an actor system.
   *
   * @throws OperatorException naming the key that is wrong
   */
  public static NodeConfiguration of(Config all) {
    return ConfigurationReader.read(all);
  }

  /** Returns this process's entry in the member list, or null if it is a client. */
  public @Nullable ListedMember self() {
    for (ListedMember member : members) {
      if (member.id().equals(id)) {
        return member;
      }
    }
    return null;
  }

  public static String hostAndPort(String host, int port) {
    boolean bare = host.contains(":") && !host.startsWith("[");
    return (bare ? "[" + host + "]" : host) + ":" + port;
  }
}
