package io.pekkoraft.linearizability;

import io.pekkoraft.cli.admin.NodeClient;
import io.pekkoraft.testkit.linearizability.KeyValueReply;
import io.pekkoraft.testkit.linearizability.KeyValueRequest;
import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** An HTTP client of the server that distinguishes success, failure and unknown outcomes. */
final class KeyValueHttp {
  private static final String RAFT_INDEX = "Raft-Index";
  private static final String APPLIED_INDEX = "Raft-Applied-Index";
  private static final Pattern VALUE = Pattern.compile("\\{\"value\":(\\d+)}\\s*");
  private static final HttpClient HTTP =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .connectTimeout(Duration.ofSeconds(1))
          .build();

  /** These build the requests, with the token that this process's environment names, if any. */
  private static final Map<String, NodeClient> NODES = new ConcurrentHashMap<>();

  private KeyValueHttp() {}

  /**
   * @param reply null if the request failed or its outcome is unknown
   * @param certain whether the outcome is known
   * @param index the log index on success, otherwise 0
   */
  record Answer(@Nullable KeyValueReply reply, boolean certain, long index) {
    private static final Answer UNKNOWN = new Answer(null, false, 0);
    private static final Answer NOT_DONE = new Answer(null, true, 0);
  }

  /**
   * @param value the value in the node's local state, or null if the key is absent
   * @param appliedIndex the node's applied index. The value reflects at least the entries up to it.
   */
  record Local(@Nullable String value, long appliedIndex) {}

  /**
   * Sends a linearizable request, and returns within the timeout.
   *
   * @param address where the node serves HTTP, as {@code host:port}
   */
  static Answer ask(String address, KeyValueRequest request, Duration timeout)
      throws InterruptedException {
    HttpRequest.Builder http = http(address, "/kv/" + request.key(), timeout);
    if (request instanceof KeyValueRequest.Put put) {
      http.PUT(BodyPublishers.ofString(put.value()));
    } else if (request instanceof KeyValueRequest.Delete) {
      http.DELETE();
    } else if (!(request instanceof KeyValueRequest.Get)) {
      throw new IllegalArgumentException("unsupported request: " + request);
    }
    try {
      return answer(request, HTTP.send(http.build(), BodyHandlers.ofString()));
    } catch (ConnectException | HttpConnectTimeoutException notSent) {
      return Answer.NOT_DONE;
    } catch (IOException lost) {
      return Answer.UNKNOWN;
    }
  }

  private static Answer answer(KeyValueRequest request, HttpResponse<String> response) {
    long index = response.headers().firstValueAsLong(RAFT_INDEX).orElse(0);
    if (index == 0) {
      return response.body().contains("\"done\":\"no\"") ? Answer.NOT_DONE : Answer.UNKNOWN;
    }
    if (request instanceof KeyValueRequest.Get) {
      String value = response.statusCode() == 404 ? null : response.body();
      return new Answer(new KeyValueReply.Value(value), true, index);
    }
    return new Answer(new KeyValueReply.Done(), true, index);
  }

  /**
   * Adds one to a counter, or reads it.
   *
   * @param once the idempotency key
   * @return the counter's value, or empty after a timeout or a retryable error
   */
  static OptionalLong count(String address, CheckedCounters.Ask ask, String once, Duration timeout)
      throws InterruptedException {
    String path = "/counters/" + ask.counter();
    HttpRequest.Builder http =
        ask.adds()
            ? http(address, path + "?add=1", timeout)
                .header("Idempotency-Key", once)
                .POST(BodyPublishers.noBody())
            : http(address, path, timeout);
    try {
      HttpResponse<String> response = HTTP.send(http.build(), BodyHandlers.ofString());
      if (response.statusCode() / 100 == 4) {
        throw new IllegalStateException(response.body());
      }
      Matcher value = VALUE.matcher(response.body());
      return value.matches()
          ? OptionalLong.of(Long.parseLong(value.group(1)))
          : OptionalLong.empty();
    } catch (IOException lost) {
      return OptionalLong.empty();
    }
  }

  /** Reads from the node's local state. Returns null if the node does not answer. */
  static @Nullable Local readLocal(String address, String key, Duration timeout)
      throws InterruptedException {
    try {
      HttpResponse<String> response =
          HTTP.send(http(address, "/kv-local/" + key, timeout).build(), BodyHandlers.ofString());
      long index = response.headers().firstValueAsLong(APPLIED_INDEX).orElse(-1);
      String value = response.statusCode() == 404 ? null : response.body();
      return index < 0 ? null : new Local(value, index);
    } catch (IOException lost) {
      return null;
    }
  }

  /** True if the node has a leader, and has caught up. */
  static boolean isReady(String address, Duration timeout) throws InterruptedException {
    try {
      HttpRequest request = http(address, "/ready", timeout).build();
      return HTTP.send(request, BodyHandlers.discarding()).statusCode() == 200;
    } catch (IOException notThere) {
      return false;
    }
  }

  private static HttpRequest.Builder http(String address, String path, Duration timeout) {
    return NODES.computeIfAbsent(address, NodeClient::new).request(path).timeout(timeout);
  }
}
