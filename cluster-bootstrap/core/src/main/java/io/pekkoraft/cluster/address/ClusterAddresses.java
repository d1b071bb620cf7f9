package io.pekkoraft.cluster.address;

import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.Member;

/** Lists the nodes of this process's Pekko Cluster. A process outside a Cluster has none. */
public final class ClusterAddresses {
  private ClusterAddresses() {}

  public static List<String> all(ActorSystem<?> system) {
    return hasCluster(system) ? addresses(Cluster.get(system).state().getMembers()) : List.of();
  }

  public static List<String> unreachable(ActorSystem<?> system) {
    return hasCluster(system) ? addresses(Cluster.get(system).state().getUnreachable()) : List.of();
  }

  public static boolean hasCluster(ActorSystem<?> system) {
    return system.classicSystem().settings().HasCluster();
  }

  private static List<String> addresses(Iterable<Member> nodes) {
    List<String> addresses = new ArrayList<>();
    for (Member node : nodes) {
      addresses.add(node.address().toString());
    }
    return addresses;
  }
}
