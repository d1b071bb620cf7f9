package io.pekkoraft.server.http.admin;

import io.pekkoraft.admin.json.Json;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.StoppedApplying;
import io.pekkoraft.server.http.request.ServedNode;
import io.pekkoraft.server.http.response.Problem;
import io.pekkoraft.server.http.security.HttpProtection;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.Query;
import org.jspecify.annotations.Nullable;

/**
 * {@code POST /skip?index=INDEX&hash=HASH} makes all members skip a command. This can undo a
 * confirmed write, so it needs administrator access.
 */
public final class SkipRoute {
  public static final String PATH = "/skip";
  private static final int HEX = 16;

  private SkipRoute() {}

  public static CompletionStage<HttpResponse> handle(
      HttpRequest request, ServedNode node, Duration timeout) {
    RaftGroup group = node.group();
    if (group == null) {
      return now(Problem.unavailable("NoGroup", node.whyNotStarted()));
    }
    Query query = request.getUri().query();
    long index;
    long hash;
    try {
      index = Long.parseLong(query.get("index").orElse(""));
      hash = Long.parseUnsignedLong(query.get("hash").orElse(""), HEX);
    } catch (NumberFormatException malformed) {
      return now(
          Problem.malformed(
              "name the command to skip: "
                  + PATH
                  + "?index=INDEX&hash=HASH, with the index and the hash from GET /status"));
    }
    return group
        .skip(index, hash, timeout)
        .thenApply(outcome ->
            outcome instanceof Outcome.Committed committed
                ? skipped(index, committed.index())
                : Problem.of(outcome));
  }

  /**
   * Returns the curl command that skips the entry.
   *
   * @param curl the start of the command, from {@link HttpProtection#curl}
   */
  static String command(String curl, StoppedApplying stopped) {
    return "%s%s?index=%d&hash=%s'".formatted(curl, PATH, stopped.index(), stopped.hash());
  }

  private static HttpResponse skipped(long index, long by) {
    Map<String, @Nullable Object> body = new LinkedHashMap<>();
    body.put("skipped", index);
    body.put("by", by);
    body.put("detail", "no member's state holds entry " + index + " from entry " + by + " onwards");
    return HttpResponse.create().withEntity(ContentTypes.APPLICATION_JSON, Json.render(body));
  }

  private static CompletionStage<HttpResponse> now(HttpResponse response) {
    return CompletableFuture.completedFuture(response);
  }
}
