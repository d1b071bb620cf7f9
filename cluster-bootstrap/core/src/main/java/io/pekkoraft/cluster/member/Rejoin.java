package io.pekkoraft.cluster.member;

import io.pekkoraft.api.StateMachine;
import io.pekkoraft.cluster.directory.DataDirectory;
import io.pekkoraft.cluster.directory.GroupDirectory;
import io.pekkoraft.cluster.member.MemberState.Forming;
import io.pekkoraft.cluster.member.MemberState.Rejoining;
import io.pekkoraft.persistence.file.TransientIoException;
import io.pekkoraft.persistence.wal.WalStores;
import io.pekkoraft.persistence.wal.store.WalFullException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.slf4j.event.Level;

/**
 * Replaces a member that has lost durable data with a new member, without restarting the process.
 * The new member has another incarnation, because the node no longer knows what the old member
 * voted for or acknowledged. The rejoin fails if the settings forbid it, if no other voter can
 * readmit the node, or after too many attempts. Thread-safe.
 */
final class Rejoin {

  static final String REMOVE_AND_JOIN =
      " If another process runs under this name, stop this one. Otherwise put back what is missing,"
          + " or remove this member, rename its directory, and let it join with an empty data"
          + " directory.";

  private static final String RECOVER_OR_RESTORE =
      " No other member votes, so keep this data directory. Put back what is missing, or stop this"
          + " process and run bin/raft recover; if too little is left for that, restore a backup.";

  /** Advice for a group whose log was never initialized. Such a group may have no data to lose. */
  private static final String DELETE_IF_NEW =
      " If this group is new and has never had any data, stop it, call PekkoRaft.delete"
          + " for it, and then start it again.";

  private static final String COMES_BACK = "this member comes back as a new one, since ";

  /** The maximum number of consecutive rejoins that do not end in an admission. */
  private static final int MAX_ATTEMPTS = 3;

  private static final Duration RETRY_AFTER = Duration.ofSeconds(5);

  private final ProcessContext here;
  private final DataDirectory data;
  private final MemberLifecycle lifecycle;
  private final LocalMembership membership;
  private final FirstState firstState;
  private final UnreadableLog unreadableLog;
  private final AtomicInteger attempts = new AtomicInteger();

  Rejoin(
      ProcessContext here,
      DataDirectory data,
      MemberLifecycle lifecycle,
      LocalMembership membership,
      StateMachine stateMachine) {
    this.here = here;
    this.data = data;
    this.lifecycle = lifecycle;
    this.membership = membership;
    this.firstState = new FirstState(stateMachine);
    this.unreadableLog =
        new UnreadableLog(
            here, lifecycle, membership, firstState, (from, reason) -> begin(from, reason, ""));
  }

  /** Returns the wait that comes before a rejoin if the member's log merely cannot be read. */
  UnreadableLog unreadableLog() {
    return unreadableLog;
  }

  /**
   * Whether a report of the formation may end this state. The member's log may report the same
   * damage before or after the formation, so a rejoin may already be under way.
   */
  static boolean takesPart(MemberState state) {
    return !state.isOver() && !(state instanceof Rejoining);
  }

  /**
   * Saves the state machine's initial state, which a new member needs. Call this each time before
   * the member's actors start.
   */
  void beforeRun() {
    if (here.configuration().readmitsItself()) {
      firstState.keep();
    }
  }

  /** Resets the count of attempts, because the member was admitted. */
  void succeeded() {
    attempts.set(0);
  }

  /**
   * Handles data loss that the formation has detected. Stops the member's actors, even if no rejoin
   * follows.
   */
  void afterLoss(String reason) {
    if (formsNewGroupAfterAll(reason)) {
      return;
    }
    String ifNew = membership.directory().wasStarted() ? "" : DELETE_IF_NEW;
    String advice = membership.isAlone() ? RECOVER_OR_RESTORE + ifNew : REMOVE_AND_JOIN;
    Rejoining ending = new Rejoining(reason);
    lifecycle.endRun(
        Rejoin::takesPart,
        ending,
        Runnable::run,
        () -> begin(MemberLifecycle.is(ending), reason, advice));
  }

  /**
   * Lets the sole founder of a new group form it despite earlier damage to the write-ahead log. If
   * that log cannot tell which groups have lost events, it rejects every group for which it has no
   * events. But a group whose directory was just created has lost nothing. Only a sole founder
   * needs this exception, because no other member can readmit it. Members of larger groups simply
   * rejoin.
   */
  private boolean formsNewGroupAfterAll(String reason) {
    GroupDirectory directory = membership.directory();
    String journal = here.configuration().journalPlugin();
    WalStores stores = WalStores.get(Adapter.toClassic(here.system()));
    List<String> ids =
        RejoinPreparation.persistenceIds(directory.identity(), directory.followsDeleted());
    if (!membership.isAlone()
        || !directory.isNew()
        || !ids.stream().allMatch(id -> stores.isOnlySuspected(journal, id))) {
      return false;
    }
    Rejoining again =
        new Rejoining("the group is new, so the damage to the log does not affect it");
    Runnable form =
        () -> {
          var unused =
              RejoinPreparation.declareUnused(here.system(), journal, ids)
                  .whenComplete((done, failure) -> {
                    if (failure == null) {
                      lifecycle.log(
                          Level.WARN, directory.identity().group() + ": " + again.reason());
                      lifecycle.formAgain(again, membership.formationSettings());
                    } else {
                      lifecycle.fail(reason + "; and the log cannot be used: " + failure);
                    }
                  });
        };
    return lifecycle.endRun(state -> state instanceof Forming, again, Runnable::run, form);
  }

  /**
   * Begins a rejoin, because the member must no longer vote or acknowledge entries under its
   * current identity.
   *
   * @param from the states in which the rejoin may begin
   * @param advice appended to the error message if the member cannot rejoin automatically
   */
  void begin(Predicate<MemberState> from, String reason, String advice) {
    if (!here.configuration().readmitsItself()
        || membership.isAlone()
        || attempts.get() >= MAX_ATTEMPTS) {
      lifecycle.fail(from, reason + advice);
      return;
    }
    Rejoining rejoining = new Rejoining(COMES_BACK + reason);
    if (lifecycle.endRun(from, rejoining, here.mayBlock(), () -> prepare(rejoining, reason))) {
      attempts.incrementAndGet();
      lifecycle.log(Level.WARN, membership.identity().group() + ": " + rejoining.reason());
    }
  }

  /** Resets the state machine, sets the old files aside, and restarts the formation. Blocks. */
  private void prepare(Rejoining rejoining, String reason) {
    CompletableFuture<Done> done = new CompletableFuture<>();
    if (!lifecycle.beginPreparation(rejoining, done)) {
      return;
    }
    try {
      firstState.restore();
      membership.whyNotVoting(rejoining.reason());
      String journal = here.configuration().journalPlugin();
      var unused =
          RejoinPreparation.prepare(here.system(), journal, data, membership.identity().group())
              .whenComplete((prepared, failure) -> {
                done.complete(Done.done());
                if (failure == null) {
                  membership.replaceDirectory(prepared);
                  lifecycle.formAgain(rejoining, membership.formationSettings());
                } else if (isTransient(failure)) {
                  prepareLater(rejoining, reason, failure);
                } else {
                  lifecycle.fail(reason + "; and the log cannot be used: " + failure);
                }
              });
    } catch (IOException | RuntimeException failed) {
      done.complete(Done.done());
      if (isTransient(failed)) {
        prepareLater(rejoining, reason, failed);
      } else {
        String why = failed instanceof IOException ? failed.toString() : failed.getMessage();
        lifecycle.fail(reason + "; and it cannot come back by itself: " + why);
      }
    }
  }

  private static boolean isTransient(Throwable failure) {
    return TransientIoException.isCauseOf(failure)
        || failure.getCause() instanceof WalFullException;
  }

  private void prepareLater(Rejoining rejoining, String reason, Throwable cause) {
    Rejoining waiting =
        new Rejoining(
            "%s cannot be written: %s. This member comes back by itself when that error has passed"
                .formatted(data.path(), cause.getMessage()));
    Runnable again =
        () ->
            lifecycle.endRun(
                MemberLifecycle.is(waiting),
                rejoining,
                here.mayBlock(),
                () -> prepare(rejoining, reason));
    Runnable pause =
        () ->
            here.system()
                .scheduler()
                .scheduleOnce(RETRY_AFTER, again, here.system().executionContext());
    if (lifecycle.endRun(MemberLifecycle.is(rejoining), waiting, Runnable::run, pause)) {
      lifecycle.log(Level.WARN, membership.identity().group() + ": " + waiting.reason());
    }
  }
}
