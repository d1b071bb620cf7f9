package io.pekkoraft.server.http.admin;

import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.server.http.response.Problem;
import io.pekkoraft.server.json.Json;
import java.util.Map;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * Readiness and liveness probes for load balancers and supervisors, which read only the status
 * code.
 */
final class Probes {
  private Probes() {}

  /**
   * Returns 200 if the member knows a leader and its state is recent. A full store still counts as
   * ready: all members fill up together, so a load balancer would drop them all, and block the
   * deletions that make room.
   */
  static HttpResponse ready(RaftStatus status) {
    if (status.configuration().isWitness(status.node())) {
      return Problem.unavailable("NotReady", "a witness takes no requests");
    }
    RaftHealth health = RaftHealth.of(status);
    return health.ready() ? yes("ready") : Problem.unavailable("NotReady", health.reason());
  }

  /** Returns 200 unless the node needs a restart. */
  static HttpResponse alive(RaftStatus status) {
    return RaftHealth.of(status).alive()
        ? yes("alive")
        : Problem.unavailable("MemberFailed", status.reason());
  }

  /** Returns a successful response, such as {@code {"alive":true}}. */
  static HttpResponse yes(String what) {
    return HttpResponse.create()
        .withEntity(ContentTypes.APPLICATION_JSON, Json.render(Map.of(what, true)));
  }
}
