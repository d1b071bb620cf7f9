package io.pekkoraft.cli.admin;

import io.pekkoraft.observe.StatusTexts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Predicate;

/**
 * The nodes that a command can contact: those that the user named, and the members discovered
 * through them. Discovered nodes are remembered, so a long-running command can continue when the
 * named nodes are gone.
 */
public final class Group {
  private final Duration grace;
  private final Set<String> namedIncarnations = ConcurrentHashMap.newKeySet();
  private volatile List<Node> known;

  /**
   * @param grace how long a {@link Survey} waits for the other nodes after the first one has
   *     answered
   */
  public Group(List<Node> named, Duration grace) {
    this.known = List.copyOf(named);
    this.grace = grace;
  }

  /** Creates a group from HTTP clients, keyed by node id. */
  public static Group of(Map<String, NodeClient> clients, Duration grace) {
    List<Node> nodes = new ArrayList<>();
    clients.forEach((id, client) -> nodes.add(new Node(id, new HttpAdmin(client), true)));
    return new Group(nodes, grace);
  }

  /**
   * Asks all nodes for their status in parallel. A frozen node delays the result by at most the
   * grace period.
   */
  public Survey survey() {
    return surveyUntil(node -> false);
  }

  /** Like {@link #survey}, but returns as soon as an answering node satisfies the predicate. */
  public Survey surveyUntil(Predicate<Node> enough) {
    return surveyUntil(enough, NodeClient.TIMEOUT.plus(grace));
  }

  /**
   * Surveys the nodes. The grace period starts with the first answer, because a short fixed
   * deadline could expire during the first TLS handshake on a busy machine.
   *
   * @param firstAnswer how long to wait if no node answers at all
   */
  public Survey surveyUntil(Predicate<Node> enough, Duration firstAnswer) {
    Map<String, Node> byAddress = new LinkedHashMap<>();
    known.forEach(node ->
        byAddress.put(node.admin().address(), new Node(node.id(), node.admin(), node.named())));
    BlockingQueue<CompletableFuture<AdminReply<NodeStatus>>> answers = new LinkedBlockingQueue<>();
    Set<String> asked = new HashSet<>();
    Deadline deadline = Deadline.in(firstAnswer);
    Set<String> ended = new HashSet<>();
    boolean anyAnswered = false;
    for (int received = 0; received < byAddress.size(); received++) {
      for (Node node : byAddress.values()) {
        if (asked.add(node.admin().address())) {
          CompletableFuture<AdminReply<NodeStatus>> answer = AdminReply.later(node, Admin::status);
          var unused = answer.whenComplete((any, failure) -> answers.add(answer));
        }
      }
      CompletableFuture<AdminReply<NodeStatus>> next = deadline.poll(answers);
      if (next == null) {
        if (!anyAnswered) {
          byAddress.replaceAll(
              (address, node) -> ended.contains(address) ? node : frozen(node, firstAnswer));
        }
        break;
      }
      AdminReply<NodeStatus> answer = unlessForeign(next.join());
      ended.add(answer.node().admin().address());
      Node node =
          byAddress.merge(
              answer.node().admin().address(), answer.node(), (now, before) -> now.with(answer));
      if (node.answers()) {
        deadline = anyAnswered ? deadline : Deadline.in(grace);
        anyAnswered = true;
        addPeers(node, byAddress);
        if (enough.test(node)) {
          break;
        }
      }
    }
    known = List.copyOf(byAddress.values());
    return Survey.of(byAddress.values());
  }

  private static Node frozen(Node node, Duration waited) {
    String advice =
        "%s was silent for %s, so it may be frozen or cut off: ask another node, or raise --timeout"
            .formatted(node.admin().address(), StatusTexts.duration(waited));
    return new Node(
        node.id(),
        node.admin(),
        node.named(),
        Optional.empty(),
        RequestFailedException.noAnswer(false, advice));
  }

  /**
   * Treats a node as unreachable if it belongs to a different group than the nodes that the user
   * named. This can happen when a group is reached through a tunnel and its members advertise
   * loopback addresses, which lead to other nodes on this machine.
   */
  private AdminReply<NodeStatus> unlessForeign(AdminReply<NodeStatus> answer) {
    String incarnation = answer.value().map(NodeStatus::groupIncarnation).orElse("");
    if (incarnation.isEmpty()) {
      return answer;
    }
    if (answer.node().named()) {
      namedIncarnations.add(incarnation);
    }
    if (namedIncarnations.isEmpty() || namedIncarnations.contains(incarnation)) {
      return answer;
    }
    String detail =
        "is not at " + answer.node().admin().address() + ": a node of another group answers there";
    return new AdminReply<>(
        answer.node(),
        Optional.empty(),
        Optional.of(RequestFailedException.refused(RequestFailedException.NO_ANSWER, detail)));
  }

  /**
   * Adds the members that a node reports. If a member has already answered, the address at which it
   * answered is kept, because its advertised address may be unreachable from this machine.
   */
  private static void addPeers(Node node, Map<String, Node> byAddress) {
    for (NodeStatus.Peer peer : node.status().orElseThrow().peers()) {
      if (byAddress.values().stream()
          .noneMatch(other -> other.answers() && other.id().equals(peer.id()))) {
        node.admin()
            .at(peer)
            .ifPresent(admin ->
                byAddress.merge(
                    admin.address(),
                    new Node(peer.id(), admin, false),
                    (present, found) -> present.knownAs(peer.id())));
      }
    }
  }
}
