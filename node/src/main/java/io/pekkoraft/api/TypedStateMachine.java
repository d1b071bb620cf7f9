package io.pekkoraft.api;

import io.pekkoraft.callback.UserCode;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import org.apache.pekko.annotation.ApiMayChange;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A {@link StateMachine} whose commands, queries and answers are values. All that is said there
 * holds here too.
 *
 * <p>A command that cannot be read changes nothing, on any member, and whoever proposed it is told
 * so. So all members have to read the same commands: upgrade them before a client sends new ones.
 * That includes a command whose class or enum constant a member does not know. A {@link
 * LinkageError} or {@link VirtualMachineError} concerns one process only, so it stops applying
 * instead, as if {@link #onCommand} had thrown it. If an answer cannot be written, the command is
 * done all the same, and its caller is told that.
 */
@ApiMayChange
public abstract class TypedStateMachine<C, Q, A> implements StateMachine {
  private static final Logger LOG = LoggerFactory.getLogger(TypedStateMachine.class);

  private final Codecs<C, Q, A> codecs;

  /**
   * @param codecs the same on all members, and for all clients
   */
  protected TypedStateMachine(Codecs<C, Q, A> codecs) {
    this.codecs = Objects.requireNonNull(codecs, "codecs");
  }

  /** As {@link StateMachine#apply(CommandContext, byte[])}. */
  protected abstract A onCommand(CommandContext context, C command);

  /** As {@link StateMachine#query}. */
  protected A onQuery(Q query) {
    throw new UnsupportedOperationException(
        getClass().getName() + " answers no reads: implement onQuery");
  }

  @Override
  public final byte[] apply(CommandContext context, byte[] command) {
    C read;
    try {
      read = codecs.commands().fromBytes(command);
    } catch (Throwable e) {
      rethrowIfOfThisProcess(e);
      LOG.warn("the command at index {} cannot be read: {}", context.index(), e.toString());
      return TypedAnswers.UNREADABLE.clone();
    }
    A answer = onCommand(context, read);
    try {
      return TypedAnswers.of(codecs.answers().toBytes(answer));
    } catch (Throwable e) {
      UserCode.rethrowIfFatal(e);
      LOG.warn("the answer at index {} cannot be written: {}", context.index(), e.toString());
      return TypedAnswers.UNWRITABLE.clone();
    }
  }

  /**
   * Other members may be able to read the command, and to go on without it would be to diverge.
   * Jackson wraps such errors in its checked exceptions. An unchecked exception has always meant an
   * unreadable command, whatever its cause, and old logs have to replay as before.
   */
  private static void rethrowIfOfThisProcess(Throwable thrown) {
    if (thrown instanceof RuntimeException) {
      return;
    }
    Set<Throwable> seen = new HashSet<>();
    for (Throwable cause = thrown; cause != null && seen.add(cause); cause = cause.getCause()) {
      if (cause instanceof VirtualMachineError || cause instanceof LinkageError) {
        throw (Error) cause;
      }
    }
  }

  /** Not called. */
  @Override
  public final byte[] apply(long index, byte[] command) {
    throw new UnsupportedOperationException("a typed state machine is told more than the index");
  }

  @Override
  public final byte[] query(byte[] query) {
    return codecs.answers().toBytes(onQuery(codecs.queries().fromBytes(query)));
  }
}
