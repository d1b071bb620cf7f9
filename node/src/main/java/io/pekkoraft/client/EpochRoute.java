package io.pekkoraft.client;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.Outcome.Cause;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/**
 * Sends requests to a group without a session, for callers whose requests are idempotent. Each
 * request is bound to an epoch, and fails with {@link Cause#OTHER_EPOCH} if the route has moved to
 * another epoch. Thread-safe.
 */
public interface EpochRoute {
  /** Returns a route that sends all requests to one member. */
  static EpochRoute to(RaftClient member) {
    return new EpochRoute() {
      @Override
      public long epoch() {
        return member.epoch();
      }

      @Override
      public CompletionStage<Outcome> proposeIn(
          EpochBinding epoch, byte[] command, Duration timeout) {
        return in(epoch).propose(command, timeout);
      }

      @Override
      public CompletionStage<ReadOutcome> readIn(
          EpochBinding epoch, byte[] query, ReadConsistency consistency, Duration timeout) {
        return in(epoch).read(query, consistency, timeout);
      }

      private RaftClient in(EpochBinding epoch) {
        return epoch.admits(member.epoch()) ? member : member.inEpoch(epoch.epoch());
      }
    };
  }

  /** Returns the epoch that currently serves requests, or 0 while it is unknown. */
  long epoch();

  /**
   * Proposes a command in the given epoch. As with {@link DirectProposals#proposeDirectly}, a
   * member's thread may complete the stage.
   */
  CompletionStage<Outcome> proposeIn(EpochBinding epoch, byte[] command, Duration timeout);

  /** As {@link io.pekkoraft.api.RaftClient#read}. */
  CompletionStage<ReadOutcome> readIn(
      EpochBinding epoch, byte[] query, ReadConsistency consistency, Duration timeout);
}
