package io.pekkoraft.failover.sharding;

import io.pekkoraft.failover.torture.Namespaces;
import java.io.IOException;
import java.util.List;

/** The shapes of a network partition among the nodes 0, 1, 2 and so on. */
enum Cut {
  ISOLATED,
  DEAF,
  MUTE,
  ONE_WAY,
  ONE_LINK,
  HALVES,
  /** Only the links to and from node 0 work. */
  STAR,
  /** Each node's packets to the next node are dropped. */
  RING,
  ALL;

  /** Drops packets until the network heals. A node's number is its index in the list. */
  void apply(Namespaces network, List<String> nodes) throws IOException {
    for (int from = 0; from < nodes.size(); from++) {
      for (int to = 0; to < nodes.size(); to++) {
        if (drops(from, to, nodes.size())) {
          network.cut(nodes.get(from), nodes.get(to));
        }
      }
    }
  }

  private boolean drops(int from, int to, int nodes) {
    return from != to
        && switch (this) {
          case ISOLATED -> from == 0 || to == 0;
          case DEAF -> to == 0;
          case MUTE -> from == 0;
          case ONE_WAY -> from == 0 && to == 1;
          case ONE_LINK -> from + to == 1;
          case HALVES -> (from < nodes / 2) != (to < nodes / 2);
          case STAR -> from != 0 && to != 0;
          case RING -> to == (from + 1) % nodes;
          case ALL -> true;
        };
  }
}
