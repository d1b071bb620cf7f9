package io.pekkoraft.cli;

import io.pekkoraft.testing.Program;
import io.pekkoraft.testing.Waiting;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.function.IntFunction;

/**
 * An HTTP client for the nodes of {@code examples/carts}. Each request returns one string: the
 * status and the body, or the exception.
 */
class CartsClient {
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final IntFunction<String> hostAndPort;

  CartsClient(int firstPort) {
    this(node -> "127.0.0.1:" + (firstPort + node));
  }

  CartsClient(IntFunction<String> hostAndPort) {
    this.hostAndPort = hostAndPort;
  }

  /**
   * Returns a client that runs {@code curl} under a command prefix, such as that of a namespace.
   */
  static CartsClient under(List<String> prefix, IntFunction<String> hostAndPort) {
    return new CartsClient(hostAndPort) {
      @Override
      String get(int node, String path) {
        return curl(hostAndPort.apply(node) + path);
      }

      @Override
      String put(int node, String path, int quantity) {
        return curl("-X", "PUT", "-d", "quantity=" + quantity, hostAndPort.apply(node) + path);
      }

      private String curl(String... arguments) {
        return Program.of("curl", "-sS", "--noproxy", "*", "-m", 30, "-w", "\n%{http_code}")
            .with(List.of(arguments))
            .under(prefix)
            .run()
            .output()
            .replaceFirst("(?s)(.*)\n(\\d+)\\s*", "$2 $1");
      }
    };
  }

  String get(int node, String path) {
    return send(request(node, path));
  }

  String put(int node, String path, int quantity) {
    return send(
        request(node, path)
            .header("Content-Type", "application/x-www-form-urlencoded")
            .PUT(HttpRequest.BodyPublishers.ofString("quantity=" + quantity)));
  }

  String putUntilConfirmed(int node, String path, int quantity) {
    return Waiting.await(path)
        .until(() -> put(node, path, quantity), answer -> answer.startsWith("200"));
  }

  void awaitAnswer(int node, String path, String answer) {
    Waiting.await(path + " is " + answer).until(() -> get(node, path), answer::equals);
  }

  private HttpRequest.Builder request(int node, String path) {
    return HttpRequest.newBuilder(URI.create("http://" + hostAndPort.apply(node) + path))
        .timeout(Duration.ofSeconds(30));
  }

  private String send(HttpRequest.Builder request) {
    return http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
        .thenApply(response -> response.statusCode() + " " + response.body())
        .exceptionally(Throwable::toString)
        .join();
  }
}
