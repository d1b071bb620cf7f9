package io.pekkoraft.admin.health;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The overall health of a group, and the problems of individual members. */
public record Health(HealthVerdict verdict, List<Problem> problems) {

  /** A problem that one or more members have. */
  public record Problem(List<String> members, String text) {}

  /** Returns the JSON fields for {@code GET /health}, the status page and {@code raft health}. */
  public Map<String, Object> fields() {
    Map<String, Object> fields = new LinkedHashMap<>(verdict.fields());
    fields.put("problems", problems);
    return fields;
  }
}
