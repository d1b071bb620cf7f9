package io.pekkoraft.journal.group;

import com.typesafe.config.Config;
import io.pekkoraft.cluster.config.NodeConfiguration;
import io.pekkoraft.cluster.directory.PartitionNames;
import io.pekkoraft.log.NameRules;
import org.jspecify.annotations.Nullable;

/**
 * The checked settings for placing the journal's partitions.
 *
 * @param zone empty if none is configured
 */
public record PlacementSettings(int replicas, String zone) {
  public static final String REPLICAS = "pekko-raft.journal.replicas";
  private static final String ZONE = "pekko-raft.journal.zone";

  /** Returns null if every member stores every partition. */
  static @Nullable PlacementSettings of(Config all, NodeConfiguration node, String journal) {
    String replicas = all.getString(REPLICAS);
    if (replicas.equals("all")) {
      return null;
    }
    if (!replicas.matches("[3-9]")) {
      throw new IllegalArgumentException(
          REPLICAS + " must be 'all' or a number from 3 to 9, but is '" + replicas + "'");
    }
    if (node.members().stream().anyMatch(NodeConfiguration.ListedMember::witness)) {
      throw new IllegalArgumentException(REPLICAS + " must be 'all' in a cluster with a witness");
    }
    String group =
        NameRules.check(
            "pekko-raft.journal.group with the suffix '-placement'",
            PartitionNames.placementGroupOf(journal));
    if (group.equalsIgnoreCase(node.coordinationGroup())) {
      throw new IllegalArgumentException(
          "pekko-raft.coordination.group must not be '" + group + "', which the journal uses");
    }
    String zone = all.getString(ZONE);
    return new PlacementSettings(
        Integer.parseInt(replicas), zone.isEmpty() ? zone : NameRules.check(ZONE, zone));
  }
}
