package io.pekkoraft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StatusesTest {
  @Test
  void a_member_says_why_nobody_leads_and_not_one_that_was_removed() {
    Map<String, Optional<NodeStatus>> byId = new LinkedHashMap<>();
    byId.put("a", status("{\"node\":\"a\",\"role\":\"-\",\"reason\":\"x\",\"removed\":true}"));
    byId.put("b", status("{\"node\":\"b\",\"role\":\"-\",\"reason\":\"too few answer\"}"));
    assertThat(new Statuses(byId).reason()).isEqualTo("too few answer");
  }

  private static Optional<NodeStatus> status(String json) {
    return Optional.of(NodeStatus.parse(json));
  }
}
