package io.pekkoraft.cli;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * What the nodes of a cluster say of themselves and of their group.
 *
 * @param byId empty for those that do not answer
 */
record Statuses(Map<String, Optional<NodeStatus>> byId) {

  /** All at once, so that nobody waits for those that are down. */
  static Statuses ask(Map<String, ? extends GroupNode> nodes) {
    Map<String, CompletableFuture<Optional<NodeStatus>>> asked = new LinkedHashMap<>();
    nodes.forEach(
        (id, node) ->
            asked.put(
                id,
                CompletableFuture.supplyAsync(
                    node::status, task -> new Thread(task, "status of " + id).start())));
    Map<String, Optional<NodeStatus>> statuses = new LinkedHashMap<>();
    asked.forEach((id, status) -> statuses.put(id, status.join()));
    return new Statuses(statuses);
  }

  Optional<NodeStatus> of(String id) {
    return byId.getOrDefault(id, Optional.empty());
  }

  /** The number of its process; 0 if it does not answer. */
  long pid(String id) {
    return of(id).map(NodeStatus::pid).orElse(0L);
  }

  /** Who leads, in the highest term if several believe that they do; empty if nobody does. */
  String leader() {
    return answers()
        .filter(status -> status.role().equals("leader"))
        .max((x, y) -> Long.compare(x.term(), y.term()))
        .map(NodeStatus::node)
        .orElse("");
  }

  /** Whether the leader says so: a removed node need not know, and without a leader nobody does. */
  boolean isNoMember(String id) {
    List<String> members = of(leader()).map(NodeStatus::members).orElse(List.of());
    return !members.isEmpty() && !members.contains(id);
  }

  /** What is said of a node that does not answer: one that is no member is missed by nobody. */
  String silence(String id) {
    return isNoMember(id) ? "does not answer, and is no member" : "does not answer";
  }

  /**
   * Whether all nodes that are members follow one leader.
   *
   * @param down they are not asked
   */
  boolean isAgreed(List<String> down) {
    String leader = leader();
    return !leader.isEmpty()
        && byId.keySet().stream()
            .filter(id -> !isNoMember(id) && !down.contains(id))
            .allMatch(id -> of(id).map(NodeStatus::leader).orElse("").equals(leader));
  }

  /** Why there is no leader, as one says that was not removed. */
  String reason() {
    return answers()
        .filter(status -> !status.removed())
        .map(NodeStatus::reason)
        .filter(reason -> !reason.isEmpty())
        .findFirst()
        .orElse("");
  }

  private Stream<NodeStatus> answers() {
    return byId.values().stream().flatMap(Optional::stream);
  }
}
