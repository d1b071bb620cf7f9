package io.pekkoraft.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SurveyTest {
  private static Node node(String id, String fields) {
    NodeStatus status = NodeStatus.of(JsonFields.parse("{\"node\":\"" + id + "\"," + fields + "}"));
    Admin admin = new HttpAdmin(new NodeClient("127.0.0.1:1", (Path) null)); // never asked
    return new Node(
        id, admin, true, Optional.of(status), RequestFailedException.noAnswer(false, ""));
  }

  @Test
  void a_member_that_has_got_the_address_of_another_is_not_taken_for_that_one() {
    Node c = node("c", "\"term\":1");
    Node asked = new Node("b", c.admin(), false);

    assertThat(asked.with(new AdminReply<>(asked, c.status(), Optional.empty())).id())
        .isEqualTo("c");
  }

  @Test
  void a_member_says_why_nobody_leads_and_not_one_that_was_removed() {
    Survey survey =
        new Survey(
            List.of(
                node("a", "\"reason\":\"x\",\"removed\":true"),
                node("b", "\"reason\":\"too few answer\"")));
    assertThat(survey.reason()).isEqualTo("too few answer");
  }

  @Test
  void of_two_that_believe_to_lead_the_one_with_the_higher_term_is_asked_first() {
    Survey survey =
        new Survey(
            List.of(
                node("a", "\"role\":\"LEADER\",\"term\":2"),
                node("b", "\"role\":\"LEADER\",\"term\":3")));
    assertThat(survey.leaderFirst()).extracting(Node::id).containsExactly("b", "a");
  }
}
