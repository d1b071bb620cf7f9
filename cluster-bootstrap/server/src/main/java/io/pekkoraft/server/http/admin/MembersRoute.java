package io.pekkoraft.server.http.admin;

import io.pekkoraft.admin.json.Json;
import io.pekkoraft.admin.members.Members;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.cluster.membership.Cause;
import io.pekkoraft.cluster.membership.MembersResponse;
import io.pekkoraft.server.http.request.Answers;
import io.pekkoraft.server.http.request.ServedNode;
import io.pekkoraft.server.http.response.Problem;
import io.pekkoraft.server.json.RequestJson;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.util.ByteString;

/**
 * The routes that list and change the members:
 *
 * <ul>
 *   <li>{@code GET /members}
 *   <li>{@code POST /members}: {@code {"id":"d"}} makes node d a voter, or a learner if the body
 *       also has {@code "votes":false}. {@code {"expected":[...],"members":[...]}} replaces the
 *       whole list of members
 *   <li>{@code DELETE /members/ID}
 *   <li>{@code POST /transfer?to=ID}; without {@code to}, the leader chooses its successor
 * </ul>
 *
 * <p>Changes must be enabled in the configuration, and need administrator access.
 */
public final class MembersRoute {
  public static final String PATH = "/members";
  public static final String ONE = PATH + "/";
  public static final String TRANSFER = "/transfer";
  static final String SETTING = "pekko-raft.node.http.change-members";
  public static final int MAX_BODY_BYTES = 64 << 10;

  private static final int MAX_VALUES = 1000;

  private final ServedNode node;
  private final Duration timeout;
  private final boolean mayChange;

  /**
   * @param mayChange whether the members may be changed over HTTP
   */
  public MembersRoute(ServedNode node, Duration timeout, boolean mayChange) {
    this.node = node;
    this.timeout = timeout;
    this.mayChange = mayChange;
  }

  /**
   * @param body the body of a {@code POST}
   */
  public CompletionStage<HttpResponse> handle(HttpRequest request, String path, byte[] body) {
    if (!mayChange && !request.method().equals(HttpMethods.GET)) {
      return now(
          Problem.forbidden(
              "membership changes over HTTP are disabled on this node: "
                  + SETTING
                  + " (PEKKO_RAFT_HTTP_CHANGE_MEMBERS) is off"));
    }
    RaftGroup group = node.group();
    if (group == null) {
      return now(Problem.unavailable("NoGroup", node.whyNotStarted()));
    }
    Members members = new Members(Members.Group.of(group), node, timeout);
    return ask(members, request, path, body).thenApply(MembersRoute::http);
  }

  private static CompletionStage<MembersResponse> ask(
      Members members, HttpRequest request, String path, byte[] body) {
    if (path.equals(TRANSFER)) {
      Map<String, String> parameters = request.getUri().query().toMap();
      if (parameters.isEmpty()) {
        return members.transfer("");
      }
      String to = parameters.get("to");
      return parameters.size() > 1 || to == null || to.isEmpty()
          ? malformed(
              "use /transfer?to=ID, or /transfer without parameters to let the leader choose its"
                  + " successor")
          : members.transfer(to);
    }
    if (path.startsWith(ONE)) {
      return members.remove(path.substring(ONE.length()));
    }
    if (request.method().equals(HttpMethods.GET)) {
      return members.show();
    }
    Map<String, ?> asked;
    try {
      asked = RequestJson.object(ByteString.fromArrayUnsafe(body), MAX_VALUES);
    } catch (IllegalArgumentException wrong) {
      return malformed(String.valueOf(wrong.getMessage()));
    }
    return members.change(asked);
  }

  private static CompletionStage<MembersResponse> malformed(String why) {
    return CompletableFuture.completedFuture(MembersResponse.notDone(Cause.MALFORMED, why));
  }

  private static HttpResponse http(MembersResponse reply) {
    Cause cause = reply.cause();
    if (cause != null) {
      return Problem.of(cause, reply.detail());
    }
    HttpResponse answer = Answers.json(Json.render(reply.body()));
    Long index = reply.index();
    return index == null ? answer : answer.addHeader(Answers.index(Answers.RAFT_INDEX, index));
  }

  private static CompletionStage<HttpResponse> now(HttpResponse response) {
    return CompletableFuture.completedFuture(response);
  }
}
