package io.pekkoraft.admin.health;

import io.pekkoraft.admin.health.NodesHealth.Row;
import io.pekkoraft.admin.health.NodesHealth.State;
import io.pekkoraft.cluster.remote.RemoteAnswer;
import io.pekkoraft.cluster.remote.RemoteAnswer.Condition;
import io.pekkoraft.cluster.remote.RemoteAnswer.Peer;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;

/**
 * Derives the health of each node from the answers that a {@link ConditionSurvey} has collected.
 */
final class NodesRule {
  private final Map<String, RemoteAnswer> answers;
  private final Map<String, String> errors;

  /**
   * The answers that came from this application's nodes. Other answers are possible, because a
   * different application may have taken over a member's address.
   */
  private final Map<String, Condition> own = new TreeMap<>();

  /**
   * The nodes to show, by address. Each value merges the information about that node from all
   * answers.
   */
  private final Map<String, Peer> nodes = new TreeMap<>();

  /**
   * Both {@code answers} and {@code errors} are keyed by address. A process whose request timed out
   * is in neither map.
   */
  NodesRule(String cluster, Map<String, RemoteAnswer> answers, Map<String, String> errors) {
    this.answers = answers;
    this.errors = errors;
    answers.forEach((address, answer) -> {
      if (answer instanceof Condition node && node.cluster().equals(cluster)) {
        own.put(address, node);
        nodes.put(address, new Peer(address, node.id(), false, false));
      }
    });
    own.values().stream()
        .flatMap(node -> node.peers().stream())
        .filter(peer -> peer.inCluster() || !peer.id().isEmpty())
        .forEach(peer -> nodes.merge(peer.address(), peer, NodesRule::merged));
  }

  private static Peer merged(Peer one, Peer other) {
    return new Peer(
        one.address(),
        one.id().isEmpty() ? other.id() : one.id(),
        one.inCluster() || other.inCluster(),
        one.unreachable() || other.unreachable());
  }

  NodesHealth judge() {
    return new NodesHealth(
        nodes.values().stream().map(this::judge).sorted(Comparator.comparing(Row::name)).toList());
  }

  private Row judge(Peer node) {
    RemoteAnswer answer = answers.get(node.address());
    if (answer instanceof Condition condition
        && (node.inCluster() || own.containsKey(node.address()))) {
      return judge(node, condition);
    } else if (answer instanceof RemoteAnswer.Groups) {
      return row(node, State.UNKNOWN, "it is starting");
    } else if (errors.containsKey(node.address())) {
      return row(node, State.NOT_READY, "it cannot be asked: " + errors.get(node.address()));
    } else if (node.unreachable()) {
      return row(
          node,
          State.CANNOT_WORK,
          "it does not answer, and keeps its shards until the Cluster removes it. Restart it");
    }
    return node.inCluster()
        ? row(
            node, State.UNKNOWN, "it does not answer, but the Cluster still counts it as reachable")
        : row(node, State.DOWN, "it has ended or is cut off. Start it again");
  }

  private Row judge(Peer node, Condition condition) {
    if (!condition.obstacle().isEmpty()) {
      return row(node, State.CANNOT_WORK, condition.obstacle());
    } else if (!condition.unready().isEmpty()) {
      return row(node, State.NOT_READY, condition.unready());
    }
    return isUnreachableForWorkingNode(node.address())
        ? row(
            node,
            State.CANNOT_WORK,
            "it runs, but other nodes of the Cluster cannot reach it. Repair the network, or"
                + " restart it")
        : row(node, State.WORKS, "");
  }

  /**
   * Returns whether a healthy node reports this address as unreachable. Reports from unhealthy
   * nodes are ignored, because a node that is itself cut off finds all others unreachable.
   */
  private boolean isUnreachableForWorkingNode(String address) {
    return own.values().stream()
        .filter(other -> other.obstacle().isEmpty() && other.unready().isEmpty())
        .flatMap(other -> other.peers().stream())
        .anyMatch(peer -> peer.unreachable() && peer.address().equals(address));
  }

  private static Row row(Peer node, State state, String problem) {
    return new Row(name(node.address(), node.id()), node.address(), state, problem);
  }

  private static String name(String address, String id) {
    return id.isEmpty() ? address.substring(address.indexOf('@') + 1) : id;
  }
}
