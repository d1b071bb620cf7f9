package io.pekkoraft.server.http.admin;

import io.pekkoraft.admin.json.Json;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.server.http.request.Answers;
import io.pekkoraft.server.http.request.ServedNode;
import io.pekkoraft.server.http.response.Problem;
import java.io.InputStream;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.stream.javadsl.StreamConverters;
import org.jspecify.annotations.Nullable;

/**
 * {@code POST /snapshot} writes a snapshot, and {@code GET /backup} streams a backup of the group.
 * Both need administrator access, because their cost grows with the size of the state. A backup
 * needs a majority, unless it is requested with {@code ?consistency=local}.
 */
public final class BackupRoute {
  public static final String SNAPSHOT = "/snapshot";
  public static final String BACKUP = "/backup";

  /** The timeout of a snapshot or a backup. It is shorter than the idle timeout of a connection. */
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private static final String STALE = "consistency=local";
  private static final String NO_LEADER =
      "a backup needs a leader. For a possibly stale backup, use bin/raft backup --stale, or ?"
          + STALE
          + ". There is no leader: ";

  private static final int CHUNK = 64 << 10;

  private BackupRoute() {}

  public static CompletionStage<HttpResponse> handle(
      HttpRequest request, String path, ServedNode node) {
    boolean isBackup = path.equals(BACKUP);
    RaftGroup group = node.group();
    if (group == null) {
      return now(Problem.unavailable("NoGroup", node.whyNotStarted()));
    }
    if (!isBackup) {
      return group.snapshot(TIMEOUT).handle(BackupRoute::snapshot);
    }
    String consistency = request.getUri().query().getOrElse("consistency", "linearizable");
    if (consistency.equals("local")) {
      return group.staleBackup(TIMEOUT).handle(BackupRoute::backup);
    }
    if (!consistency.equals("linearizable")) {
      return now(Problem.malformed("the consistency of a backup must be linearizable or local"));
    }
    return group
        .status()
        .thenCompose(status ->
            status.leader() == null
                ? now(Problem.unavailable("NoSnapshot", NO_LEADER + status.reason()))
                : group.backup(TIMEOUT).handle(BackupRoute::backup));
  }

  private static HttpResponse snapshot(@Nullable Long index, @Nullable Throwable failure) {
    return index == null ? refused(failure) : Answers.json(Json.render(Map.of("index", index)));
  }

  private static HttpResponse backup(@Nullable InputStream bytes, @Nullable Throwable failure) {
    return bytes == null
        ? refused(failure)
        : HttpResponse.create()
            .withEntity(
                HttpEntities.create(
                    ContentTypes.APPLICATION_OCTET_STREAM,
                    StreamConverters.fromInputStream(() -> bytes, CHUNK)));
  }

  private static HttpResponse refused(@Nullable Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return Problem.unavailable(
        "NoSnapshot", cause == null ? "" : String.valueOf(cause.getMessage()));
  }

  private static CompletionStage<HttpResponse> now(HttpResponse response) {
    return CompletableFuture.completedFuture(response);
  }
}
