package io.pekkoraft.cli;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.pekkoraft.server.members.Reply;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The nodes of a group that {@code bin/raft} asks.
 *
 * @param listed by id; under an empty one if that is not known
 * @param isOneNode whether a person has named the only one, by its HTTP address
 */
record AskedGroup(Map<String, ? extends GroupNode> listed, boolean isOneNode) {
  /** The group of a node that a person has named. */
  static AskedGroup at(String node, HttpAccess access) {
    return new AskedGroup(Map.of("", new NodeClient(node, access)), true);
  }

  /** What is said then, after they were asked. */
  String noAnswer() {
    return advised(isOneNode ? "no node answers there" : "no node answers", listed.values());
  }

  /** That nodes are silent, and what to do, as far as that is known. */
  static String advised(String silent, Collection<? extends GroupNode> nodes) {
    return nodes.stream()
        .map(GroupNode::advice)
        .filter(advice -> !advice.isEmpty())
        .reduce(silent, (said, advice) -> said + "; " + advice);
  }

  /** Only the leader can hand over, and it answers the rest soonest. */
  List<GroupNode> leaderFirst() {
    List<GroupNode> nodes = new ArrayList<>(listed.values());
    listed.values().stream()
        .map(GroupNode::leader)
        .flatMap(Optional::stream)
        .findFirst()
        .ifPresent(leader -> nodes.add(0, leader));
    return nodes;
  }

  /** As the first says that answers and is one. */
  Optional<Config> members() {
    return leaderFirst().stream()
        .map(GroupNode::members)
        .flatMap(Optional::stream)
        .filter(Reply::isDone)
        .map(AskedGroup::shown)
        .findFirst();
  }

  /**
   * Those of the members that can be asked, by id. A node that a person has named keeps that
   * address: its own may be one to listen at, which no certificate has.
   */
  Map<String, GroupNode> nodesOf(Config answer) {
    Map<String, GroupNode> nodes = new HashMap<>();
    GroupNode first = listed.values().iterator().next();
    String named = isOneNode ? first.status().map(NodeStatus::node).orElse("") : "";
    for (Config member : answer.getConfigList("members")) {
      String id = member.getString("id");
      GroupNode node = id.equals(named) ? first : first.other(member).orElse(listed.get(id));
      if (node != null) {
        nodes.put(id, node);
      }
    }
    return nodes;
  }

  static Optional<? extends Config> memberIn(Config answer, String id) {
    return answer.getConfigList("members").stream()
        .filter(member -> member.getString("id").equals(id))
        .findFirst();
  }

  /** How far a member is, as the leader sees it. */
  static String lacks(Config member) {
    if (!member.hasPath("lacks")) {
      return "?";
    }
    if (!member.getBoolean("answers")) {
      return "no answer";
    }
    long bytes = member.getLong("snapshotBytes");
    if (bytes > 0) {
      return "lacks " + ((bytes + (1 << 20) - 1) >> 20) + " MiB";
    }
    long entries = member.getLong("lacks");
    return entries == 0 ? "has all" : "lacks " + entries + (entries == 1 ? " entry" : " entries");
  }

  static Config shown(Reply reply) {
    return ConfigValueFactory.fromMap(reply.body()).toConfig();
  }

  static String text(Config config, String path) {
    return config.hasPath(path) ? config.getString(path) : "";
  }
}
