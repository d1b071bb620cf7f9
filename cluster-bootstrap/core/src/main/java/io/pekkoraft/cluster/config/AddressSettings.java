package io.pekkoraft.cluster.config;

import java.time.Duration;

/**
 * The settings for finding the addresses of members.
 *
 * @param askInterval the interval between requests to processes that have not identified themselves
 * @param clusterRole the role that a Cluster node must have to be asked; empty for all nodes
 */
public record AddressSettings(
    From from, Duration askInterval, Discovery discovery, String clusterRole) {

  /** The source of the addresses. */
  public enum From {
    /** Each entry of {@code pekko-raft.node.members} has its host and port. */
    CONFIGURATION,
    /** Addresses are looked up with Pekko Discovery. */
    DISCOVERY,
    /** The nodes of Pekko Cluster are asked. */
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
