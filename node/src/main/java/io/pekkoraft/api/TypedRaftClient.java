package io.pekkoraft.api;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.callback.ApplicationErrors;
import io.pekkoraft.callback.UserCode;
import io.pekkoraft.values.ChangedValueException;
import io.pekkoraft.values.UnchangedValues;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Wraps the {@link RaftClient} of a group that runs a {@link TypedStateMachine}, so that commands,
 * queries and answers are objects instead of bytes. It is thread-safe.
 *
 * <pre>{@code
 * Codecs<String, String, String> codecs = new Codecs<>(Codec.text(), Codec.text(), Codec.text());
 * TypedRaftClient<String, String, String> names = TypedRaftClient.of(group, codecs);
 * names.propose("Ada", Duration.ofSeconds(5)).thenAccept(System.out::println);
 * }</pre>
 *
 * <p>As a check, each command is decoded once before it is sent, and is {@code Rejected} if that
 * fails. Every member with the same codec can therefore read a command that passes. A codec that
 * can only encode skips the check by throwing {@link UnsupportedOperationException} from {@link
 * Codec#fromBytes}.
 *
 * <p>Requests through a local member do not wait for a leader, so first wait for {@link
 * RaftClient#whenReady()}. In new code, prefer {@link io.pekkoraft.replicated.Replicated}, whose
 * handle waits and retries by itself.
 */
@StableApi
public final class TypedRaftClient<C, Q, A> {
  private final RaftClient client;
  private final Codecs<C, Q, A> codecs;
  private final Proposer proposer;

  private interface Proposer {
    CompletionStage<Outcome> propose(byte[] command, Duration timeout);
  }

  private TypedRaftClient(RaftClient client, Codecs<C, Q, A> codecs, Proposer proposer) {
    this.client = client;
    this.codecs = codecs;
    this.proposer = proposer;
  }

  /**
   * Creates a typed client.
   *
   * @param client a {@link RaftGroup} or any other client of the group
   * @param codecs the codecs that the group's state machine uses
   */
  public static <C, Q, A> TypedRaftClient<C, Q, A> of(RaftClient client, Codecs<C, Q, A> codecs) {
    return new TypedRaftClient<>(client, codecs, client::propose);
  }

  /**
   * Returns a client that proposes its commands through {@code session}, so that each takes effect
   * at most once. The session must belong to the wrapped client.
   */
  public TypedRaftClient<C, Q, A> by(RaftSession session) {
    return new TypedRaftClient<>(client, codecs, session::propose);
  }

  /** Encodes a command and proposes it with {@link RaftClient#propose}. */
  public CompletionStage<TypedOutcome<A>> propose(C command, Duration timeout) {
    return proposed(command, bytes -> proposer.propose(bytes, timeout));
  }

  /** Encodes a command and proposes it with {@link RaftClient#proposeOnce}. */
  public CompletionStage<TypedOutcome<A>> proposeOnce(
      String key, Duration remembered, C command, Duration timeout) {
    return proposed(command, bytes -> client.proposeOnce(key, remembered, bytes, timeout));
  }

  private CompletionStage<TypedOutcome<A>> proposed(
      C command, Function<byte[], CompletionStage<Outcome>> propose) {
    byte[] bytes;
    try {
      bytes = Objects.requireNonNull(codecs.commands().toBytes(command), "the codec returned null");
    } catch (Throwable e) {
      UserCode.rethrowIfFatal(e);
      ApplicationErrors.report("a command cannot be encoded", e);
      return rejected("the command cannot be written: " + e);
    }
    try {
      UnchangedValues.requireSame(codecs.commands(), command, codecs.commands().fromBytes(bytes));
    } catch (ChangedValueException e) {
      ApplicationErrors.report("a command cannot be encoded", e);
      return rejected("the command " + e.getMessage());
    } catch (UnsupportedOperationException writesOnly) {
      // An encode-only codec is allowed, because earlier releases never decoded at the client.
    } catch (Throwable e) {
      UserCode.rethrowIfFatal(e);
      ApplicationErrors.report("a command cannot be decoded", e);
      return rejected(
          "the command was not sent, because its codec cannot read it back: "
              + e
              + ". Correct the codec. If it is meant only to encode, let its fromBytes throw"
              + " UnsupportedOperationException");
    }
    return propose
        .apply(bytes)
        .thenApply(outcome ->
            outcome instanceof Outcome.Committed done
                ? TypedAnswers.read(done, codecs.answers())
                : new TypedOutcome.Unanswered<>(outcome));
  }

  /** Encodes a query and sends it with {@link RaftClient#read}. */
  public CompletionStage<TypedOutcome<A>> read(
      Q query, ReadConsistency consistency, Duration timeout) {
    byte[] bytes;
    try {
      bytes = UnchangedValues.toBytes(codecs.queries(), query);
    } catch (Throwable e) {
      UserCode.rethrowIfFatal(e);
      ApplicationErrors.report("a query cannot be encoded", e);
      return rejected("the query cannot be written: " + e);
    }
    return client.read(bytes, consistency, timeout).thenApply(this::read);
  }

  private TypedOutcome<A> read(ReadOutcome outcome) {
    if (outcome instanceof ReadOutcome.Refused refused) {
      return new TypedOutcome.Unanswered<>(refused.why());
    }
    ReadOutcome.Answered answered = (ReadOutcome.Answered) outcome;
    try {
      return new TypedOutcome.Answered<>(
          answered.index(), codecs.answers().fromBytes(answered.answer()));
    } catch (Throwable e) {
      UserCode.rethrowIfFatal(e);
      return new TypedOutcome.Unanswered<>(new Outcome.Rejected("the answer cannot be read: " + e));
    }
  }

  private static <A> CompletionStage<TypedOutcome<A>> rejected(String why) {
    return CompletableFuture.completedFuture(
        new TypedOutcome.Unanswered<>(new Outcome.Rejected(why)));
  }
}
