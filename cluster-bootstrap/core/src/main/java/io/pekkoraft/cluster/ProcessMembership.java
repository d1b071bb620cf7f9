package io.pekkoraft.cluster;

import com.typesafe.config.Config;
import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.callback.Completions;
import io.pekkoraft.client.ResultType;
import io.pekkoraft.client.Retries;
import io.pekkoraft.cluster.MembershipReport.GroupResult;
import io.pekkoraft.cluster.MembershipReport.Status;
import io.pekkoraft.cluster.member.LocalMember;
import io.pekkoraft.cluster.member.ProcessContext;
import io.pekkoraft.cluster.membership.Cause;
import io.pekkoraft.cluster.membership.MemberChange;
import io.pekkoraft.cluster.membership.MembersResponse;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.time.Deadlines;
import io.pekkoraft.time.TimeAndChance;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;

/** Applies one membership change to all groups of this process concurrently. */
final class ProcessMembership {
  private static final Duration PAUSE = Duration.ofMillis(200);

  /**
   * The timeout of the first attempt. Each retry computes the change again from the group's current
   * configuration.
   */
  private static final Duration FIRST_ATTEMPT = Duration.ofSeconds(5);

  private static final String NOT_JOINED =
      "has not asked to join this group. Start it with pekko-raft.node.join = true, on an empty"
          + " data directory if it was a member before, and let it start the group";
  private static final String NOT_STARTED =
      "this process has data of the group, but has not started it. Start the group"
          + " (pekko-raft.coordination.start = at-once starts the coordination group), or make the"
          + " change in a process that runs it";

  private final ProcessContext here;
  private final LocalGroups groups;
  private final List<String> held;
  private final TimeAndChance time;

  /**
   * The minimum timeout of an attempt that may wait for lagging members. If they have not caught up
   * when 90% of the timeout has passed, the leader rejects the change at its next heartbeat. With
   * this minimum, the remaining 10% of the timeout equals two heartbeat intervals, so the rejection
   * arrives before the timeout.
   */
  private final Duration shortestWaitForMembers;

  /**
   * @param held the groups in the data directory, whether they have been started or not
   */
  ProcessMembership(ProcessContext here, LocalGroups groups, List<String> held) {
    this.held = held;
    this.here = here;
    this.groups = groups;
    this.time = TimeAndChance.of(here.system());
    Config config = here.system().settings().config();
    this.shortestWaitForMembers =
        config.getDuration("pekko-raft.heartbeat-interval").multipliedBy(20);
  }

  CompletionStage<MembershipReport> addLearner(NodeId id, Duration timeout) {
    return inAllGroups(
        (own, present) ->
            own.isOnAllProcesses() && present.member(id) == null
                ? present.withLearner(Member.toLearn(id))
                : present,
        false,
        timeout);
  }

  CompletionStage<MembershipReport> promote(NodeId id, Duration timeout) {
    return inAllGroups(
        (own, present) ->
            own.isOnAllProcesses() || present.member(id) != null
                ? present.withVoter(MemberChange.joined(present, id, NOT_JOINED))
                : present,
        false,
        timeout);
  }

  CompletionStage<MembershipReport> remove(NodeId id, Duration timeout) {
    return inAllGroups(
        (own, present) -> present.without(id), id.equals(here.configuration().id()), timeout);
  }

  private CompletionStage<MembershipReport> inAllGroups(
      BiFunction<LocalMember, Configuration, Configuration> edit,
      boolean removesSelf,
      Duration timeout) {
    Objects.requireNonNull(timeout, "timeout");
    Map<String, CompletableFuture<GroupResult>> results = new TreeMap<>();
    GroupResult notStarted = new GroupResult(Status.NOT_DONE, NOT_STARTED);
    held.forEach(name -> results.put(name, CompletableFuture.completedFuture(notStarted)));
    new TreeMap<>(groups.byName())
        .forEach((name, member) -> {
          UnaryOperator<Configuration> ofGroup = present -> edit.apply(member, present);
          results.put(name, new GroupChange(member, ofGroup, removesSelf).change(timeout));
        });
    CompletionStage<MembershipReport> report =
        CompletableFuture.allOf(results.values().toArray(CompletableFuture<?>[]::new))
            .thenApply(all -> {
              Map<String, GroupResult> byGroup = new TreeMap<>();
              results.forEach((name, result) -> byGroup.put(name, result.getNow(null)));
              return new MembershipReport(byGroup);
            });
    return Completions.of(here.system()).handOver(report);
  }

  /** Retries the change in one group until it succeeds, is rejected permanently, or times out. */
  private final class GroupChange {
    private final RaftGroup member;
    private final UnaryOperator<Configuration> edit;
    private final boolean removesSelf;

    /** Whether any attempt has requested a configuration that differed from the current one. */
    private boolean hasAskedForChange;

    /** Why the latest attempt has failed. */
    private String detail = "";

    GroupChange(RaftGroup member, UnaryOperator<Configuration> edit, boolean removesSelf) {
      this.member = member;
      this.edit = edit;
      this.removesSelf = removesSelf;
    }

    CompletableFuture<GroupResult> change(Duration timeout) {
      return Retries.idempotent(FIRST_ATTEMPT, PAUSE, time::monotonicNanos, this::sleep)
          .retry(ResultType.COMMAND, timeout, this::neededAfter, this::attempt)
          .thenApply(this::resultOf)
          .toCompletableFuture();
    }

    private CompletionStage<Boolean> sleep(Duration pause) {
      return here.isEnding().getAsBoolean()
          ? CompletableFuture.completedFuture(false)
          : Deadlines.complete(here.system(), new CompletableFuture<>(), pause, () -> true);
    }

    /**
     * Returns the minimum time that must be left for a retry. With less time the retry would time
     * out, and its unknown outcome would replace the known reason for the failure.
     */
    private Duration neededAfter(Outcome failure) {
      return failure instanceof Outcome.TimedOut ? shortestWaitForMembers : PAUSE;
    }

    private CompletionStage<Outcome> attempt(Duration timeout) {
      long endNanos = time.monotonicNanos() + timeout.toNanos();
      CompletableFuture<RaftStatus> status = member.status().toCompletableFuture().copy();
      return Deadlines.fail(
              here.system(), status, timeout, "this process's member has not answered")
          .thenCompose(own -> attempt(own, endNanos))
          .exceptionally(failure ->
              MembersResponse.notDone(
                  Cause.REFUSED,
                  Objects.requireNonNullElse(failure.getCause(), failure).toString()))
          .thenApply(response -> outcomeOf(response, timeout));
    }

    private CompletionStage<MembersResponse> attempt(RaftStatus status, long endNanos) {
      MembersResponse done = MembersResponse.done(null, Map.of());
      if (status.removed() && removesSelf) {
        return CompletableFuture.completedFuture(done);
      }
      if (status.removed() || status.role() == RaftStatus.Role.FAILED) {
        return CompletableFuture.completedFuture(
            MembersResponse.notDone(Cause.REFUSED, status.reason()));
      }
      return MemberChange.attempt(
          status, edit, (present, wanted) -> ask(present, wanted, endNanos), changed -> done);
    }

    /**
     * Asks the leader for the change. It does so even if the group seems to have the wanted members
     * already, because this member's configuration may be out of date.
     */
    private CompletionStage<MembershipOutcome> ask(
        Configuration present, Configuration wanted, long endNanos) {
      hasAskedForChange |= !present.isSameAs(wanted);
      Duration left = Duration.ofNanos(Math.max(0, endNanos - time.monotonicNanos()));
      return member.changeMembers(present, wanted, left);
    }

    private Outcome outcomeOf(MembersResponse response, Duration timeout) {
      detail = response.detail();
      Cause cause = response.cause();
      if (cause == null) {
        return new Outcome.Committed(0, new byte[0]);
      }
      return switch (cause) {
        case INDETERMINATE -> new Outcome.Indeterminate(detail);
        // The leader timed out waiting for members, which may still catch up.
        case NOT_CAUGHT_UP, NO_LIVE_MAJORITY -> new Outcome.TimedOut(timeout);
        default ->
            cause.isTemporary() ? new Outcome.Overloaded(PAUSE) : new Outcome.Rejected(detail);
      };
    }

    private GroupResult resultOf(Outcome outcome) {
      if (outcome.isAnswered()) {
        return new GroupResult(hasAskedForChange ? Status.CHANGED : Status.UNCHANGED, "");
      }
      return new GroupResult(outcome.mayBeDone() ? Status.UNKNOWN : Status.NOT_DONE, detail);
    }
  }
}
