package io.pekkoraft.api;

import io.pekkoraft.annotation.StableApi;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The application's replicated state, with commands and results as bytes (section 2 of the Raft
 * paper). Each member has its own instance and applies the same commands to it in the same order.
 * The member never calls two methods at the same time, so the state needs no locks.
 *
 * <p>Most applications extend {@link io.pekkoraft.replicated.Replicated} instead, which works with
 * their own classes. Implement this interface to control the bytes, or to use timers, effects or a
 * {@link DurableState}.
 *
 * <pre>{@code
 * final class Counter implements StateMachine {
 *   private long count;
 *
 *   public byte[] apply(long index, byte[] command) {
 *     count++;
 *     return ByteBuffer.allocate(Long.BYTES).putLong(count).array();
 *   }
 *
 *   public void writeSnapshot(OutputStream out) throws IOException {
 *     new DataOutputStream(out).writeLong(count);
 *   }
 *
 *   public void restore(InputStream in) throws IOException {
 *     count = new DataInputStream(in).readLong();
 *   }
 * }
 * }</pre>
 *
 * <p>A state machine must be deterministic: in the same state, the same command must give the same
 * result and the same new state on every member. It must not read a clock, random numbers or any
 * other outside input.
 *
 * <p>The member copies every array that it passes to a state machine or gets from it. So the state
 * machine may keep, change or reuse these arrays.
 *
 * <p>Answer an invalid command with an error result, not with an exception. If {@code apply}
 * throws, that member stops applying commands, although it still votes and replicates. It continues
 * when the command is skipped with {@link RaftGroup#skip}, or when it is restarted with a state
 * machine that can apply the command. The same holds for checked exceptions and errors, except
 * those that end the JVM, such as {@link OutOfMemoryError}.
 */
@StableApi
public interface StateMachine {

  /**
   * Applies a committed command. The member calls this method once for each command, in log order.
   * After {@link #restore}, it continues with the first command after the snapshot.
   *
   * @param index the command's index in the log. Indexes grow, but not always by one
   * @param command the bytes that were proposed
   * @return the result for the client, which must not be null. Express a refusal as a result too. A
   *     result may have any size. If it is too large for a message between members, the leader does
   *     not send it. The member that the client asked then gets the result from its own state
   *     machine
   */
  byte[] apply(long index, byte[] command);

  /**
   * Applies a committed command, with a context that gives access to time, timers, sessions and
   * effects. This is the method that the member calls, and by default it delegates to {@link
   * #apply(long, byte[])}. If you override it, the other method is never called and may simply
   * throw.
   */
  default byte[] apply(CommandContext context, byte[] command) {
    return apply(context.index(), command);
  }

  /**
   * Returns true if every command needs a current {@link CommandContext#time}. The leader then adds
   * a timestamp to each command. The result must be the same on all members and must never change.
   * Timers work even if the result is false. The default is false.
   */
  default boolean usesTime() {
    return false;
  }

  /**
   * Returns the newest version of the application's logic that this state machine supports.
   * Versions start at 1. The state machine must also support all earlier versions, because the log
   * and the snapshots may have been written under them. The member calls this method once, when it
   * starts.
   *
   * <p>To change what commands do, raise this number by one and keep the old behaviour until {@link
   * #useVersion} is called. You can then restart the members one by one, and all of them switch at
   * the same log entry. A new group starts with the newest version that all its members support.
   */
  default int newestVersion() {
    return 1;
  }

  /**
   * Switches to the given version, for both commands and snapshots. The version is 1 until the
   * first call.
   *
   * <p>When all members support the next version, each of them calls this method at the same log
   * entry, between two commands. No version is left out. The member also calls this method before
   * {@link #restore}, with the version that wrote the snapshot.
   */
  default void useVersion(int version) {}

  /**
   * Returns a hash of the state, or 0 for no hash, which is the default. Equal states must have
   * equal hashes. To detect a member whose state has diverged, the members compare the results of
   * all commands. They also compare this hash at every 1,024th entry. Commands wait while the hash
   * is computed, so keep it quick.
   *
   * <p>To add a hash to an existing group, return 0 until {@link #useVersion} activates a new
   * version, because members with the older code have no hash.
   */
  default long hashOfState() {
    return 0;
  }

  /**
   * Handles a timer that was started with {@link CommandContext#startTimer} and is now due. The
   * member calls this method at the first log entry whose timestamp has reached the timer's
   * deadline, before it applies that entry's command, if there is one. Timers and expired sessions
   * are handled in the order of their deadlines.
   *
   * @param context the same as for a command. Its {@code time} may be later than the timer's
   *     deadline
   */
  default void timer(CommandContext context, String name) {}

  /**
   * Handles the end of a session that was closed or has expired. The state machine can now release
   * what the session owned. This method is not called when an idempotency key of {@link
   * RaftGroup#proposeOnce} expires.
   *
   * @param session the id that {@link CommandContext#session} returned for the session's commands
   */
  default void sessionEnded(CommandContext context, long session) {}

  /**
   * Performs a side effect that was requested with {@link CommandContext#effect}. Only the leader
   * calls this method, after it has applied the entry. It repeats the call if the method throws or
   * the stage fails. Effects are started in order, and up to 64 run at the same time. An attempt no
   * longer counts when it has failed or has run for ten seconds. For some seconds after that, up to
   * 64 of the newest effects may also overtake those that wait for their turn.
   *
   * <p>A new leader repeats every effect that the log does not record as done. An effect may
   * therefore be carried out more than once; use {@link Effect#id} to detect duplicates.
   *
   * @return a stage that any thread may complete when the effect is done. This method itself must
   *     not block
   */
  default CompletionStage<?> carryOut(Effect effect) {
    throw new UnsupportedOperationException(
        getClass().getName() + " has effects: implement StateMachine.carryOut");
  }

  /**
   * Answers a query without changing the state. The member calls this method between two commands,
   * once the state is as recent as the caller of {@link RaftClient#read} demands. If the method
   * throws, only that read is refused, with the exception as its reason.
   *
   * @param query the bytes given to {@code read}
   * @return the answer, which must not be null and may have any size
   */
  default byte[] query(byte[] query) {
    throw new UnsupportedOperationException(
        getClass().getName() + " answers no reads: implement StateMachine.query");
  }

  /**
   * Writes the whole state in a form that {@link #restore} can read. The member calls this method
   * between two commands and applies no commands until it returns. The member also calls it at
   * startup to save the empty state, which it may have to restore later.
   *
   * @throws IOException if {@code out} throws it
   */
  void writeSnapshot(OutputStream out) throws IOException;

  /**
   * Returns a point-in-time view of the whole state, so that a snapshot can be written while
   * further commands are applied. The member calls this method between two commands, and only after
   * it has closed the previous view. Commands wait until it returns, so it should take only
   * milliseconds, however large the state is; {@link CapturableMap} helps with that.
   *
   * @return the view, or null if the state cannot be written while commands are applied. Null is
   *     the default, and makes the member call {@link #writeSnapshot}
   */
  default @Nullable CapturedState capture() {
    return null;
  }

  /**
   * Replaces the whole state with a snapshot that {@link #writeSnapshot} wrote, possibly on another
   * member. The member may call this method at any time between two commands, not only at startup,
   * and the snapshot may be older than the present state.
   *
   * @throws IOException if {@code in} throws it, or if the bytes are not a valid snapshot
   */
  void restore(InputStream in) throws IOException;

  /**
   * Returns true if commands and queries take only microseconds and never wait for a disk, the
   * network, a lock or another thread. They then usually run on the thread that serves the members
   * and their connections, which saves two thread switches per write. Snapshots are still written
   * and read on another thread. The member calls this method once, when it starts, and the default
   * is false.
   *
   * <p>While that shared thread is blocked, no member of this process sends messages, and the other
   * members elect new leaders. A state machine that turns out to be slow is therefore moved to its
   * own thread permanently, and a warning is logged.
   */
  default boolean appliesQuickly() {
    return false;
  }
}
