package io.pekkoraft.cluster.member;

import io.pekkoraft.api.Leadership;
import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.TransferOutcome;
import io.pekkoraft.api.WaitingEffects;
import io.pekkoraft.client.ClientScheduler;
import io.pekkoraft.client.GroupClient;
import io.pekkoraft.client.RefusingChannel;
import io.pekkoraft.client.RequestChannel;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.host.HostedMember;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Forwards requests to the running local member. While no member runs, requests are rejected
 * immediately, with an outcome that says why.
 */
public abstract class MemberRequests extends GroupClient implements RaftMember {

  /** The value that {@link #epoch} returns while no member runs. */
  private volatile long lastEpoch;

  MemberRequests(ClientScheduler scheduler) {
    super(scheduler);
  }

  /**
   * Returns the running member. Returns null until the group is formed, and while the node rejoins
   * as a new member.
   */
  abstract @Nullable HostedMember running();

  /** Whether the member has permanently failed or stopped, so that retries are pointless. */
  abstract boolean takesNoPart();

  @Override
  protected RequestChannel channel() {
    HostedMember running = running();
    return running == null ? new RefusingChannel(withoutGroup()) : running.channel();
  }

  @Override
  public CompletionStage<Outcome> proposeInTerm(long term, byte[] command, Duration timeout) {
    Objects.requireNonNull(command, "command");
    Objects.requireNonNull(timeout, "timeout");
    RaftGroup running = running();
    return running == null
        ? CompletableFuture.completedFuture(withoutGroup())
        : running.proposeInTerm(term, command, timeout);
  }

  private Outcome withoutGroup() {
    return takesNoPart()
        ? new Outcome.MemberFailed(whyNotStarted())
        : new Outcome.NoLeader(whyNotStarted());
  }

  @Override
  public boolean isSuccessor() {
    RaftGroup running = running();
    return running != null && running.isSuccessor();
  }

  @Override
  public long epoch() {
    RaftGroup running = running();
    if (running != null) {
      lastEpoch = running.epoch();
    }
    return lastEpoch;
  }

  @Override
  public WaitingEffects waitingEffects() {
    RaftGroup running = running();
    return running == null ? new WaitingEffects(0, List.of()) : running.waitingEffects();
  }

  @Override
  public CompletionStage<Outcome> giveUpEffect(String id, Duration timeout) {
    RaftGroup running = running();
    return running == null
        ? CompletableFuture.completedFuture(withoutGroup())
        : running.giveUpEffect(id, timeout);
  }

  @Override
  public CompletionStage<Outcome> skip(long index, long chainHash, Duration timeout) {
    Objects.requireNonNull(timeout, "timeout");
    RaftGroup running = running();
    return running == null
        ? CompletableFuture.completedFuture(new Outcome.NoLeader(whyNotStarted()))
        : running.skip(index, chainHash, timeout);
  }

  @Override
  public @Nullable Leadership leadership() {
    RaftGroup running = running();
    return running == null ? null : running.leadership();
  }

  @Override
  public CompletionStage<TransferOutcome> transferLeadership(
      @Nullable NodeId to, Duration timeout) {
    RaftGroup running = running();
    return running == null
        ? CompletableFuture.completedFuture(new TransferOutcome.NotLeader(null))
        : running.transferLeadership(to, timeout);
  }

  @Override
  public CompletionStage<MembershipOutcome> changeMembers(
      Configuration expected, Configuration wanted, Duration timeout) {
    RaftGroup running = running();
    return running == null
        ? CompletableFuture.completedFuture(
            new MembershipOutcome.Refused(MembershipOutcome.Refusal.NOT_ASKED, whyNotStarted()))
        : running.changeMembers(expected, wanted, timeout);
  }

  @Override
  public CompletionStage<Long> snapshot(Duration timeout) {
    return asked(running -> running.snapshot(timeout));
  }

  @Override
  public CompletionStage<InputStream> backup(Duration timeout) {
    return asked(running -> running.backup(timeout));
  }

  @Override
  public CompletionStage<Long> backup(Path file, Duration timeout) {
    return asked(running -> running.backup(file, timeout));
  }

  @Override
  public CompletionStage<Long> incrementalBackup(Path file, Duration timeout) {
    return asked(running -> running.incrementalBackup(file, timeout));
  }

  @Override
  public CompletionStage<InputStream> staleBackup(Duration timeout) {
    return asked(running -> running.staleBackup(timeout));
  }

  @Override
  public CompletionStage<Long> staleBackup(Path file, Duration timeout) {
    return asked(running -> running.staleBackup(file, timeout));
  }

  private <T> CompletionStage<T> asked(Function<RaftGroup, CompletionStage<T>> question) {
    RaftGroup running = running();
    return running == null
        ? CompletableFuture.failedFuture(new IOException("no snapshot: " + whyNotStarted()))
        : question.apply(running);
  }

  @Override
  public String record() {
    RaftGroup running = running();
    return running == null ? "" : running.record();
  }
}
