package io.pekkoraft.cli.store;

import io.pekkoraft.cli.admin.Deadline;
import io.pekkoraft.cli.admin.Download;
import io.pekkoraft.cli.admin.Group;
import io.pekkoraft.cli.admin.Node;
import io.pekkoraft.cli.admin.NodeClient;
import io.pekkoraft.cli.admin.RequestFailedException;
import io.pekkoraft.cli.admin.Survey;
import java.net.http.HttpRequest;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Sends requests for data to any node that can serve them. Safe to use from any thread. */
final class Store {
  private final Group group;
  private volatile @Nullable Node current;

  Store(Group group) {
    this.group = group;
  }

  /** Sends a write with one {@code Idempotency-Key} for all attempts, so it takes effect once. */
  <T> T write(
      Deadline deadline,
      Function<NodeClient, HttpRequest.Builder> request,
      Function<Download, T> reader) {
    String key = UUID.randomUUID().toString();
    return call(
        deadline,
        client -> {
          try (Download answer =
              client.send(request.apply(client).header("Idempotency-Key", key))) {
            return reader.apply(answer);
          }
        });
  }

  /**
   * Retries a request, at one node after another, until it succeeds or is permanently refused. No
   * attempt begins after the deadline, except the first.
   */
  <T> T call(Deadline deadline, Function<NodeClient, T> request) {
    Set<String> tried = new HashSet<>();
    RequestFailedException failure = null;
    do {
      try {
        Node node = current;
        if (node == null) {
          node = choose(tried);
          current = node;
        }
        tried.add(node.name());
        return at(node, request);
      } catch (RequestFailedException failed) {
        failure = failed.after(failure);
        if (!failed.isTemporary()) {
          throw failure;
        }
        forgetCurrentNode();
      }
    } while (deadline.pause());
    throw failure;
  }

  /** Makes the next request choose a node again. */
  void forgetCurrentNode() {
    current = null;
  }

  private static <T> T at(Node node, Function<NodeClient, T> request) {
    try {
      return request.apply(node.client());
    } catch (RequestFailedException failed) {
      throw failed.at(node);
    }
  }

  /**
   * Chooses the first node that answers and seems able to serve requests. It does not wait for the
   * other nodes, which may be frozen.
   */
  private Node choose(Set<String> tried) {
    Predicate<Node> promising =
        node ->
            hasData(node)
                && !tried.contains(node.name())
                && node.says(status -> !status.leader().isEmpty() && !status.stopped());
    Survey survey = group.surveyUntil(promising);
    Optional<Node> chosen = survey.nodes().stream().filter(promising).findFirst();
    if (chosen.isPresent()) {
      return chosen.get();
    }
    tried.clear();
    if (survey.answering().isEmpty()) {
      throw survey.noAnswer();
    }
    // No node seems able to serve. Pick one anyway, so that the user sees why it refuses the
    // request.
    return survey.leaderFirst().stream()
        .min(Comparator.comparing(node -> !hasData(node)))
        .orElseThrow();
  }

  private static boolean hasData(Node node) {
    return node.says(status -> !status.witness() && !status.removed());
  }
}
