package io.pekkoraft.cli.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.admin.files.AdminToken;
import io.pekkoraft.admin.json.Json;
import java.io.IOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/** Sends requests to one node over HTTP or HTTPS. Safe to use from any thread. */
public final class NodeClient {
  /**
   * The request timeout. It is longer than the server's default timeout of five seconds, so that
   * the server can report its own timeout first.
   */
  public static final Duration TIMEOUT = Duration.ofSeconds(8);

  private static final Pattern NAMED = Pattern.compile("(?i)(?:(https?)://)?([^/@?#\\s]+)/?");

  private final String scheme;
  private final String address;
  private final HttpAccess access;
  private final HttpClient client;

  /**
   * Creates a client that reads its token and certificates from files, whose paths are given in
   * environment variables (see {@link HttpAccess}).
   *
   * @param node {@code host:port}, with or without {@code http://} or {@code https://}
   */
  public NodeClient(String node) {
    this(node, new HttpAccess(System.getenv()));
  }

  /**
   * @param tokenFile null if no token is needed
   */
  public NodeClient(String node, @Nullable Path tokenFile) {
    this(
        node,
        new HttpAccess(
            tokenFile == null ? Map.of() : Map.of(HttpAccess.TOKEN_FILE, tokenFile.toString())));
  }

  NodeClient(String node, HttpAccess access) {
    Matcher named = NAMED.matcher(node);
    if (!named.matches()) {
      throw new IllegalArgumentException(
          "a node's address must be HOST:PORT or https://HOST:PORT, not " + node);
    }
    this.scheme = named.group(1) == null ? "http" : named.group(1).toLowerCase(Locale.ROOT);
    this.address = named.group(2);
    this.access = access;
    this.client = access.client(scheme);
    var unused = request("/"); // fails early if the host name or the token file is invalid
  }

  public String address() {
    return address;
  }

  /** Returns the address with its scheme. */
  public String url() {
    return scheme + "://" + address;
  }

  /**
   * Returns a client for another node. It keeps the scheme, so HTTPS is never downgraded to HTTP.
   */
  NodeClient at(String otherAddress) {
    return new NodeClient(scheme + "://" + otherAddress, access);
  }

  /** Returns the node's status; empty if the request fails. */
  public Optional<NodeStatus> status() {
    try {
      return Optional.of(new HttpAdmin(this).status());
    } catch (RequestFailedException silent) {
      return Optional.empty();
    }
  }

  /** Begins a request for a path and a query, which are already percent-encoded. */
  public HttpRequest.Builder request(String target) {
    return access.request(URI.create(url() + target)).timeout(TIMEOUT);
  }

  public static String encoded(String text) {
    return URLEncoder.encode(text, UTF_8).replace("+", "%20");
  }

  /**
   * Sends a request and returns the answer, whose body the caller reads or closes.
   *
   * @throws RequestFailedException if there is no answer, or it is an error
   */
  public Download send(HttpRequest.Builder request) {
    Download answer = exchange(request.build());
    if (answer.status() / 100 != 2) {
      throw failure(answer.status(), answer.json());
    }
    return answer;
  }

  /**
   * Like {@link #send}, but returns an error response instead of throwing. If the node asks for its
   * {@link AdminToken}, and this process can read that, the request is sent again with it.
   */
  Download exchange(HttpRequest request) {
    Download answer = exchangeOnce(request);
    Optional<String> token = adminToken(answer);
    if (token.isEmpty()) {
      return answer;
    }
    answer.close();
    return exchangeOnce(
        HttpRequest.newBuilder(request, (name, value) -> true)
            .setHeader("Authorization", "Bearer " + token.get())
            .build());
  }

  private Optional<String> adminToken(Download answer) {
    String file = answer.header(AdminToken.HEADER);
    if (answer.status() != HttpURLConnection.HTTP_UNAUTHORIZED || file.isEmpty()) {
      return Optional.empty();
    }
    URI uri = URI.create(url());
    int usualPort = scheme.equals("https") ? 443 : 80;
    return AdminToken.find(
        file, new InetSocketAddress(uri.getHost(), uri.getPort() < 0 ? usualPort : uri.getPort()));
  }

  private Download exchangeOnce(HttpRequest request) {
    try {
      return new Download(
          client.send(request, BodyHandlers.ofPublisher()), request.timeout().orElse(TIMEOUT));
    } catch (ConnectException | HttpConnectTimeoutException | SSLHandshakeException notSent) {
      throw RequestFailedException.noAnswer(false, access.advice(request.uri(), notSent));
    } catch (IOException failed) {
      throw RequestFailedException.noAnswer(
          !request.method().equals("GET"), access.advice(request.uri(), failed));
    } catch (InterruptedException interrupted) {
      throw RequestFailedException.interrupted();
    }
  }

  static RequestFailedException failure(int status, JsonFields problem) {
    if (problem.has("outcome")) {
      return new RequestFailedException(
          problem.text("outcome"), problem.text("done"), problem.text("detail"));
    }
    String detail =
        "the status " + status + " comes from a proxy, or no node of pekko-raft is there";
    return status / 100 == 5
        ? RequestFailedException.noAnswer(true, detail)
        : RequestFailedException.refused("NoNode", detail);
  }

  /**
   * Writes a key. The future completes with the response, whatever its status, and fails if no
   * response arrives.
   */
  public CompletableFuture<HttpResponse<String>> put(String key, byte[] value) {
    return sendAsync(request("/kv/" + encoded(key)).PUT(BodyPublishers.ofByteArray(value)));
  }

  /** Reads a key. The future completes as for {@link #put}. */
  public CompletableFuture<HttpResponse<String>> get(String key) {
    return sendAsync(request("/kv/" + encoded(key)));
  }

  /** Writes many keys with one request. The future completes as for {@link #put}. */
  public CompletableFuture<HttpResponse<String>> putAll(Map<String, byte[]> pairs) {
    StringBuilder lines = new StringBuilder();
    pairs.forEach((key, value) ->
        lines
            .append(
                Json.render(
                    Map.of("key", key, "base64", Base64.getEncoder().encodeToString(value))))
            .append('\n'));
    return sendAsync(request("/kv").POST(BodyPublishers.ofString(lines.toString())));
  }

  private CompletableFuture<HttpResponse<String>> sendAsync(HttpRequest.Builder request) {
    return client.sendAsync(request.build(), BodyHandlers.ofString());
  }

  /** Passes every key and value of the node's local state to the consumer, in key order. */
  public void readLocal(BiConsumer<String, byte[]> consumer) throws IOException {
    try {
      readLocal("", consumer);
    } catch (RequestFailedException failed) {
      throw new IOException(address + " " + failed.detail(), failed);
    }
  }

  /**
   * Passes the local keys that have the prefix, and their values, to the consumer.
   *
   * @throws RequestFailedException if the node does not send all of them
   */
  public void readLocal(String prefix, BiConsumer<String, byte[]> consumer) {
    try (Download body =
        send(request("/kv-local" + (prefix.isEmpty() ? "" : "?prefix=" + encoded(prefix))))) {
      for (String line = body.line(); line != null; line = body.line()) {
        int tab = line.indexOf('\t');
        String key = URLDecoder.decode(line.substring(0, tab), UTF_8);
        consumer.accept(key, Base64.getDecoder().decode(line.substring(tab + 1)));
      }
    }
  }
}
