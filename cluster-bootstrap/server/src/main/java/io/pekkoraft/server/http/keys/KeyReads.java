package io.pekkoraft.server.http.keys;

import static io.pekkoraft.server.http.request.Answers.bytes;
import static io.pekkoraft.server.http.request.Answers.index;
import static io.pekkoraft.server.http.request.Answers.notStarted;
import static io.pekkoraft.server.http.request.Answers.now;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.server.http.limits.RequestMemory;
import io.pekkoraft.server.http.request.Answers;
import io.pekkoraft.server.http.request.ConsistencyParameter;
import io.pekkoraft.server.http.request.ServedNode;
import io.pekkoraft.server.http.request.WaitingRequests;
import io.pekkoraft.server.http.response.Problem;
import io.pekkoraft.server.kv.KeyValueCommand;
import io.pekkoraft.server.kv.KeyValueResult;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.jspecify.annotations.Nullable;

/**
 * Handles {@code GET /kv/KEY}. Reads are linearizable unless {@link ConsistencyParameter} selects
 * another level. The header {@code Raft-Index} gives the last log index that the response reflects.
 */
public final class KeyReads {
  private final ServedNode node;
  private final Duration timeout;
  private final WaitingRequests waiting;

  public KeyReads(ServedNode node, Duration timeout, WaitingRequests waiting) {
    this.node = node;
    this.timeout = timeout;
    this.waiting = waiting;
  }

  public CompletionStage<HttpResponse> get(
      HttpRequest request, String key, @Nullable String query) {
    ReadConsistency consistency;
    byte[] question;
    try {
      consistency = ConsistencyParameter.parse(query);
      question = new KeyValueCommand.Get(key).toBytes();
    } catch (IllegalArgumentException malformed) {
      return now(Problem.malformed(String.valueOf(malformed.getMessage())));
    }
    RaftGroup group = node.group();
    if (group == null) {
      return now(notStarted(node));
    }
    return waiting.await(() ->
        RequestMemory.of(request)
            .read(group, question, consistency, timeout)
            .thenApply(outcome ->
                outcome instanceof ReadOutcome.Answered answered
                    ? value(answered)
                    : refused(((ReadOutcome.Refused) outcome).why(), consistency)));
  }

  /**
   * Maps a refusal to a response. If a read timed out while waiting for this node to apply a given
   * index, the response reports the index that the node has applied.
   */
  private HttpResponse refused(Outcome why, ReadConsistency consistency) {
    return why instanceof Outcome.TimedOut late
            && consistency instanceof ReadConsistency.NotBefore bound
        ? Problem.notApplied(late, bound.index(), node.store().view().appliedIndex())
        : Problem.of(why);
  }

  private static HttpResponse value(ReadOutcome.Answered answered) {
    KeyValueResult result = KeyValueResult.fromBytes(answered.answer());
    byte @Nullable [] value = result.value();
    return (result.present() && value != null ? bytes(value) : Problem.notFound("no such key"))
        .addHeader(index(Answers.RAFT_INDEX, answered.index()));
  }
}
