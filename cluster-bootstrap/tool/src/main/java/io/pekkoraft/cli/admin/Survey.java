package io.pekkoraft.cli.admin;

import io.pekkoraft.admin.health.Health;
import io.pekkoraft.admin.health.Health.Problem;
import io.pekkoraft.admin.health.HealthVerdict;
import io.pekkoraft.admin.health.Surveyor;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** The result of asking all nodes of a group for their status. */
public record Survey(List<Node> nodes) {

  /** Keeps one node for each id, and drops former members that the user did not name. */
  static Survey of(Collection<Node> asked) {
    Map<String, Node> byName = new LinkedHashMap<>();
    asked.forEach(node ->
        byName.merge(
            node.name(),
            node,
            (first, later) -> !first.answers() && later.answers() ? later : first));
    Survey all = new Survey(List.copyOf(byName.values()));
    return new Survey(
        all.nodes.stream().filter(node -> node.named() || !all.isNonMember(node.id())).toList());
  }

  public Optional<Node> node(String id) {
    return nodes.stream().filter(node -> node.name().equals(id)).findFirst();
  }

  public Optional<NodeStatus> status(String id) {
    return node(id).flatMap(Node::status);
  }

  public List<Node> named() {
    return nodes.stream().filter(Node::named).toList();
  }

  public List<Node> answering() {
    return nodes.stream().filter(Node::answers).toList();
  }

  public List<NodeStatus> statuses() {
    return nodes.stream().flatMap(node -> node.status().stream()).toList();
  }

  /**
   * Returns the id of the node that claims to lead; empty if there is none. If several nodes claim
   * it, the one with the highest term counts.
   */
  public String leader() {
    return statuses().stream()
        .filter(NodeStatus::leads)
        .max(Comparator.comparingLong(NodeStatus::term))
        .map(NodeStatus::node)
        .orElse("");
  }

  /** Returns the nodes that answer: the leader, then those that the user named, then the rest. */
  public List<Node> leaderFirst() {
    String leader = leader().isEmpty() ? followed() : leader();
    return answering().stream()
        .sorted(
            Comparator.comparing((Node node) -> !node.id().equals(leader))
                .thenComparing(node -> !node.named()))
        .toList();
  }

  private String followed() {
    return statuses().stream()
        .map(NodeStatus::leader)
        .filter(id -> !id.isEmpty())
        .findFirst()
        .orElse("");
  }

  /**
   * Returns the membership that the leader reports, falling back to the first other member that
   * answers.
   */
  public Optional<Membership> members() {
    for (Node node : leaderFirst()) {
      List<Membership> answer = AdminReply.values(AdminReply.ofAll(List.of(node), Admin::members));
      if (!answer.isEmpty()) {
        return Optional.of(answer.get(0));
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the group's health. Among servers, the first one that reports it decides, preferably
   * the leader. An application has no such report, so this method judges its members by the same
   * rules as a server would.
   */
  public Health health() {
    if (answering().stream().anyMatch(node -> node.admin() instanceof ArteryAdmin)) {
      return derivedHealth();
    }
    Map<String, RequestFailedException> failures = new LinkedHashMap<>();
    nodes.forEach(node -> failures.put(node.name(), node.failure()));
    for (Node node : leaderFirst()) {
      try {
        return ((HttpAdmin) node.admin()).health();
      } catch (RequestFailedException failed) {
        failures.put(node.name(), failed);
      }
    }
    List<Problem> problems = new ArrayList<>();
    failures.forEach((name, failure) -> problems.add(new Problem(List.of(name), failure.detail())));
    return new Health(HealthVerdict.NO_ANSWER, problems);
  }

  private Health derivedHealth() {
    List<Surveyor.Source> members =
        answering().stream()
            .filter(node -> !node.says(NodeStatus::removed))
            .map(Survey::source)
            .toList();
    Executor later =
        CompletableFuture.delayedExecutor(Surveyor.STALLED_AFTER.toNanos(), TimeUnit.NANOSECONDS);
    return new Health(
        Surveyor.judge(members, later).toCompletableFuture().join(),
        statuses().stream()
            .filter(status -> !status.reason().isEmpty())
            .map(status -> new Problem(List.of(status.node()), status.reason()))
            .toList());
  }

  private static Surveyor.Source source(Node node) {
    return () ->
        AdminReply.later(node, admin -> ((ArteryAdmin) admin).report())
            .thenApply(reply -> reply.value().orElseThrow());
  }

  /**
   * Returns whether the leader's member list lacks this id. The leader's list is used because a
   * removed node may not know of its own removal.
   */
  public boolean isNonMember(String id) {
    List<String> members = status(leader()).map(NodeStatus::members).orElse(List.of());
    return !id.isEmpty() && !members.isEmpty() && !members.contains(id);
  }

  /** Returns the text to print for a node that did not report its status. */
  public String silence(Node node) {
    return isNonMember(node.id())
        ? advised("does not answer, and is no member", List.of(node))
        : node.failure().detail();
  }

  /** Appends the advice from each node's failure to a message. */
  public static String advised(String words, List<Node> nodes) {
    return nodes.stream()
        .map(node -> node.failure().advice())
        .filter(advice -> !advice.isEmpty())
        .reduce(words, (said, advice) -> said + "; " + advice);
  }

  /** Returns the failure of a command to which no node has answered. */
  public RequestFailedException noAnswer() {
    RequestFailedException worst =
        nodes.stream()
            .map(Node::failure)
            .min(Comparator.comparing(RequestFailedException::isTemporary))
            .orElseThrow();
    return RequestFailedException.refused(
        worst.outcome(),
        nodes.stream()
            .map(node ->
                node.name()
                    + (node.failure().is(RequestFailedException.NO_ANSWER) ? " " : ": ")
                    + node.failure().detail())
            .collect(Collectors.joining("; ", "no node answers (", ")")));
  }

  /** Returns the reason why there is no leader, as reported by a node that was not removed. */
  public String reason() {
    return statuses().stream()
        .filter(status -> !status.removed())
        .map(NodeStatus::reason)
        .filter(reason -> !reason.isEmpty())
        .findFirst()
        .orElse("");
  }
}
