package io.pekkoraft.server.http;

import static io.pekkoraft.server.http.Answers.bytes;
import static io.pekkoraft.server.http.Answers.index;
import static io.pekkoraft.server.http.Answers.notStarted;
import static io.pekkoraft.server.http.Answers.now;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.server.kv.KeyValueCommand;
import io.pekkoraft.server.kv.KeyValueResult;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.jspecify.annotations.Nullable;

/**
 * {@code GET /kv/KEY}: linearizable, or as {@link ConsistencyParameter} says. {@code Raft-Index}
 * tells up to where the answer includes the log.
 */
final class KeyReads {
  private final ServedNode node;
  private final Duration timeout;
  private final HeapRoom room;
  private final WaitingRequests waiting;

  KeyReads(ServedNode node, Duration timeout, HeapRoom room, WaitingRequests waiting) {
    this.node = node;
    this.timeout = timeout;
    this.room = room;
    this.waiting = waiting;
  }

  CompletionStage<HttpResponse> get(String key, @Nullable String query) {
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
    byte[] here = node.store().view().entries().getOrDefault(key, new byte[0]);
    HeapRoom.Held held = room.hold(here.length);
    if (held == null) {
      return now(Problem.overloaded());
    }
    return waiting
        .await(
            () ->
                group
                    .read(question, consistency, timeout)
                    .thenApply(
                        outcome ->
                            outcome instanceof ReadOutcome.Answered answered
                                ? value(answered, here)
                                : refused(((ReadOutcome.Refused) outcome).why(), consistency)))
        .whenComplete((answer, failure) -> held.giveBack());
  }

  /** Whoever waits for more than there is learns how far this node is. */
  private HttpResponse refused(Outcome why, ReadConsistency consistency) {
    return why instanceof Outcome.TimedOut late
            && consistency instanceof ReadConsistency.NotBefore bound
        ? Problem.notApplied(late, bound.index(), node.store().view().appliedIndex())
        : Problem.of(why);
  }

  private static HttpResponse value(ReadOutcome.Answered answered, byte[] here) {
    KeyValueResult result = KeyValueResult.fromBytes(answered.answer());
    byte @Nullable [] value = result.value();
    return (result.present() && value != null
            // A client may read slowly: what the store holds takes no memory besides.
            ? bytes(Arrays.equals(value, here) ? here : value)
            : Problem.notFound("no such key"))
        .addHeader(index(Answers.RAFT_INDEX, answered.index()));
  }
}
