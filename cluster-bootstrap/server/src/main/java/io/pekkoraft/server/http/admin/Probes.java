package io.pekkoraft.server.http.admin;

import io.pekkoraft.admin.json.Json;
import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.server.http.response.Problem;
import java.util.Map;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * Answers the readiness and liveness probes of load balancers and supervisors. Those callers read
 * only the status code.
 */
final class Probes {
  private Probes() {}

  /**
   * Returns 200 if the member knows a leader and its state is recent. A member whose key-value
   * store is full still counts as ready. All stores fill up together, so otherwise a load balancer
   * would drop all members, and no client could delete keys to make room.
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
