package io.pekkoraft.api;

import io.pekkoraft.message.Refusals;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;

/**
 * A view of a client that is bound to an epoch other than the client's current one. The view
 * rejects every request.
 */
record OtherEpoch(RaftClient client, long epoch) implements RaftClient {

  @Override
  public RaftClient inEpoch(long other) {
    return client.inEpoch(other);
  }

  @Override
  public CompletionStage<Outcome> propose(byte[] command, Duration timeout) {
    return CompletableFuture.completedFuture(Refusals.otherEpoch(client.epoch()));
  }

  @Override
  public CompletionStage<ReadOutcome> read(
      byte[] query, ReadConsistency consistency, Duration timeout) {
    return propose(query, timeout).thenApply(ReadOutcome.Refused::new);
  }

  @Override
  public CompletionStage<Outcome> proposeOnce(
      String key, Duration remembered, byte[] command, Duration timeout) {
    return propose(command, timeout);
  }

  @Override
  public RaftSession session(Duration timeToLive) {
    return new RaftSession() {
      @Override
      public long id() {
        return 0;
      }

      @Override
      public CompletionStage<Outcome> propose(byte[] command, Duration timeout) {
        return OtherEpoch.this.propose(command, timeout);
      }

      @Override
      public void close() {
        // The session was never opened, so there is nothing to close.
      }
    };
  }

  @Override
  public CompletionStage<Done> whenReady(Duration timeout) {
    return client.whenReady(timeout);
  }
}
