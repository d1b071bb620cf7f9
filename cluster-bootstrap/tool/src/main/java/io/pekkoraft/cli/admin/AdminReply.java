package io.pekkoraft.cli.admin;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The result of a request to one of several nodes.
 *
 * @param value empty if the request failed
 * @param failure empty if it succeeded
 */
public record AdminReply<T>(
    Node node, Optional<T> value, Optional<RequestFailedException> failure) {

  /** Asks all nodes at once, and waits until each request has ended. */
  public static <T> List<AdminReply<T>> ofAll(List<Node> nodes, Function<Admin, T> request) {
    List<CompletableFuture<AdminReply<T>>> asked =
        nodes.stream().map(node -> later(node, request)).toList();
    return asked.stream().map(CompletableFuture::join).toList();
  }

  public static <T> List<T> values(List<AdminReply<T>> answers) {
    return answers.stream().flatMap(answer -> answer.value().stream()).toList();
  }

  /** Sends the request on a new daemon thread. */
  static <T> CompletableFuture<AdminReply<T>> later(Node node, Function<Admin, T> request) {
    return CompletableFuture.supplyAsync(
        () -> of(node, request),
        task -> {
          Thread thread = new Thread(task, "ask " + node.name());
          thread.setDaemon(true);
          thread.start();
        });
  }

  private static <T> AdminReply<T> of(Node node, Function<Admin, T> request) {
    try {
      return new AdminReply<>(node, Optional.of(request.apply(node.admin())), Optional.empty());
    } catch (RequestFailedException failure) {
      return new AdminReply<>(node, Optional.empty(), Optional.of(failure));
    }
  }

  /** Returns why the request failed; empty if it did not. */
  public String error() {
    return failure.map(RequestFailedException::detail).orElse("");
  }
}
