package io.pekkoraft.client;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.message.Refusal;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/**
 * A way to a group for a caller that needs no session, because it can repeat any request. Each
 * request names its epoch, and ends with {@link Refusal#OTHER_EPOCH} if the route has left that
 * one. Thread-safe.
 */
public interface EpochRoute {
  /** A route that has no other way than this member. */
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

  /** The epoch that serves requests now; 0 while it is unknown. */
  long epoch();

  /** As {@link io.pekkoraft.api.RaftClient#propose}. */
  CompletionStage<Outcome> proposeIn(EpochBinding epoch, byte[] command, Duration timeout);

  /** As {@link io.pekkoraft.api.RaftClient#read}. */
  CompletionStage<ReadOutcome> readIn(
      EpochBinding epoch, byte[] query, ReadConsistency consistency, Duration timeout);
}
