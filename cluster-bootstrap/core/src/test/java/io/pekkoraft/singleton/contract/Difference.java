package io.pekkoraft.singleton.contract;

/**
 * The situations in which our singleton differs from Pekko's. Each is a row of a table in {@code
 * docs/singleton.md}.
 */
enum Difference {
  NO_LEADER("The group has no leader"),
  LAST_NODE("The host shuts down without a majority"),
  BEFORE_SHARDS("The host shuts down"),
  SILENT_HOST("The host is silent for a few seconds"),
  PLACEMENT("A host is chosen"),
  DATA_CENTERS("The Cluster has several data centers"),
  LEASE("The settings name a lease"),
  REMOVAL("A node is removed from the Cluster"),
  PATH("The instance's path"),
  JOIN("A node joins"),
  SECOND_ROLE("A second `init` names another role"),
  LONG_NAME("A name has over 200 characters");

  private final String situation;

  Difference(String situation) {
    this.situation = situation;
  }

  String situation() {
    return situation;
  }
}
