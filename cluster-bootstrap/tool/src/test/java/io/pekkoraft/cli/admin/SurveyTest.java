package io.pekkoraft.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SurveyTest {
  private static Node node(String id, String fields) {
    NodeStatus status = NodeStatus.of(JsonFields.parse("{\"node\":\"" + id + "\"," + fields + "}"));
    Admin admin = new HttpAdmin(new NodeClient("127.0.0.1:1", (Path) null)); // never contacted
    return new Node(
        id, admin, true, Optional.of(status), RequestFailedException.noAnswer(false, ""));
  }

  @Test
  void a_node_is_identified_by_its_reported_id_and_not_by_its_address() {
    Node c = node("c", "\"term\":1");
    Node asked = new Node("b", c.admin(), false);

    assertThat(asked.with(new AdminReply<>(asked, c.status(), Optional.empty())).id())
        .isEqualTo("c");
  }

  @Test
  void the_reason_why_there_is_no_leader_is_not_taken_from_a_removed_node() {
    Survey survey =
        new Survey(
            List.of(
                node("a", "\"reason\":\"x\",\"removed\":true"),
                node("b", "\"reason\":\"too few answer\"")));
    assertThat(survey.reason()).isEqualTo("too few answer");
  }

  @Test
  void the_leader_with_the_higher_term_is_asked_first() {
    Survey survey =
        new Survey(
            List.of(
                node("a", "\"role\":\"LEADER\",\"term\":2"),
                node("b", "\"role\":\"LEADER\",\"term\":3")));
    assertThat(survey.leaderFirst()).extracting(Node::id).containsExactly("b", "a");
  }
}
