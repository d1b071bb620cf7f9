package io.pekkoraft.server.http.request;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.server.http.response.Problem;
import io.pekkoraft.structures.Command;
import io.pekkoraft.structures.Command.Change;
import io.pekkoraft.structures.Layout;
import io.pekkoraft.structures.Query;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/**
 * Implements {@code Idempotency-Key} for requests that are not commands of the state machine:
 * membership changes, leadership transfers, and skipping a command that cannot be applied.
 *
 * <p>Before a successful response is sent, it is stored as a replicated map entry with a time to
 * live. Members of every release support such entries, so a retry at any node finds the response.
 * If no response was stored, the retry runs again, which is safe: each of these requests names the
 * state that it wants to reach, so running it twice gives the same result.
 */
public final class RememberedAnswers {
  /**
   * HTTP clients cannot access keys with this prefix, because their keys are stored as {@code
   * MAP/KEY}, and the name of a map is never empty.
   */
  private static final String PREFIX = "/idempotency/";

  /**
   * How long to wait until the response is stored. The wait is limited because a node that has just
   * removed itself from the group may never learn that the response was stored.
   */
  private static final Duration WAIT_FOR_STORING = Duration.ofSeconds(2);

  private static final Outcome LATE =
      new Outcome.Indeterminate("the request was not finished in time; it may still be done");

  private final ServedNode node;
  private final Duration timeout;

  public RememberedAnswers(ServedNode node, Duration timeout) {
    this.node = node;
    this.timeout = timeout;
  }

  /**
   * @param request performs the request; on success, it must answer with 200 and a short JSON body
   */
  public CompletionStage<HttpResponse> answer(
      Route.Call call, byte[] body, Supplier<CompletionStage<HttpResponse>> request) {
    RaftGroup group = node.group();
    if (!call.once().isGiven() || group == null) {
      return request.get();
    }
    String key = PREFIX + call.once().text();
    String digest = digest(call, body);
    // The client gets the response even if the timeout expires while the response is being stored.
    CompletableFuture<HttpResponse> done = new CompletableFuture<>();
    return lookUp(group, key, digest)
        .thenCompose(known ->
            known
                .map(Answers::now)
                .orElseGet(() ->
                    request
                        .get()
                        .thenCompose(answer -> {
                          done.complete(answer);
                          return store(group, key, call.once().keptFor(), digest, answer);
                        })))
        .thenApply(Optional::of)
        .toCompletableFuture()
        .completeOnTimeout(Optional.empty(), timeout.toNanos(), TimeUnit.NANOSECONDS)
        .thenApply(answer -> answer.orElseGet(() -> done.getNow(Problem.of(LATE))));
  }

  /** Looks up the stored response. The result is empty if the request has to run. */
  private CompletionStage<Optional<HttpResponse>> lookUp(
      RaftGroup group, String key, String digest) {
    byte[] query = Layout.query(new Query(Query.Kind.ENTRY, key, "", 0));
    return group
        .status()
        .thenCompose(status ->
            // Omit the lookup if the member has stopped applying commands. Such a member
            // answers no reads, so the lookup would block the request that skips the failing
            // command.
            status.stopped() != null
                ? CompletableFuture.completedFuture(Optional.<HttpResponse>empty())
                : group
                    .read(query, ReadConsistency.linearizable(), timeout)
                    .thenApply(outcome -> found(outcome, digest)));
  }

  private static Optional<HttpResponse> found(ReadOutcome outcome, String digest) {
    if (outcome instanceof ReadOutcome.Refused refused) {
      return Optional.of(Problem.of(refused.why()));
    }
    byte[] stored = Layout.answer(((ReadOutcome.Answered) outcome).answer()).items().get(0).value();
    if (stored == null) {
      return Optional.empty();
    }
    String[] fields = new String(stored, UTF_8).split("\n", 3);
    if (!fields[0].equals(digest)) {
      return Optional.of(
          Problem.of(new Outcome.Rejected("the Idempotency-Key was used for another request")));
    }
    HttpResponse answer = Answers.json(fields[2]);
    return Optional.of(
        fields[1].isEmpty()
            ? answer
            : answer.addHeader(RawHeader.create(Answers.RAFT_INDEX, fields[1])));
  }

  /** Completes with the answer, whether or not it could be stored. */
  private CompletionStage<HttpResponse> store(
      RaftGroup group, String key, Duration keptFor, String digest, HttpResponse answer) {
    if (!answer.status().isSuccess()) {
      return Answers.now(answer);
    }
    String index = answer.getHeader(Answers.RAFT_INDEX).map(HttpHeader::value).orElse("");
    String json = ((HttpEntity.Strict) answer.entity()).getData().utf8String();
    byte[] value = String.join("\n", digest, index, json).getBytes(UTF_8);
    Change put = new Change(Change.Kind.PUT, key, value, 0, keptFor.toNanos(), false);
    Command ifAbsent = new Command.Update(List.of(Preconditions.revision(key, 0)), List.of(put));
    return group
        .propose(Layout.command(ifAbsent), timeout)
        .thenApply(outcome -> answer)
        .toCompletableFuture()
        .completeOnTimeout(answer, WAIT_FOR_STORING.toNanos(), TimeUnit.NANOSECONDS);
  }

  private static String digest(Route.Call call, byte[] body) {
    String line = call.request().method().name() + " " + call.path() + "?" + call.target().query();
    return IdempotencyKey.digest(Stream.of((line + "\n").getBytes(UTF_8), body));
  }
}
