package io.pekkoraft.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/** Mock HTTP servers that behave like healthy nodes, unless a test overrides their responses. */
final class MockNodes implements AutoCloseable {
  /** Makes the mock close the connection without responding. */
  static final String HANG_UP = "hang up";

  /** Makes the mock block until the test ends. */
  static final String FREEZE = "freeze";

  /** Makes the mock begin a response, and then block until the test ends. */
  static final String STALL = "stall";

  final List<Request> requests = new CopyOnWriteArrayList<>();
  volatile String leader = "a";

  private final Map<String, HttpServer> servers = new LinkedHashMap<>();
  private final Map<String, Queue<String>> answers = new ConcurrentHashMap<>();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();

  /**
   * @param line the HTTP method and the request URI
   */
  record Request(String node, String line, String idempotencyKey, String body) {}

  MockNodes(String... ids) {
    try {
      for (String id : ids) {
        HttpServer server =
            HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> serve(id, exchange));
        server.start();
        servers.put(id, server);
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  String address(String id) {
    return "127.0.0.1:" + Objects.requireNonNull(servers.get(id)).getAddress().getPort();
  }

  /**
   * Sets the sequence of responses for a route. The last response is repeated.
   *
   * @param route such as {@code a GET /status}; a route without the node id applies to all nodes
   * @param next responses of the form {@code STATUS BODY}; single quotes become double quotes
   */
  void on(String route, String... next) {
    answers.put(route, new ConcurrentLinkedQueue<>(List.of(next)));
  }

  static String problem(int status, String outcome, String done) {
    return "%d {'outcome':'%s','done':'%s','detail':'because'}".formatted(status, outcome, done);
  }

  /** Returns the received requests whose request line has this prefix. */
  List<Request> requests(String start) {
    return requests.stream().filter(request -> request.line().startsWith(start)).toList();
  }

  private void serve(String id, HttpExchange exchange) throws IOException {
    String method = exchange.getRequestMethod();
    requests.add(
        new Request(
            id,
            method + " " + exchange.getRequestURI(),
            Objects.requireNonNullElse(
                exchange.getRequestHeaders().getFirst("Idempotency-Key"), ""),
            new String(exchange.getRequestBody().readAllBytes(), UTF_8)));
    String answer = answer(id, method + " " + exchange.getRequestURI().getPath());
    if (answer.equals(STALL)) {
      exchange.sendResponseHeaders(200, 0);
      exchange.getResponseBody().write('p');
      exchange.getResponseBody().flush();
    }
    if (answer.equals(FREEZE) || answer.equals(STALL)) {
      closed.join();
    } else if (!answer.equals(HANG_UP)) {
      byte[] body = answer.substring(4).replace('\'', '"').getBytes(UTF_8);
      exchange
          .getResponseHeaders()
          .add(
              "Raft-Cursor",
              Objects.toString(exchange.getRequestURI().getQuery(), "")
                  .replaceFirst(".*cursor=|.*", ""));
      exchange.sendResponseHeaders(
          Integer.parseInt(answer.substring(0, 3)), body.length == 0 ? -1 : body.length);
      exchange.getResponseBody().write(body);
    }
    exchange.close();
  }

  private String answer(String id, String route) {
    Queue<String> next = answers.getOrDefault(id + " " + route, answers.get(route));
    if (next != null) {
      return next.size() > 1 ? next.remove() : next.element();
    }
    return switch (route) {
      case "GET /status" -> status(id, "");
      case "GET /members" -> "200 {'changing':false,'members':" + members() + "}";
      case "GET /health" -> health();
      case "GET /why" ->
          "200 {'node':'%s','summary':'%<s explains','members':[],'requests':[],'refusedVotes':[],'changes':[]}"
              .formatted(id);
      default -> problem(404, "NotFound", "no");
    };
  }

  /**
   * @param more additional JSON fields, each preceded by a comma
   */
  String status(String id, String more) {
    return "200 {'node':'%s','role':'%s','term':2,'appliedIndex':9,'leader':%s,'members':%s%s}"
        .formatted(
            id,
            id.equals(leader) ? "LEADER" : "FOLLOWER",
            leader.isEmpty() ? "null" : "{'id':'" + leader + "','http':'" + address(leader) + "'}",
            members(),
            more);
  }

  private String health() {
    return leader.isEmpty()
        ? "503 {'level':'failing','writable':false,'headline':'No leader: writes fail'}"
        : "200 {'level':'healthy','writable':true,'headline':'Healthy','detail':'%s leads.'}"
            .formatted(leader);
  }

  private String members() {
    return servers.keySet().stream()
        .map(id ->
            "{'id':'%s','http':'%s','address':'pekko://s@%1$s:1','votes':true,'leads':%s,'answers':true,'lacks':0,'snapshotBytes':0}"
                .formatted(id, address(id), id.equals(leader)))
        .collect(Collectors.joining(",", "[", "]"));
  }

  @Override
  public void close() {
    closed.complete(null);
    servers.values().forEach(server -> server.stop(0));
  }
}
