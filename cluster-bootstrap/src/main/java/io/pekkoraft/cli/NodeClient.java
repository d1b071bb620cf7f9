package io.pekkoraft.cli;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigSyntax;
import com.typesafe.config.ConfigUtil;
import io.pekkoraft.persistence.snapshot.BackupFile;
import io.pekkoraft.persistence.snapshot.BackupHeader;
import io.pekkoraft.server.members.Reply;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Speaks to one node over HTTP or HTTPS. Safe to use from any thread. */
public final class NodeClient implements GroupNode {
  private static final Duration TIMEOUT = Duration.ofSeconds(8);

  /** What takes the longer, the more state there is. */
  private static final Duration OF_A_STATE = Duration.ofSeconds(70);

  private static final ConfigParseOptions JSON =
      ConfigParseOptions.defaults().setSyntax(ConfigSyntax.JSON);
  private static final Pattern NAMED = Pattern.compile("(?i)(?:(https?)://)?([^/@?#\\s]+)/?");

  private final String scheme;
  private final String address;
  private final HttpAccess access;
  private final HttpClient client;
  private volatile String advice = "";

  /**
   * Shows and trusts what the environment names.
   *
   * @param node where it serves, as {@code https://host:port}, {@code http://host:port} or {@code
   *     host:port}
   */
  public NodeClient(String node) {
    this(node, HttpAccess.OF_ENVIRONMENT);
  }

  /**
   * @param tokenFile has the token that writes need; null if they need none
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
          "a node is named as HOST:PORT or https://HOST:PORT, not as " + node);
    }
    this.scheme = named.group(1) == null ? "http" : named.group(1).toLowerCase(Locale.ROOT);
    this.address = named.group(2);
    this.access = access;
    this.client = access.client(scheme);
  }

  @Override
  public String address() {
    return address;
  }

  /** The address with its scheme. */
  String url() {
    return scheme + "://" + address;
  }

  @Override
  public String advice() {
    return advice;
  }

  /** How the node is; empty if it does not answer. */
  @Override
  public Optional<NodeStatus> status() {
    try {
      HttpResponse<String> response = send(request("/status").build(), BodyHandlers.ofString());
      return response.statusCode() == 200
          ? Optional.of(NodeStatus.parse(response.body()))
          : Optional.empty();
    } catch (IOException | IllegalArgumentException notThere) {
      return Optional.empty();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }

  @Override
  public Optional<Reply> why() {
    return ask("GET", "/why", "");
  }

  @Override
  public Optional<String> record() {
    try {
      HttpResponse<String> response = send(request("/record").build(), BodyHandlers.ofString());
      return response.statusCode() == 200 ? Optional.of(response.body()) : Optional.empty();
    } catch (IOException notThere) {
      return Optional.empty();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }

  @Override
  public Optional<Reply> members() {
    return ask("GET", "/members", "");
  }

  @Override
  public Optional<Reply> add(String id, boolean votes) {
    return ask("POST", "/members", "{\"id\":\"" + id + "\",\"votes\":" + votes + "}");
  }

  @Override
  public Optional<Reply> remove(String id) {
    return ask("DELETE", "/members/" + id, "");
  }

  @Override
  public Optional<Reply> transfer(String to) {
    return ask("POST", "/transfer" + (to.isEmpty() ? "" : "?to=" + to), "");
  }

  @Override
  public Optional<Reply> snapshot() {
    return ask(request("/snapshot").timeout(OF_A_STATE), "POST", "");
  }

  /** Saves a backup that holds all confirmed writes. */
  public Optional<Reply> backup(Path file) throws IOException {
    return backup(file, false);
  }

  @Override
  public Optional<Reply> backup(Path file, boolean stale) throws IOException {
    String path = stale ? "/backup?consistency=local" : "/backup";
    HttpResponse<InputStream> response;
    try {
      response = send(request(path).timeout(OF_A_STATE).build(), BodyHandlers.ofInputStream());
    } catch (IOException notThere) {
      return Optional.empty();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
    try (InputStream body = response.body()) {
      if (response.statusCode() != 200) {
        return Optional.of(
            reply(response.statusCode(), new String(body.readAllBytes(), StandardCharsets.UTF_8)));
      }
      BackupHeader header = BackupFile.save(new Download(body), file);
      return Optional.of(
          Reply.done(null, Map.of("index", header.last().index(), "bytes", header.length())));
    }
  }

  @Override
  public Optional<GroupNode> leader() {
    return status().map(NodeStatus::leaderHttp).flatMap(this::at);
  }

  @Override
  public Optional<GroupNode> other(Config member) {
    return member.hasPath("http") ? at(member.getString("http")) : Optional.empty();
  }

  /** The others are asked as this one is: never with less protection. */
  private Optional<GroupNode> at(String http) {
    return http.isEmpty()
        ? Optional.empty()
        : Optional.of(new NodeClient(scheme + "://" + http, access));
  }

  private Optional<Reply> ask(String method, String path, String body) {
    return ask(request(path), method, body);
  }

  private Optional<Reply> ask(HttpRequest.Builder request, String method, String body) {
    try {
      HttpResponse<String> response =
          send(
              request.method(method, HttpRequest.BodyPublishers.ofString(body)).build(),
              BodyHandlers.ofString());
      return Optional.of(reply(response.statusCode(), response.body()));
    } catch (IOException notThere) {
      return Optional.empty();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }

  private static Reply reply(int status, String text) {
    try {
      Config body = ConfigFactory.parseString(text, JSON);
      return status == 200
          ? Reply.done(null, body.root().unwrapped())
          : Reply.notDone(
              body.getString("outcome"), body.getString("done"), body.getString("detail"));
    } catch (ConfigException notOurs) {
      return Reply.notDone("NoNode", Reply.NOT_DONE, "no node of pekko-raft answers there");
    }
  }

  /** Writes a key; the answer comes as it is, and a failure to get one fails the future. */
  public CompletableFuture<HttpResponse<String>> put(String key, byte[] value) {
    return client.sendAsync(
        request("/kv/" + encoded(key)).PUT(HttpRequest.BodyPublishers.ofByteArray(value)).build(),
        BodyHandlers.ofString());
  }

  /** Writes many keys with one request. */
  public CompletableFuture<HttpResponse<String>> putAll(Map<String, byte[]> pairs) {
    StringBuilder lines = new StringBuilder();
    pairs.forEach(
        (key, value) ->
            lines
                .append("{\"key\":")
                .append(ConfigUtil.quoteString(key))
                .append(",\"base64\":\"")
                .append(Base64.getEncoder().encodeToString(value))
                .append("\"}\n"));
    return client.sendAsync(
        request("/kv").POST(HttpRequest.BodyPublishers.ofString(lines.toString())).build(),
        BodyHandlers.ofString());
  }

  /**
   * Which keys of {@link #putAll} are not known to be written.
   *
   * @param answer to the request that had them
   */
  static Set<String> notDone(Set<String> keys, HttpResponse<String> answer) {
    if (answer.statusCode() / 100 == 2) {
      return Set.of();
    }
    Set<String> notDone = new HashSet<>();
    try {
      Config problem = ConfigFactory.parseString(answer.body(), JSON);
      notDone.addAll(problem.getStringList("notWritten"));
      notDone.addAll(problem.getStringList("unknown"));
    } catch (ConfigException speaksOfAll) {
      return keys;
    }
    return notDone;
  }

  /** Reads a key through the log. */
  public CompletableFuture<HttpResponse<String>> get(String key) {
    return client.sendAsync(request("/kv/" + encoded(key)).build(), BodyHandlers.ofString());
  }

  /**
   * Hands over every key and value that this node alone has applied.
   *
   * @throws IOException if the node does not answer, or not with that
   */
  public void readLocal(BiConsumer<String, byte[]> consumer) throws IOException {
    try {
      HttpResponse<Stream<String>> response =
          send(request("/kv-local").build(), BodyHandlers.ofLines());
      if (response.statusCode() != 200) {
        throw new IOException(address + " answered " + response.statusCode());
      }
      try (Stream<String> lines = response.body()) {
        lines.forEach(line -> readLine(line, consumer));
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", interrupted);
    }
  }

  private static void readLine(String line, BiConsumer<String, byte[]> consumer) {
    int tab = line.indexOf('\t');
    consumer.accept(
        URLDecoder.decode(line.substring(0, tab), StandardCharsets.UTF_8),
        Base64.getDecoder().decode(line.substring(tab + 1)));
  }

  private <T> HttpResponse<T> send(HttpRequest request, HttpResponse.BodyHandler<T> body)
      throws IOException, InterruptedException {
    try {
      HttpResponse<T> response = client.send(request, body);
      advice = "";
      return response;
    } catch (IOException failure) {
      advice = access.advice(request.uri(), failure);
      throw failure;
    }
  }

  private HttpRequest.Builder request(String path) {
    return access.request(URI.create(url() + path)).timeout(TIMEOUT);
  }

  private static String encoded(String key) {
    return URLEncoder.encode(key, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
