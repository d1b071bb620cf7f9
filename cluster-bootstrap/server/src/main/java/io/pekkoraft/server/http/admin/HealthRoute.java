package io.pekkoraft.server.http.admin;

import io.pekkoraft.admin.health.Health;
import io.pekkoraft.admin.health.HealthVerdict;
import io.pekkoraft.admin.health.Surveyor;
import io.pekkoraft.admin.json.Json;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.server.http.request.Answers;
import io.pekkoraft.server.http.request.ServedNode;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;

/**
 * {@code GET /health}: returns the {@link HealthVerdict} on the whole group. The status code is 503
 * if no write can succeed.
 */
public final class HealthRoute {
  private final ServedNode node;
  private final Surveyor surveyor;

  public HealthRoute(ServedNode node, ActorSystem<?> system) {
    this.node = node;
    this.surveyor = new Surveyor(system);
  }

  public CompletionStage<HttpResponse> get() {
    RaftGroup group = node.group();
    if (group == null) {
      var problem =
          new Health.Problem(List.of(node.identity().node().value()), node.whyNotStarted());
      return Answers.now(answer(new Health(HealthVerdict.NOT_STARTED, List.of(problem))));
    }
    return surveyor.survey(group).thenApply(survey -> answer(survey.health()));
  }

  private static HttpResponse answer(Health health) {
    return Answers.json(Json.render(health.fields()))
        .withStatus(health.verdict().writable() ? StatusCodes.OK : StatusCodes.SERVICE_UNAVAILABLE);
  }
}
