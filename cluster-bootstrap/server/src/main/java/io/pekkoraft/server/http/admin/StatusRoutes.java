package io.pekkoraft.server.http.admin;

import static io.pekkoraft.server.http.request.Answers.json;
import static io.pekkoraft.server.http.request.Answers.notStarted;
import static io.pekkoraft.server.http.request.Answers.now;

import io.pekkoraft.admin.json.Json;
import io.pekkoraft.admin.members.Why;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.server.http.request.ServedNode;
import io.pekkoraft.server.http.response.Problem;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * The routes that report on the node:
 *
 * <ul>
 *   <li>{@code GET /status}: its state; the status code is always 200
 *   <li>{@code GET /why}: a readable explanation of that state, see {@link Why}
 *   <li>{@code GET /record}: the member's recent decisions and the headers of its recent messages,
 *       see {@link RaftGroup#record}; only for administrators
 *   <li>{@code GET /metrics}: for Prometheus
 *   <li>{@code GET /ready}, {@code GET /alive}: 200 or 503, see {@link Probes}
 * </ul>
 */
public final class StatusRoutes {
  private static final ContentType.NonBinary PROMETHEUS =
      (ContentType.NonBinary) ContentTypes.parse("text/plain; version=0.0.4; charset=utf-8");

  private final ServedNode node;

  public StatusRoutes(ServedNode node) {
    this.node = node;
  }

  public CompletionStage<HttpResponse> status() {
    RaftGroup group = node.group();
    if (group == null) {
      return now(json(StatusJson.ofNodeWithoutGroup(node)));
    }
    return group.status().thenApply(status -> json(StatusJson.of(node, status)));
  }

  public CompletionStage<HttpResponse> why() {
    RaftGroup group = node.group();
    if (group == null) {
      return now(json(StatusJson.ofNodeWithoutGroup(node)));
    }
    return group.why().thenApply(why -> json(Json.render(Why.of(why))));
  }

  public HttpResponse record() {
    RaftGroup group = node.group();
    return group == null
        ? notStarted(node)
        : HttpResponse.create()
            .withEntity(HttpEntities.create(ContentTypes.TEXT_PLAIN_UTF8, group.record()));
  }

  public HttpResponse metrics() {
    return HttpResponse.create().withEntity(PROMETHEUS, node.metrics());
  }

  public CompletionStage<HttpResponse> ready() {
    return probe(Probes::ready, Problem.unavailable("NotReady", node.whyNotStarted()));
  }

  public CompletionStage<HttpResponse> alive() {
    return probe(Probes::alive, Probes.yes("alive"));
  }

  private CompletionStage<HttpResponse> probe(
      Function<RaftStatus, HttpResponse> answer, HttpResponse withoutGroup) {
    RaftGroup group = node.group();
    return group == null ? now(withoutGroup) : group.status().thenApply(answer);
  }
}
