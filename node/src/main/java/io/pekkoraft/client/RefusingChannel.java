package io.pekkoraft.client;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.message.RequestTracer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongPredicate;

/** The channel of a node while it runs no member. It refuses every request at once. */
public record RefusingChannel(Outcome refusal) implements RequestChannel {

  @Override
  public CompletionStage<Outcome> submit(byte[] command, Duration timeout, LongPredicate inEpoch) {
    return CompletableFuture.completedFuture(refusal);
  }

  @Override
  public CompletionStage<ReadOutcome> submitRead(
      byte[] query, ReadConsistency consistency, Duration timeout, LongPredicate inEpoch) {
    return CompletableFuture.completedFuture(new ReadOutcome.Refused(refusal));
  }

  @Override
  public CompletionStage<Outcome> submitOnce(
      SessionRequest request, Duration timeout, LongPredicate inEpoch) {
    return CompletableFuture.completedFuture(refusal);
  }

  @Override
  public Duration retryAfter() {
    return Duration.ZERO;
  }

  @Override
  public int capacity() {
    return 0;
  }

  @Override
  public boolean isRemote() {
    return false;
  }

  @Override
  public long epoch() {
    return 0;
  }

  @Override
  public RequestTracer tracer() {
    return RequestTracer.NONE;
  }
}
