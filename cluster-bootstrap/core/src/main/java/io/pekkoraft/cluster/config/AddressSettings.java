package io.pekkoraft.cluster.config;

import java.time.Duration;

/**
 * The settings for finding the addresses of members.
 *
 * @param askInterval how often a process is asked for its node id, until it answers
 * @param clusterRole only Cluster nodes with this role are asked for their node id. If the role is
 *     empty, all nodes are asked
 */
public record AddressSettings(
    From from, Duration askInterval, Discovery discovery, String clusterRole) {

  /** The source of the addresses. */
  public enum From {
    /** Each entry of {@code pekko-raft.node.members} has its host and port. */
    CONFIGURATION,
    /** Addresses are looked up with Pekko Discovery. */
    DISCOVERY,
    /** The addresses are those of the nodes in the Pekko Cluster. */
    CLUSTER
  }

  /**
   * The parameters of a Pekko Discovery lookup.
   *
   * @param method the discovery method; empty for the application's default
   * @param portName the name of the port to look up; empty for none
   * @param protocol the protocol to look up; empty for none
   */
  public record Discovery(
      String method,
      String serviceName,
      String portName,
      String protocol,
      Duration lookupTimeout) {}
}
