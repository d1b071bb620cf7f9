package io.pekkoraft.api;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.apache.pekko.annotation.DoNotInherit;
import org.jspecify.annotations.Nullable;

/**
 * A member of a group that runs in this actor system: reads are answered by its own state machine.
 * Safe to use from any thread.
 */
@DoNotInherit
public interface RaftGroup extends RaftClient {

  /**
   * Proposes a command only if this member leads, in exactly this term: never forwarded, and so
   * never appended in a later term.
   *
   * @return as for {@link #propose}; {@code NotLeader} if it does not lead in that term
   */
  CompletionStage<Outcome> proposeInTerm(long term, byte[] command, Duration timeout);

  /**
   * This member's leadership: from when an entry of its term was applied here, until it is over;
   * null otherwise, and while the state is made anew without a skipped command. A volatile read.
   */
  @Nullable Leadership leadership();

  /**
   * Hands this member's leadership to another voter (thesis 3.10). Meanwhile {@link #leadership} is
   * null and requests wait: for the new leader, or for this one if the transfer is aborted.
   *
   * @param to a voter; null for the one that has most of the log and was heard last
   * @param timeout how long to try; an election timeout at most, since nothing is committed
   *     meanwhile
   * @return completed when the transfer has ended, at the latest when {@code timeout} is over;
   *     never with an exception
   */
  CompletionStage<TransferOutcome> transferLeadership(@Nullable NodeId to, Duration timeout);

  /**
   * Gives the group other members (Raft 6), in one step whatever the difference is: it goes on
   * meanwhile. Newcomers have to run; they become learners first, and voters once they have caught
   * up. Members that leave take no part any more, and say so in their status. A leader that leaves
   * hands over first.
   *
   * <p>May be asked again with the same arguments, after {@code Unknown} or {@code NOT_CAUGHT_UP}
   * say: the group goes on from where it is.
   *
   * @param expected the members as {@link RaftStatus#configuration} of any member has them; if
   *     others have been agreed on since, nothing is done
   * @param wanted who votes, and who is a learner: has the log, and is not counted; for good if it
   *     {@link io.pekkoraft.log.Member#onlyLearns}
   * @param timeout for how long newcomers may catch up
   * @return completed at the latest when {@code timeout} is over; never with an exception
   */
  default CompletionStage<MembershipOutcome> changeMembers(
      Configuration expected, Configuration wanted, Duration timeout) {
    return CompletableFuture.completedFuture(
        new MembershipOutcome.Refused(
            MembershipOutcome.Refusal.IMPOSSIBLE,
            getClass().getName() + " cannot change the members"));
  }

  /**
   * Has a committed command skipped on all members: the way on from one at which the state machine
   * throws. It is agreed on like a command, by an entry of the log; from there on the state of
   * every member is the one of a history without the skipped command, also where it was applied
   * already. Whoever was told its result before was told what is no longer so.
   *
   * @param index where the command stands; {@link RaftStatus#stopped} of a member that cannot apply
   *     it says this and the next
   * @param chainHash the chain hash of its entry, so that no other one is skipped by mistake
   * @return as for {@link #propose}: {@code Committed} once it is skipped here or at the leader;
   *     {@code Rejected}, with the reason, if it cannot be
   */
  default CompletionStage<Outcome> skip(long index, long chainHash, Duration timeout) {
    return CompletableFuture.completedFuture(
        new Outcome.Rejected(getClass().getName() + " cannot have a command skipped"));
  }

  /**
   * Has this member write a snapshot of its state, which cuts its log: a start has less to read
   * then. The group goes on meanwhile: for a quarter of {@code timeout} a captured state is written
   * slowly if there are requests.
   *
   * @return completed with the index of the last entry that the snapshot has: all that was applied
   *     here when it was asked for; fails with an exception that says why there is none, at the
   *     latest when {@code timeout} is over, and at once if the member has stopped
   */
  default CompletionStage<Long> snapshot(Duration timeout) {
    return CompletableFuture.failedFuture(
        new UnsupportedOperationException(getClass().getName() + " takes no snapshots"));
  }

  /**
   * Backs this group up while it goes on: the state of this member, as it is at one entry, with the
   * sessions, timers and versions that belong to it. {@code bin/raft restore} begins a new group
   * with it.
   *
   * <p>The backup begins with a linearizable read. So it holds every write that was confirmed
   * before this call, and fails if no majority answers within {@code timeout}.
   *
   * @param timeout for how long to wait for the state, as for a {@link #snapshot}; to write the
   *     backup takes what it takes
   * @return completed with the bytes of a backup, as {@code docs/format.md} has them. Reading them
   *     blocks; they are to be closed. Fails as {@link #snapshot} does
   */
  default CompletionStage<InputStream> backup(Duration timeout) {
    return CompletableFuture.failedFuture(
        new UnsupportedOperationException(getClass().getName() + " makes no backups"));
  }

  /**
   * As {@link #backup(Duration)}, into a file.
   *
   * @param file does not exist yet; it does only when all of it is durable, and was read again
   * @return completed with the index of the last entry that it has
   */
  default CompletionStage<Long> backup(Path file, Duration timeout) {
    return CompletableFuture.failedFuture(
        new UnsupportedOperationException(getClass().getName() + " makes no backups"));
  }

  /**
   * As {@link #backup(Duration)}, but without asking the other members, so it works without a
   * majority. It holds what this member has applied: <b>confirmed writes may be missing</b>. {@code
   * bin/raft restore} shows it as possibly stale.
   */
  default CompletionStage<InputStream> staleBackup(Duration timeout) {
    return CompletableFuture.failedFuture(
        new UnsupportedOperationException(getClass().getName() + " makes no backups"));
  }

  /** As {@link #staleBackup(Duration)}, into a file like {@link #backup(Path, Duration)}. */
  default CompletionStage<Long> staleBackup(Path file, Duration timeout) {
    return CompletableFuture.failedFuture(
        new UnsupportedOperationException(getClass().getName() + " makes no backups"));
  }

  /**
   * Has a listener told what becomes of this member and its group: first how things are, as far as
   * that is known, then each change, in order. It is called by one thread at a time, never by one
   * that the member needs: it may take its time, and misses nothing.
   *
   * @return ends that: the listener is told at most what it is being told at that moment
   */
  default Runnable subscribe(Consumer<? super GroupEvent> listener) {
    throw new UnsupportedOperationException(getClass().getName() + " has no events");
  }

  /**
   * Stops this member in order: it hands over its leadership if it leads, lets the requests that
   * wait here be answered, refuses new ones, and then ends its actors. Its journal, which belongs
   * to the actor system, stays open for others. A second call returns the first one's stage.
   *
   * @param timeout how long all of this may take; what still waits then is answered as unknown
   * @return completed when the member's actors have ended, after which {@code PekkoRaft} can start
   *     the group again or delete it; exceptionally, with a {@link
   *     java.util.concurrent.TimeoutException}, if they have not within {@code timeout}, as when
   *     the state machine blocks
   */
  CompletionStage<Done> stop(Duration timeout);

  /**
   * Asks why this member is as it is: why there is no leader, why votes were refused, what the
   * other members and the clients' requests wait for, and what has changed lately.
   *
   * @return as for {@link #status}
   */
  default CompletionStage<Explanation> why() {
    return status().thenApply(Explanation::new);
  }

  /**
   * What this member has said, heard and decided lately: of each message who sent it to whom, its
   * kind, term and index, nothing of what it carries. {@code bin/raft incident} draws a picture
   * from the records of several members.
   *
   * @return lines of text; empty while the member does not run
   */
  default String record() {
    return "";
  }

  /**
   * Asks how this member is.
   *
   * @return completed by this member alone, without a word to the others; if its actor is gone,
   *     with what was last known and the reason
   */
  CompletionStage<RaftStatus> status();
}
