package io.pekkoraft.server.http.admin;

import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.server.http.response.Problem;
import io.pekkoraft.server.json.Json;
import java.util.Map;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** For load balancers and supervisors, which look at nothing but the status code. */
final class Probes {
  private Probes() {}

  /** 200 if the node has a leader, and all that was answered up to a moment ago. */
  static HttpResponse ready(RaftStatus status) {
    if (status.configuration().isWitness(status.node())) {
      return Problem.unavailable("NotReady", "a witness takes no requests");
    }
    RaftHealth health = RaftHealth.of(status);
    return health.ready() ? yes("ready") : Problem.unavailable("NotReady", health.reason());
  }

  /** 200 unless only a new start can help. */
  static HttpResponse alive(RaftStatus status) {
    return RaftHealth.of(status).alive()
        ? yes("alive")
        : Problem.unavailable("MemberFailed", status.reason());
  }

  /** A node that waits for the others to form the group is well. */
  static HttpResponse yes(String what) {
    return HttpResponse.create()
        .withEntity(ContentTypes.APPLICATION_JSON, Json.render(Map.of(what, true)));
  }
}
