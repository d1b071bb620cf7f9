package io.pekkoraft.server.http.request;

import io.pekkoraft.server.http.response.Problem;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.util.ByteString;

/** Response helpers that several routes use. For errors, see {@link Problem}. */
public final class Answers {
  public static final String RAFT_INDEX = "Raft-Index";

  private Answers() {}

  /** Returns the response of a node whose group has not formed yet. */
  public static HttpResponse notStarted(ServedNode node) {
    return Problem.unavailable("NoGroup", node.whyNotStarted());
  }

  /**
   * @param value is not copied, so it must not be modified afterwards
   */
  public static HttpResponse bytes(byte[] value) {
    return HttpResponse.create()
        .withEntity(
            HttpEntities.create(
                ContentTypes.APPLICATION_OCTET_STREAM, ByteString.fromArrayUnsafe(value)));
  }

  public static HttpResponse json(String body) {
    return HttpResponse.create().withEntity(ContentTypes.APPLICATION_JSON, body);
  }

  public static RawHeader index(String header, long index) {
    return RawHeader.create(header, Long.toString(index));
  }

  public static CompletionStage<HttpResponse> now(HttpResponse response) {
    return CompletableFuture.completedFuture(response);
  }
}
