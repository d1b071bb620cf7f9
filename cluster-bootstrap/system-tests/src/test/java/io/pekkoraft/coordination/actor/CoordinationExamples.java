package io.pekkoraft.coordination.actor;

import java.util.Map;

/** What sessions and coordinators say to each other. */
public final class CoordinationExamples {

  private CoordinationExamples() {}

  public static Map<String, Object> all() {
    return Map.of(
        "ping", CoordinationSerializerTest.SHORT,
        "ping with wishes", CoordinationSerializerTest.FULL,
        "reply", CoordinationSerializerTest.REPLY);
  }
}
