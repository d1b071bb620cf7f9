package io.pekkoraft.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.MemberProgress;
import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.MembershipOutcome.Refusal;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.server.http.admin.MembersRoute;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests listing and changing the members over HTTP. */
class MembersRouteTest {
  private static final Member A = new Member(NodeId.of("a"), 1, "pekko://s@h:1");
  private static final Member B = new Member(NodeId.of("b"), 2, "pekko://s@h:2");
  private static final Member C = new Member(NodeId.of("c"), 3, "pekko://s@h:3");

  private final OneNode node = new OneNode();

  @BeforeEach
  void three() {
    node.members = new Configuration(List.of(A, B), List.of(C));
  }

  private HttpResponse ask(boolean mayChange, String line, String body) {
    String[] words = line.split(" ", -1);
    HttpRequest request =
        HttpRequest.create(words[1]).withMethod(HttpMethods.lookup(words[0]).orElseThrow());
    return ask(mayChange, request, body);
  }

  private HttpResponse ask(boolean mayChange, HttpRequest request, String body) {
    return new MembersRoute(node, Duration.ofSeconds(30), mayChange)
        .handle(request, request.getUri().path(), body.getBytes(UTF_8))
        .toCompletableFuture()
        .join();
  }

  private void assertAnswer(String line, String body, int status, String... texts) {
    HttpResponse response = ask(true, line, body);
    for (String text : texts) {
      assertThat(body(response)).contains(text);
    }
    assertThat(response.status().intValue()).isEqualTo(status);
  }

  private static String body(HttpResponse response) {
    return ((HttpEntity.Strict) response.entity()).getData().utf8String();
  }

  @Test
  void the_list_shows_the_role_and_address_of_each_member() {
    assertAnswer(
        "GET /members",
        "",
        200,
        "{\"address\":\"pekko://s@h:1\",\"http\":null,\"id\":\"a\",\"incarnation\":\"1\",\"leads\":false,\"reachedBy\":\"a"
            + " connection\",\"votes\":true}",
        "\"http\":\"127.0.0.1:8082\",\"id\":\"b\",\"incarnation\":\"2\",\"leads\":true",
        "\"id\":\"c\",\"incarnation\":\"3\",\"leads\":false,\"reachedBy\":\"a"
            + " connection\",\"votes\":false",
        "\"changing\":false");
  }

  @Test
  void a_member_that_has_moved_is_shown_at_its_new_address() {
    node.moved = Map.of(B.id(), "pekko://s@new:2");
    assertAnswer("GET /members", "", 200, "pekko://s@new:2");
  }

  @Test
  void the_leader_reports_the_progress_of_each_member() {
    node.progress =
        List.of(
            new MemberProgress(B.id(), true, 0, 0, 1, 0, Duration.ZERO),
            new MemberProgress(C.id(), false, 12, 34, 1, 0, Duration.ofSeconds(3)));
    assertAnswer(
        "GET /members",
        "",
        200,
        "\"answers\":true,\"http\":\"127.0.0.1:8082\",\"id\":\"b\",\"incarnation\":\"2\",\"lacks\":0",
        "\"answers\":false,\"http\":null,\"id\":\"c\",\"incarnation\":\"3\",\"lacks\":12",
        "\"snapshotBytes\":34",
        "\"autopilot\":\"c is gone\"");
  }

  @Test
  void one_member_is_made_a_voter_or_a_learner_or_is_removed() {
    assertAnswer("POST /members", "{\"id\":\"c\"}", 200, "\"id\":\"c\"");
    assertThat(node.members.isSameAs(new Configuration(List.of(A, B, C)))).isTrue();
    assertAnswer("POST /members", "{\"id\":\"b\",\"votes\":false}", 200);
    assertThat(
            node.members.isSameAs(new Configuration(List.of(A, C), List.of(B.onlyLearning(true)))))
        .isTrue();
    assertAnswer("DELETE /members/b", "", 200);
    assertThat(node.members.isSameAs(new Configuration(List.of(A, C)))).isTrue();
    assertAnswer("DELETE /members/b", "", 404, "'b' is no member");
  }

  @Test
  void a_new_voter_needs_an_address_and_an_incarnation() {
    assertAnswer("POST /members", "{\"id\":\"d\"}", 409, "PEKKO_RAFT_JOIN=true");
    String d = "{\"id\":\"d\",\"address\":\"pekko://s@h:4\",\"incarnation\":\"ff\"}";
    assertAnswer("POST /members", d, 200);
    assertThat(node.members.member(NodeId.of("d")))
        .isEqualTo(new Member(NodeId.of("d"), 255, "pekko://s@h:4"));
  }

  @Test
  void the_whole_list_is_replaced_only_if_the_current_members_are_as_expected() {
    String told = body(ask(true, "GET /members", ""));
    String present = told.substring(told.indexOf('['), told.lastIndexOf(']') + 1);
    String wanted = "{\"expected\":" + present + ",\"members\":[\"a\",\"c\"]}";
    assertAnswer("POST /members", wanted, 200);
    assertThat(node.members.isSameAs(new Configuration(List.of(A, C)))).isTrue();
    assertAnswer("POST /members", wanted, 409, "OtherMembers", "expected ones, and are: a, c");
    assertAnswer(
        "POST /members",
        "{\"expected\":[\"a\"],\"members\":[\"a\"]}",
        409,
        "OtherMembers",
        "expected ones, and are: a, c");
  }

  @Test
  void a_malformed_request_changes_nothing() {
    Configuration before = node.members;
    for (String body :
        List.of(
            "",
            "d",
            "[]",
            "{}",
            "{\"id\":1}",
            "{\"id\":\"a b\"}",
            "{\"id\":\"c\",\"votes\":\"no\"}",
            "{\"id\":\"c\",\"vote\":false}",
            "{\"members\":[\"a\"]}",
            "{\"expected\":[\"a\",\"b\",{\"id\":\"c\",\"votes\":false}],\"members\":[]}",
            "{\"id\":\"d\",\"address\":\"pekko://s@h:4\",\"incarnation\":\"x\"}")) {
      assertThat(ask(true, "POST /members", body).status().intValue()).as(body).isEqualTo(400);
    }
    for (String query : List.of("?to=", "?too=b", "?to=b&to2=c")) {
      assertAnswer("POST /transfer" + query, "", 400, "/transfer?to=ID");
    }
    assertThat(node.members).isEqualTo(before);
  }

  @Test
  void changes_are_forbidden_unless_they_are_enabled() {
    for (String line : List.of("POST /members", "DELETE /members/b", "POST /transfer")) {
      HttpResponse off = ask(false, line, "{\"id\":\"c\"}");
      assertThat(off.status().intValue()).as(line).isEqualTo(403);
      assertThat(body(off)).contains("PEKKO_RAFT_HTTP_CHANGE_MEMBERS");
    }
    assertThat(ask(false, "GET /members", "").status().intValue()).isEqualTo(200);
  }

  @Test
  void each_refusal_says_why_and_whether_asking_again_helps() {
    assertRefused(Refusal.OTHER_MEMBERS, 409);
    assertRefused(Refusal.CHANGE_UNDER_WAY, 409);
    assertRefused(Refusal.IMPOSSIBLE, 409);
    assertRefused(Refusal.NO_LIVE_MAJORITY, 503);
    assertRefused(Refusal.NEW_LEADER, 503);
    assertRefused(Refusal.NOT_ASKED, 503);
    assertRefused(Refusal.NOT_CAUGHT_UP, 504);
    node.refusedMembers = new MembershipOutcome.Unknown("the leader changed");
    assertAnswer("DELETE /members/b", "", 504, "the leader changed", "\"done\":\"unknown\"");
    node.formed = false;
    assertAnswer("GET /members", "", 503, "waiting for b");
  }

  private void assertRefused(Refusal why, int status) {
    node.refusedMembers = new MembershipOutcome.Refused(why, "for a reason");
    assertAnswer("DELETE /members/b", "", status, "for a reason");
  }
}
