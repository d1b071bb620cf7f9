package io.pekkoraft.server.http;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.util.ByteString;

/** The parts of answers that several routes use. For errors see {@link Problem}. */
final class Answers {
  static final String RAFT_INDEX = "Raft-Index";

  private Answers() {}

  /** The answer of a node whose group is not formed yet. */
  static HttpResponse notStarted(ServedNode node) {
    return Problem.unavailable("NoGroup", node.whyNotStarted());
  }

  /**
   * @param value never changed
   */
  static HttpResponse bytes(byte[] value) {
    return HttpResponse.create()
        .withEntity(
            HttpEntities.create(
                ContentTypes.APPLICATION_OCTET_STREAM, ByteString.fromArrayUnsafe(value)));
  }

  static HttpResponse json(String body) {
    return HttpResponse.create().withEntity(ContentTypes.APPLICATION_JSON, body);
  }

  static RawHeader index(String header, long index) {
    return RawHeader.create(header, Long.toString(index));
  }

  static CompletionStage<HttpResponse> now(HttpResponse response) {
    return CompletableFuture.completedFuture(response);
  }
}
