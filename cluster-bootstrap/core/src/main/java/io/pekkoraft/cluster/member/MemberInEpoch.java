package io.pekkoraft.cluster.member;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.RaftSession;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.client.EpochBinding;
import io.pekkoraft.message.Refusals;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.Done;

/**
 * The view of a member that {@link RaftClient#inEpoch} returns. It stays valid when the node loses
 * its data and rejoins as a new member.
 */
final class MemberInEpoch implements RaftClient {

  private final MemberRequests member;
  private final EpochBinding binding;

  MemberInEpoch(MemberRequests member, long epoch) {
    this.member = member;
    this.binding = new EpochBinding(epoch);
  }

  @Override
  public boolean isSuccessor() {
    return member.isSuccessor();
  }

  @Override
  public long epoch() {
    return binding.epoch();
  }

  @Override
  public RaftClient inEpoch(long epoch) {
    return member.inEpoch(epoch);
  }

  @Override
  public CompletionStage<Outcome> propose(byte[] command, Duration timeout) {
    return served(group -> group.propose(command, timeout), refusal -> refusal);
  }

  @Override
  public CompletionStage<ReadOutcome> read(
      byte[] query, ReadConsistency consistency, Duration timeout) {
    return served(group -> group.read(query, consistency, timeout), ReadOutcome.Refused::new);
  }

  @Override
  public CompletionStage<Outcome> proposeOnce(
      String key, Duration remembered, byte[] command, Duration timeout) {
    return served(
        group -> group.proposeOnce(key, remembered, command, timeout), refusal -> refusal);
  }

  @Override
  public RaftSession session(Duration timeToLive) {
    return new MemberSession(member, timeToLive, binding);
  }

  private <T> CompletionStage<T> served(
      Function<RaftGroup, CompletionStage<T>> request, Function<Outcome, T> refused) {
    RaftGroup running = member.running();
    if (running != null && binding.admits(running.epoch())) {
      return request.apply(running);
    }
    Outcome why = running == null ? member.withoutGroup() : Refusals.otherEpoch(running.epoch());
    return CompletableFuture.completedFuture(refused.apply(why));
  }

  @Override
  public CompletionStage<Done> whenReady(Duration timeout) {
    return member.whenReady(timeout);
  }
}
