package io.pekkoraft.api;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.callback.ApplicationErrors;
import io.pekkoraft.callback.UserCode;
import io.pekkoraft.log.ChainHash;
import io.pekkoraft.log.Printable;
import io.pekkoraft.values.ChangedValueException;
import io.pekkoraft.values.SerializationCodec;
import io.pekkoraft.values.UnchangedValues;
import io.pekkoraft.values.ValueDigest;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A {@link StateMachine} whose commands, queries and answers are objects instead of bytes. All
 * rules of {@code StateMachine} apply. Use {@link TypedRaftClient} to send it requests.
 *
 * <p>Prefer {@link io.pekkoraft.replicated.Replicated} in new code, unless you need your own codecs
 * or other methods of {@code StateMachine}. {@code Replicated} has a reply type for each command,
 * and it retries safely.
 *
 * <p>A member stops applying at a command that it cannot decode, such as one with a class or an
 * enum constant that it does not know. It goes on when it is restarted with a codec that reads the
 * command, or when the command is {@linkplain RaftGroup#skip skipped}. So upgrade all members
 * before a client sends a new kind of command. Only a command that was committed before all members
 * ran release 0.7.0 is passed over instead, and its outcome is {@code Indeterminate}.
 *
 * <p>If an answer cannot be encoded, or {@link Codec#serialization} would change it, the command
 * still takes effect, and its client is told so.
 */
@StableApi
public abstract class TypedStateMachine<C, Q, A> implements StateMachine {
  private static final Logger LOG = LoggerFactory.getLogger(TypedStateMachine.class);

  private final Codecs<C, Q, A> codecs;

  /** The last answer, until the member has asked for its digest. */
  private @Nullable A answered;

  /**
   * Creates a state machine with the given codecs.
   *
   * @param codecs the codecs, which must be the same on all members and in all clients
   */
  protected TypedStateMachine(Codecs<C, Q, A> codecs) {
    this.codecs = Objects.requireNonNull(codecs, "codecs");
  }

  /** Applies a decoded command; see {@link StateMachine#apply(CommandContext, byte[])}. */
  protected abstract A onCommand(CommandContext context, C command);

  /** Answers a decoded query; see {@link StateMachine#query}. By default, all reads are refused. */
  protected A onQuery(Q query) {
    throw new UnsupportedOperationException(
        getClass().getName() + " answers no reads: implement onQuery");
  }

  @Override
  public final byte[] apply(CommandContext context, byte[] command) {
    boolean passesOver = context.passesOverUnreadable();
    C read;
    try {
      read = codecs.commands().fromBytes(command);
    } catch (Throwable e) {
      rethrowIfProcessSpecific(e);
      if (!passesOver) {
        throw new IllegalStateException("the codec cannot read the command: " + Printable.of(e), e);
      }
      LOG.warn(
          "the command at index {} cannot be read, and is passed over. If another member has"
              + " applied it with a newer codec, go on with the rollout, although results differ,"
              + " and request no snapshot. If all members have passed over it, take a snapshot on"
              + " every member before you upgrade the codec, or the members may diverge: {}",
          context.index(),
          Printable.of(e));
      ApplicationErrors.report("a command cannot be decoded", e);
      return TypedAnswers.UNREADABLE;
    }
    A answer = onCommand(context, read);
    answered = answer;
    try {
      byte[] bytes = codecs.answers().toBytes(answer);
      return UserCode.call(
          () -> {
            UnchangedValues.require(codecs.answers(), answer, bytes);
            return TypedAnswers.of(bytes);
          },
          failed -> {
            LOG.warn("the answer at index {}: {}", context.index(), Printable.of(failed));
            ApplicationErrors.report("an answer does not survive its serializer", failed);
            return failed instanceof ChangedValueException
                ? TypedAnswers.withheld(bytes)
                : TypedAnswers.of(bytes); // the client may be able to read it
          });
    } catch (Throwable e) {
      UserCode.rethrowIfFatal(e);
      LOG.warn("the answer at index {} cannot be written: {}", context.index(), Printable.of(e));
      ApplicationErrors.report("an answer cannot be encoded", e);
      return TypedAnswers.UNWRITABLE;
    }
  }

  /**
   * Rethrows an error that is specific to this process. Other members may be able to decode the
   * command, so ignoring the command would make this member diverge. Jackson wraps such errors in
   * checked exceptions, so this method searches the chain of causes. An unchecked exception always
   * counts as an unreadable command, because replaying an old log must give the same state as it
   * did in earlier releases.
   */
  private static void rethrowIfProcessSpecific(Throwable thrown) {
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

  /**
   * Returns the hash by which members compare the result of the entry that was just applied. With
   * Pekko Serialization the answer's content counts, because equal answers may have other bytes.
   */
  @InternalApi
  public final long takeResultDigest(byte[] result) {
    A answer = answered;
    answered = null;
    if (codecs.answers() instanceof SerializationCodec) {
      return answer == null ? 0 : 1 + ValueDigest.ofReply(answer);
    }
    return ChainHash.xxh64(result, 0, result.length, 0);
  }

  /** Always throws. The member calls the overload that takes a context. */
  @Override
  public final byte[] apply(long index, byte[] command) {
    throw new UnsupportedOperationException("a typed state machine needs the command's context");
  }

  @Override
  public final byte[] query(byte[] query) {
    return UnchangedValues.toBytes(codecs.answers(), onQuery(codecs.queries().fromBytes(query)));
  }
}
