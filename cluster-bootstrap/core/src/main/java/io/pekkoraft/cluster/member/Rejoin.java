package io.pekkoraft.cluster.member;

import io.pekkoraft.api.StateMachine;
import io.pekkoraft.cluster.directory.DataDirectory;
import io.pekkoraft.cluster.directory.GroupDirectory;
import io.pekkoraft.cluster.member.MemberState.Forming;
import io.pekkoraft.cluster.member.MemberState.Rejoining;
import io.pekkoraft.persistence.file.NoSpaceException;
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
 * Brings a member that has lost something it had promised back as a new member, with another
 * incarnation, in the same process. Gives up if the settings forbid it, if nobody is left to
 * readmit the member, or if it keeps happening. Safe to use from any thread.
 */
final class Rejoin {

  static final String REMOVE_AND_JOIN =
      " If another process runs under this name, stop this one. Otherwise put back what is missing,"
          + " or remove this member and let it join with an empty data directory.";

  private static final String RECOVER_OR_RESTORE =
      " No other member votes, so keep this data directory. Put back what is missing, or stop this"
          + " process and run bin/raft recover; if too little is left for that, restore a backup.";

  /** The first start of a group may have been cut short, or struck by the damage. */
  private static final String DELETE_IF_NEW =
      " If this group is new and has never had any data, stop it, call PekkoRaft.delete"
          + " for it, and then start it again.";

  private static final String COMES_BACK = "this member comes back as a new one, since ";

  /** In a row, without voting in between. */
  private static final int MOST_ATTEMPTS = 3;

  private static final Duration WAIT_FOR_ROOM = Duration.ofSeconds(5);

  private final ProcessContext here;
  private final DataDirectory data;
  private final MemberLifecycle lifecycle;
  private final LocalMembership membership;
  private final FirstState firstState;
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
  }

  /** To be called before each run: a new member needs the state machine's empty state. */
  void beforeRun() {
    if (here.configuration().readmitsItself()) {
      firstState.keep();
    }
  }

  /** The member has its place in the group. */
  void succeeded() {
    attempts.set(0);
  }

  /** The formation has found the loss. The run ends even if the member does not come back. */
  void afterLoss(String reason) {
    if (formsNewGroupAfterAll(reason)) {
      return;
    }
    String ifNew = membership.directory().wasStarted() ? "" : DELETE_IF_NEW;
    String whatHelps = membership.isAlone() ? RECOVER_OR_RESTORE + ifNew : REMOVE_AND_JOIN;
    Rejoining ending = new Rejoining(reason);
    // The member's log may report the same damage, before or after this.
    lifecycle.endRun(
        state -> !state.isOver() && !(state instanceof Rejoining),
        ending,
        Runnable::run,
        () -> begin(MemberLifecycle.is(ending), reason, whatHelps));
  }

  /**
   * A log that has lost events of unknown groups refuses every group that it does not know. A group
   * that had no directory either has lost nothing. With other members it comes back as a new member
   * all the same, which is safe in any case, but a sole founder has nobody to readmit it.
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
    Rejoining again = new Rejoining("the group is new, so the damage to the log has not hurt it");
    Runnable form =
        () -> {
          var unused =
              RejoinPreparation.declareUnused(here.system(), journal, ids)
                  .whenComplete(
                      (done, failure) -> {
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
   * The member must not vote or acknowledge under its present identity any more.
   *
   * @param from the states in which this applies
   * @param whatHelps told to the operator if the member does not come back by itself
   */
  void begin(Predicate<MemberState> from, String reason, String whatHelps) {
    if (!here.configuration().readmitsItself()
        || membership.isAlone()
        || attempts.get() >= MOST_ATTEMPTS) {
      lifecycle.fail(from, reason + whatHelps);
      return;
    }
    Rejoining rejoining = new Rejoining(COMES_BACK + reason);
    if (lifecycle.endRun(from, rejoining, here.mayBlock(), () -> prepare(rejoining, reason))) {
      attempts.incrementAndGet();
      lifecycle.log(Level.WARN, membership.identity().group() + ": " + rejoining.reason());
    }
  }

  /** Blocks. */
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
              .whenComplete(
                  (prepared, failure) -> {
                    done.complete(Done.done());
                    if (failure == null) {
                      membership.replaceDirectory(prepared);
                      lifecycle.formAgain(rejoining, membership.formationSettings());
                    } else if (isDiskFull(failure)) {
                      prepareLater(rejoining, reason);
                    } else {
                      lifecycle.fail(reason + "; and the log cannot be used: " + failure);
                    }
                  });
    } catch (IOException | RuntimeException failed) {
      done.complete(Done.done());
      if (isDiskFull(failed)) {
        prepareLater(rejoining, reason);
      } else {
        String why = failed instanceof IOException ? failed.toString() : failed.getMessage();
        lifecycle.fail(reason + "; and it cannot come back by itself: " + why);
      }
    }
  }

  private static boolean isDiskFull(Throwable failure) {
    return NoSpaceException.isCauseOf(failure) || failure.getCause() instanceof WalFullException;
  }

  private void prepareLater(Rejoining rejoining, String reason) {
    Rejoining waiting =
        new Rejoining(
            "the disk of %s is full. Free some space; this member then comes back by itself"
                .formatted(data.path()));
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
                .scheduleOnce(WAIT_FOR_ROOM, again, here.system().executionContext());
    if (lifecycle.endRun(MemberLifecycle.is(rejoining), waiting, Runnable::run, pause)) {
      lifecycle.log(Level.WARN, membership.identity().group() + ": " + waiting.reason());
    }
  }
}
