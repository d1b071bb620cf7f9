package io.pekkoraft.api;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.annotation.DoNotInherit;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/**
 * A handle to the member of a group that runs in this actor system. It is a {@link RaftClient}
 * whose reads are answered by the local state machine, and it adds methods to observe and
 * administer the group. It is thread-safe.
 *
 * <pre>{@code
 * RaftGroup group = PekkoRaft.get(system).start("counter", new Counter());
 * group.subscribe(event -> System.out.println(event));
 * group.propose(command, Duration.ofSeconds(5)).thenAccept(System.out::println);
 * group.why().thenAccept(why -> System.out.println(why.summary()));
 * }</pre>
 *
 * <p>Until the group has formed and elected a leader, proposals end with {@link Outcome.NoLeader}.
 * {@link #whenReady()} waits for that leader. A {@link io.pekkoraft.replicated.Replicated} state
 * waits for the leader automatically; use {@link io.pekkoraft.replicated.ReplicatedRef#member} to
 * get its {@code RaftGroup}.
 */
@StableApi
@DoNotInherit
public interface RaftGroup extends RaftClient {

  /**
   * Proposes a command only if this member is the leader in exactly the given term. The command is
   * never forwarded, so it is never appended in a later term.
   *
   * @return the same as {@link #propose}. The outcome is {@code NotLeader} if this member is not
   *     the leader in that term
   */
  CompletionStage<Outcome> proposeInTerm(long term, byte[] command, Duration timeout);

  /**
   * Returns this member's current leadership, or null if it has none. A leadership begins when the
   * leader has applied an entry of its own term. The result is also null while the member rebuilds
   * its state because a command was {@linkplain #skip skipped}. The call costs only a volatile
   * read.
   */
  @Nullable Leadership leadership();

  /**
   * Transfers this member's leadership to another voter (thesis 3.10). During the transfer, {@link
   * #leadership} returns null and requests wait. They are then served by the new leader, or by this
   * member if the transfer is aborted.
   *
   * @param to the voter that should become the leader, or null for the voter that has the longest
   *     log and answered most recently
   * @param timeout how long to try. The attempt lasts at most one election timeout, because nothing
   *     is committed in the meantime
   * @return a stage that completes when the transfer has ended, within {@code timeout}. It never
   *     completes exceptionally
   */
  CompletionStage<TransferOutcome> transferLeadership(@Nullable NodeId to, Duration timeout);

  /**
   * Changes the members of the group (section 6 of the Raft paper). One call can add and remove any
   * number of members, and the group keeps serving requests.
   *
   * <p>New members must already be running. They first become learners, which receive the log but
   * do not vote, and become voters when they have caught up. Removed members stop taking part, and
   * their status says so. A leader that is removed transfers its leadership first.
   *
   * <p>You can repeat a call with the same arguments, for example after {@code Unknown} or {@code
   * NOT_CAUGHT_UP}. The group then continues the change where it stopped.
   *
   * @param expected the present members, from {@link RaftStatus#configuration} of any member. If
   *     the members have changed since, the call does nothing
   * @param wanted the voters and learners that the group should have. A learner is never promoted
   *     if {@link io.pekkoraft.log.Member#onlyLearns} is true
   * @param timeout how long new members have to catch up
   * @return a stage that completes within {@code timeout}, and never completes exceptionally
   */
  CompletionStage<MembershipOutcome> changeMembers(
      Configuration expected, Configuration wanted, Duration timeout);

  /**
   * Makes all members skip a committed command. Use it to get past a command at which the state
   * machine throws.
   *
   * <p>The decision is replicated as a log entry. From that entry on, the state of every member is
   * as if the command had never been applied, even on members that had applied it. A result that a
   * client has already received for the command is therefore no longer valid. The results of later
   * commands may be invalid too, because those commands are applied again to a different state.
   *
   * @param index the log index of the command. {@link RaftStatus#stopped} of a member that cannot
   *     apply the command gives both the index and the chain hash
   * @param chainHash the hash of the log up to the command's entry. It prevents skipping another
   *     command by mistake
   * @return the same as {@link #propose}. The outcome is {@code Committed} once this member or the
   *     leader has skipped the command, or {@code Rejected} with a reason if it cannot be skipped
   */
  CompletionStage<Outcome> skip(long index, long chainHash, Duration timeout);

  /**
   * Returns the effects that wait to be carried out, as far as this member has applied the log.
   * Only the leader knows how their attempts have ended. The call does not block.
   */
  WaitingEffects waitingEffects();

  /**
   * Removes a waiting effect on all members, so that it is not tried again. An attempt that has
   * already begun may still succeed. The state machine is not told.
   *
   * @param id the {@link Effect#id}, as {@link #waitingEffects} lists it
   * @return the same as {@link #propose}. The outcome is {@code Rejected} if no such effect waits
   */
  CompletionStage<Outcome> giveUpEffect(String id, Duration timeout);

  /**
   * Makes this member write a snapshot of its state and discard the log entries that the snapshot
   * covers, which shortens the next start. The group keeps serving requests. If the state machine
   * supports {@link StateMachine#capture}, the snapshot is throttled while the member is busy with
   * requests. The throttling ends when a quarter of {@code timeout} has passed.
   *
   * <p>The log on disk is shortened soon after the stage completes. If the process crashes in
   * between, the next start uses the previous snapshot and the log, so no command is lost.
   *
   * @return a stage with the index of the last entry in the snapshot, which includes everything
   *     that this member had applied at the time of the call. If no snapshot is written, the stage
   *     fails with the reason within {@code timeout}, or at once if the member has stopped
   */
  CompletionStage<Long> snapshot(Duration timeout);

  /**
   * Takes a backup of the running group. The backup contains this member's state at one log entry,
   * with the sessions, timers and versions at that entry. {@code bin/raft restore} creates a new
   * group from it.
   *
   * <p>The backup begins with a linearizable read. It therefore contains every write that was
   * confirmed before this call, and it fails if no majority answers within {@code timeout}.
   *
   * @param timeout how long to wait for the state, as for {@link #snapshot}. It does not limit the
   *     time for writing the backup
   * @return a stage with the backup, in the format that {@code docs/internals/format.md} describes.
   *     Reading the stream blocks, and the caller must close it. The stage fails in the same way as
   *     the one returned by {@link #snapshot}
   */
  CompletionStage<InputStream> backup(Duration timeout);

  /**
   * Takes a backup like {@link #backup(Duration)}, and writes it to a file.
   *
   * @param file a file that does not exist yet. It appears only when the whole backup is durable
   *     and has been verified
   * @return a stage with the index of the last entry in the backup
   */
  CompletionStage<Long> backup(Path file, Duration timeout);

  /**
   * Takes a backup like {@link #backup(Path, Duration)}, but stores the files of a {@link
   * FileBackedState} in a directory whose name is that of {@code file} followed by {@code .files}.
   * If another backup in the directory of {@code file} already contains one of those files, this
   * backup uses a hard link to it. Always copy, move or delete {@code file} and its {@code .files}
   * directory together. For other state machines, this method is the same as {@code backup}.
   */
  CompletionStage<Long> incrementalBackup(Path file, Duration timeout);

  /**
   * Takes a backup like {@link #backup(Duration)}, but without asking the other members, so it
   * works without a majority. It contains what this member has applied: <b>confirmed writes may be
   * missing</b>. {@code bin/raft restore} shows it as possibly stale.
   */
  CompletionStage<InputStream> staleBackup(Duration timeout);

  /**
   * Takes a backup like {@link #staleBackup(Duration)}, and writes it to a file like {@link
   * #backup(Path, Duration)}.
   */
  CompletionStage<Long> staleBackup(Path file, Duration timeout);

  /**
   * Registers a listener for events about this member and its group. The listener first gets events
   * that describe the current state, as far as it is known, and then every change in order. It is
   * called by one thread at a time, and never by a thread that the member needs. A slow listener
   * therefore does not delay the member, and it misses no event.
   *
   * @return an action that cancels the subscription. After the action has run, the listener
   *     receives no more events, except one whose delivery has already begun
   */
  Runnable subscribe(Consumer<? super GroupEvent> listener);

  /**
   * Stops this member gracefully. The member transfers its leadership if it has it, refuses new
   * requests, waits for the answers to pending ones, and then stops its actors. The local Pekko
   * Persistence journal that stores the member's log belongs to the actor system, and stays open
   * for other groups. A second call returns the same stage as the first call.
   *
   * @param timeout how long the whole stop may take. Requests that are still pending after this
   *     time end with an unknown outcome
   * @return a stage that completes when the member's actors have stopped. After that, {@code
   *     PekkoRaft} can start the group again or delete it. The stage fails with a {@link
   *     java.util.concurrent.TimeoutException} if the actors have not stopped within {@code
   *     timeout}, for example because the state machine blocks
   */
  CompletionStage<Done> stop(Duration timeout);

  /**
   * Returns a human-readable diagnosis of this member: why there is no leader, why votes were
   * refused, what the other members and the client requests are waiting for, and what has changed
   * recently.
   *
   * @return a stage that completes in the same way as the one returned by {@link #status}
   */
  CompletionStage<Explanation> why();

  /**
   * Returns this member's flight record: the messages that it recently sent and received, and its
   * decisions. For each message, the record has the sender, receiver, kind, term and index, but not
   * the payload. {@code bin/raft incident} draws a diagram from the records of several members.
   *
   * @return lines of text, or an empty string while the member is not running
   */
  String record();

  /**
   * Returns the status of this member.
   *
   * @return a stage that this member completes without contacting the others. If the member's actor
   *     has stopped, the stage has the last known status and the reason
   */
  CompletionStage<RaftStatus> status();

  /**
   * Sends this member's events to an actor of this process: first the current state, then each
   * change, in order. The subscription ends when the actor or the member stops.
   *
   * <pre>{@code
   * member.subscribe(context.messageAdapter(GroupEvent.class, GroupChanged::new));
   * }</pre>
   *
   * @return an action that cancels the subscription; events that are in flight may still arrive
   */
  Runnable subscribe(ActorRef<? super GroupEvent> subscriber);

  /**
   * Returns this member's events as a stream. Each materialization begins with the current state,
   * and completes when the member has stopped. A member cannot wait for a consumer, so the stream
   * fails with a {@link org.apache.pekko.stream.BufferOverflowException} when 1,024 events are
   * waiting.
   *
   * <pre>{@code
   * member.events().runForeach(event -> log.info("{}", event), system);
   * }</pre>
   */
  Source<GroupEvent, NotUsed> events();
}
