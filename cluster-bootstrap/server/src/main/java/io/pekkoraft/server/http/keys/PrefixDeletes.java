package io.pekkoraft.server.http.keys;

import io.pekkoraft.admin.json.Json;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.server.http.request.Answers;
import io.pekkoraft.server.http.request.IdempotencyKey;
import io.pekkoraft.server.http.response.Problem;
import io.pekkoraft.server.kv.PrefixDeletion;
import io.pekkoraft.server.kv.ServerState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.japi.Pair;

/**
 * Handles {@code DELETE /kv} and {@code DELETE /map/MAP}, with {@code ?prefix=} or {@code
 * ?all=true}. Proposes one {@link PrefixDeletion} after another until no key with the prefix is
 * left.
 */
final class PrefixDeletes {
  private final RaftGroup group;
  private final IdempotencyKey once;
  private final byte[] command;
  private final Duration timeout;
  private final long startNanos = System.nanoTime();
  private final CompletableFuture<HttpResponse> response = new CompletableFuture<>();

  private PrefixDeletes(RaftGroup group, IdempotencyKey once, byte[] command, Duration timeout) {
    this.group = group;
    this.once = once;
    this.command = command;
    this.timeout = timeout;
  }

  /**
   * Returns the prefix to delete. An empty {@code ?prefix=} is rejected, since it may come from an
   * unset variable in a script.
   *
   * @throws IllegalArgumentException if the parameters are invalid; the client gets the message
   */
  static String prefix(HttpRequest request) {
    List<Pair<String, String>> parameters = request.getUri().query().toList();
    if (parameters.equals(List.of(Pair.create("all", "true")))) {
      return "";
    }
    if (parameters.size() != 1
        || !parameters.get(0).first().equals("prefix")
        || parameters.get(0).second().isEmpty()) {
      throw new IllegalArgumentException(
          "say which keys to delete: ?prefix=PREFIX, which must not be empty, or ?all=true");
    }
    return parameters.get(0).second();
  }

  /**
   * Returns the error response for the case that a member runs an older release, which cannot
   * delete several keys at once.
   */
  static HttpResponse needsUpgrade() {
    return Problem.of(
        new Outcome.Rejected(
            "deleting by prefix or in POST /kv needs this version on all members: upgrade them,"
                + " or delete the keys one by one. A node that is still catching up also returns"
                + " this error"));
  }

  static CompletionStage<HttpResponse> delete(
      ServerState state,
      RaftGroup group,
      IdempotencyKey once,
      PrefixDeletion deletion,
      Duration timeout) {
    if (!state.deletesMany()) {
      return Answers.now(needsUpgrade());
    }
    PrefixDeletes deletes = new PrefixDeletes(group, once, deletion.toBytes(), timeout);
    deletes.propose(0, 0);
    return deletes.response;
  }

  private void propose(int part, long deleted) {
    Duration left = timeout.minusNanos(System.nanoTime() - startNanos);
    if (left.isNegative() || left.isZero()) {
      ended(part, deleted, new Outcome.TimedOut(timeout));
      return;
    }
    var unused =
        once.propose(group, part, command, left)
            .thenAccept(outcome -> ended(part, deleted, outcome))
            .exceptionally(failure -> {
              response.completeExceptionally(failure);
              return null;
            });
  }

  private void ended(int part, long before, Outcome outcome) {
    if (!(outcome instanceof Outcome.Committed committed)) {
      response.complete(
          before == 0 || outcome instanceof Outcome.Indeterminate
              ? Problem.of(outcome)
              : Problem.partlyDeleted(before, outcome));
      return;
    }
    PrefixDeletion.Result result = PrefixDeletion.Result.fromBytes(committed.result());
    long deleted = before + result.deleted();
    if (result.hasMore()) {
      propose(part + 1, deleted);
    } else {
      response.complete(
          Answers.json(Json.render(Map.of("deleted", deleted)))
              .addHeader(Answers.index(Answers.RAFT_INDEX, committed.index())));
    }
  }
}
