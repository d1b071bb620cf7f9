package io.pekkoraft.cluster.member;

import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.RaftStatus.Role;
import io.pekkoraft.cluster.member.MemberState.Rejoining;
import io.pekkoraft.host.HostedMember;
import io.pekkoraft.persistence.wal.WalStores;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.slf4j.event.Level;

/**
 * Handles a member whose log, snapshot or snapshot descriptor cannot be read. A bad block looks
 * like an outage of storage that all members share, so <b>unreadable data is given up only if the
 * group works without it</b>. Until then the member keeps its identity, and starts again when it
 * can read its data.
 *
 * <p>The member rejoins when two surveys in a row have found a leader, and the data was unreadable
 * between them. A rejoin sets aside the log that all groups of the process share, so it also waits
 * for the other groups to find their leaders. Nothing of this is stored. Thread-safe.
 */
final class UnreadableLog {
  private static final Duration PAUSE = Duration.ofSeconds(3);

  private static final String IF_IT_LASTS =
      ". Check the storage, and keep this data directory. This member goes on by itself when it can"
          + " read its data, or when all groups of this process still list it and have a leader"
          + " without it. If it was removed, or its groups were restored on another node, rename"
          + " the directory and let this node join with an empty one. If no majority is left, see"
          + " bin/raft recover --help";

  private static final String BY_OPERATOR =
      ". Check the storage, keep this data directory, and start this process again. If only this"
          + " member cannot read its data, remove it and let it join with an empty data directory";

  private final ProcessContext here;
  private final MemberLifecycle lifecycle;
  private final LocalMembership membership;
  private final FirstState firstState;
  private final BiConsumer<Predicate<MemberState>, String> rejoin;
  private final LeaderSurvey survey;

  /** Whether the latest survey has found that the group works without this member. */
  private volatile boolean isLed;

  private volatile boolean isTroubled;

  /**
   * @param rejoin begins a rejoin from the given states, for the given reason
   */
  UnreadableLog(
      ProcessContext here,
      MemberLifecycle lifecycle,
      LocalMembership membership,
      FirstState firstState,
      BiConsumer<Predicate<MemberState>, String> rejoin) {
    this.here = here;
    this.lifecycle = lifecycle;
    this.membership = membership;
    this.firstState = firstState;
    this.rejoin = rejoin;
    this.survey = new LeaderSurvey(here);
  }

  /** Stops the member's actors and begins to wait, if its state matches {@code from}. */
  void begin(Predicate<MemberState> from, String cause) {
    String reason = "this member cannot read its data: " + cause;
    if (!here.configuration().readmitsItself()) {
      Rejoining ending = new Rejoining(reason);
      Runnable fail = () -> lifecycle.fail(MemberLifecycle.is(ending), reason + BY_OPERATOR);
      lifecycle.endRun(from, ending, Runnable::run, fail);
      return;
    }
    Rejoining waiting = new Rejoining(reason + IF_IT_LASTS);
    if (lifecycle.endRun(from, waiting, Runnable::run, () -> askLater(waiting, reason, true))) {
      here.needLog().put(group(), this::needsLog);
      if (!isTroubled) {
        isTroubled = true;
        lifecycle.log(Level.WARN, group() + ": " + waiting.reason());
      }
    }
  }

  /** Notes that the member or its replacement has read its log. */
  void wasRead() {
    if (isTroubled) {
      here.needLog().remove(group());
      here.mayBlock().execute(this::awaitSnapshot);
    }
  }

  /** Ends the trouble when the member has restored its snapshot, which may be unreadable too. */
  private void awaitSnapshot() {
    HostedMember run = lifecycle.state().run();
    if (run != null && lifecycle.state().isRunning()) {
      var unused = run.status().thenAcceptAsync(this::onStatus, here.mayBlock());
    }
  }

  private void onStatus(RaftStatus status) {
    boolean isUp = status.role() != Role.RECOVERING && status.role() != Role.FAILED;
    if (!isUp || status.appliedIndex() < status.snapshotIndex()) {
      afterPause(this::awaitSnapshot);
    } else if (isTroubled && lifecycle.state().isRunning()) {
      isTroubled = false;
      isLed = false;
      lifecycle.log(Level.WARN, group() + ": this member can read its data again");
    }
  }

  private void afterPause(Runnable task) {
    if (!lifecycle.isStopping()) {
      here.system().scheduler().scheduleOnce(PAUSE, task, here.system().executionContext());
    }
  }

  private String group() {
    return membership.identity().group();
  }

  private boolean needsLog() {
    return !isLed && membership.directory().wasStarted() && !lifecycle.state().isOver();
  }

  /**
   * @param hasJustFailed true in the first round after the member has tried to read its data
   */
  private void askLater(Rejoining waiting, String reason, boolean hasJustFailed) {
    afterPause(() -> {
      var unused =
          survey
              .isLedWithout(membership.identity())
              .thenAcceptAsync(led -> decide(waiting, reason, hasJustFailed, led), here.mayBlock());
    });
  }

  private void decide(Rejoining waiting, String reason, boolean hasJustFailed, boolean led) {
    Predicate<MemberState> waits = MemberLifecycle.is(waiting);
    if (!waits.test(lifecycle.state())) {
      return;
    }
    boolean wasLed = isLed;
    // A repair of single groups keeps the incarnation, so the old members may list this one.
    isLed = led && !membership.directory().isOnlyCopy();
    boolean isDispensable = wasLed && isLed;
    boolean isLogUnreadable =
        WalStores.get(Adapter.toClassic(here.system()))
            .isUnreadable(here.configuration().journalPlugin());
    if (isDispensable && (isLogUnreadable || hasJustFailed) && !isLogNeeded()) {
      rejoin.accept(waits, reason);
    } else if (isLogUnreadable) {
      askLater(waiting, reason, false);
    } else {
      startAgain(waiting, reason);
    }
  }

  private boolean isLogNeeded() {
    return here.needLog().values().stream().anyMatch(BooleanSupplier::getAsBoolean);
  }

  /** Starts the same member again, as a restart of the process would. Blocks. */
  private void startAgain(Rejoining waiting, String reason) {
    CompletableFuture<Done> done = new CompletableFuture<>();
    if (!lifecycle.beginPreparation(waiting, done)) {
      return;
    }
    try {
      firstState.restore();
      lifecycle.formAgain(waiting, membership.formationSettings());
    } catch (IOException | RuntimeException failed) {
      lifecycle.fail(reason + "; and it cannot start again by itself: " + failed.getMessage());
    } finally {
      done.complete(Done.done());
    }
  }
}
