package io.pekkoraft.coordination.actor;

import java.util.Map;

/** Examples of the messages between sessions and coordinators. */
public final class CoordinationExamples {

  private CoordinationExamples() {}

  public static Map<String, Object> all() {
    return Map.of(
        "ping", CoordinationSerializerTest.SHORT,
        "ping with wishes", CoordinationSerializerTest.FULL,
        "reply", CoordinationSerializerTest.REPLY);
  }
}
