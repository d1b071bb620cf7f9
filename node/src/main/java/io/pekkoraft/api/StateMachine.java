package io.pekkoraft.api;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.annotation.ApiMayChange;
import org.jspecify.annotations.Nullable;

/**
 * The application's replicated state (Raft 2). One instance per member; its methods are called one
 * after the other, never by two threads at once.
 *
 * <p>It must be deterministic: from the same state, the same command gives the same result and the
 * same new state on every member, so it reads no clock, no random numbers and nothing from outside.
 *
 * <p>Answer a command that makes no sense with a result that says so. An {@code apply} that throws
 * stops applying, on every member that throws: they vote and replicate as before, and go on once
 * the command is skipped ({@link RaftGroup#skip}) or a state machine that can apply it is started.
 * That holds for checked exceptions and errors too, except those that end the JVM, such as {@link
 * OutOfMemoryError}.
 */
@ApiMayChange
public interface StateMachine {

  /**
   * Applies a committed command. Called once for each, in the order of the log; after {@link
   * #restore}, from there on.
   *
   * @param index the command's place in the log; grows, not always by one
   * @param command as it was proposed; shared, not to be changed
   * @return the answer for whoever proposed it, not null; a refusal is an answer too. It may have
   *     any size: what is too large for a message is answered by the state machine of the member
   *     that was asked
   */
  byte[] apply(long index, byte[] command);

  /**
   * The same, told more than the index. This is what is called. Unless overridden, it leaves the
   * command to {@link #apply(long, byte[])}, which else may throw: nobody calls it.
   */
  default byte[] apply(CommandContext context, byte[] command) {
    return apply(context.index(), command);
  }

  /**
   * True if commands are to know how late it is ({@link CommandContext#time}): then the leader says
   * so with each. Alike on all members, always. Timers need it not.
   */
  default boolean usesTime() {
    return false;
  }

  /**
   * The newest version of its own behaviour that it knows, counted from 1; it knows all before that
   * too, for the log and snapshots may be of those. Asked once, when the member starts.
   *
   * <p>A state machine that is to behave in another way from now on raises this by one, and goes on
   * as before until it is told to {@link #useVersion}: so the members can be restarted one after
   * the other, and all change at the same entry.
   */
  default int newestVersion() {
    return 1;
  }

  /**
   * Behaves, and writes snapshots, as this version from here on. Called when the last member knows
   * it, at the same entry on all, between two commands, and always with the next one. Also called
   * before {@link #restore}, with the version that the snapshot was written by. Until then it is 1.
   */
  default void useVersion(int version) {}

  /**
   * A hash of the state, equal where the state is. Members compare it at every 1,024th entry, and
   * the results of commands always: so one that has come to another state is found out. Slow enough
   * to be seldom, quick enough not to hold up commands. 0 if there is none.
   *
   * <p>To begin with it, let it be 0 until a new {@link #useVersion}: members with older code have
   * none.
   */
  default long hashOfState() {
    return 0;
  }

  /**
   * The time of a timer has come. Called before the command of the entry that says so, if it has
   * one, in the order in which timers and sessions end.
   *
   * @param context as for a command; its {@code time} may be later than the timer's
   */
  default void timer(CommandContext context, String name) {}

  /**
   * A session is over: closed, or not heard of for its time to live. What belonged to it may be
   * given to others. Not called for the keys of {@link RaftGroup#proposeOnce}.
   *
   * @param session as {@link CommandContext#session} said it with its commands
   */
  default void sessionEnded(CommandContext context, long session) {}

  /**
   * Does what {@link CommandContext#effect} has asked for. Called on the leader alone, once the
   * entry is applied, and again if it fails or throws. After a change of leader the next one is
   * called for all that the log does not say to be done: so an effect may be carried out twice, and
   * whoever must notice keeps {@link Effect#id}. Up to 64 are under way at the same time, begun in
   * order.
   *
   * @return completed when it is done, by any thread; this method itself must not block
   */
  default CompletionStage<?> carryOut(Effect effect) {
    throw new UnsupportedOperationException(
        getClass().getName() + " has effects: implement StateMachine.carryOut");
  }

  /**
   * Answers a question about the state, and changes nothing. Called between two commands. Whoever
   * asks says what the state has to hold then ({@link RaftGroup#read}). If it throws, that read
   * alone is refused, with the reason.
   *
   * @param query as it was asked; shared, not to be changed
   * @return the answer, not null; it may have any size
   */
  default byte[] query(byte[] query) {
    throw new UnsupportedOperationException(
        getClass().getName() + " answers no reads: implement StateMachine.query");
  }

  /**
   * Writes the whole state, so that {@link #restore} makes it again. Called between two commands;
   * nothing is applied meanwhile. Also called at a start, for the empty state: the member may have
   * to go back to it.
   *
   * @throws IOException passed through from {@code out}
   */
  void writeSnapshot(OutputStream out) throws IOException;

  /**
   * Holds the whole state fast, so that it can be written while commands are applied. Called
   * between two commands, and only when the view captured before is closed; nothing is applied
   * before this returns, so it should take milliseconds, however large the state is ({@link
   * CapturableMap}).
   *
   * @return null, as it does unless overridden, if the state can only be written while nothing is
   *     applied: then {@link #writeSnapshot} is called
   */
  default @Nullable CapturedState capture() {
    return null;
  }

  /**
   * Replaces the whole state by what {@link #writeSnapshot} wrote, perhaps on another member. Also
   * called in the middle, and then the state may be an earlier one.
   *
   * @throws IOException passed through from {@code in}, or if the bytes are not such a state
   */
  void restore(InputStream in) throws IOException;

  /**
   * True if a command is applied, and a read answered, in microseconds: without waiting for a disk,
   * the network, a lock or another thread. Then that mostly happens on the thread of the members
   * and of their connections, which saves each write two changes of threads. Snapshots are written
   * and read on another one as ever. Asked once, when the member starts.
   *
   * <p>While that thread waits, no member of this process says anything, and the others elect new
   * leaders. So a state machine that turns out to be slow gets a thread of its own for good, with a
   * warning in the log.
   */
  default boolean appliesQuickly() {
    return false;
  }
}
