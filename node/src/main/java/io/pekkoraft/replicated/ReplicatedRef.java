package io.pekkoraft.replicated;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.RaftRequestException;
import io.pekkoraft.api.ReadConsistency;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.annotation.DoNotInherit;
import org.apache.pekko.stream.javadsl.Source;

/**
 * Sends commands and queries to a {@link Replicated} state. It is safe to use from any thread, so
 * create one handle for each process and share it.
 *
 * <pre>{@code
 * ReplicatedRef<Accounts> bank = PekkoRaft.get(system).start(new Bank());
 * bank.ask(new Deposit("ann", 5))
 *     .thenCompose(sum -> bank.read(new Balance("ann")))
 *     .thenAccept(System.out::println);
 * }</pre>
 *
 * <p>A request waits for a leader if necessary. It ends at the latest after its timeout, which is
 * {@code pekko-raft.request-timeout} by default. If it gets no reply, its stage fails with a {@link
 * RaftRequestException}, which says whether the command {@linkplain RaftRequestException#mayBeDone
 * may be done}. Callbacks of the stages may block, as {@link RaftClient} describes.
 *
 * @param <S> the type of the state
 */
@StableApi
@DoNotInherit
public interface ReplicatedRef<S> extends AutoCloseable {

  /**
   * Sends a command to the group. The command is retried until the timeout, and takes effect at
   * most once. Commands that are outstanding at the same time may take effect in any order.
   *
   * @param command is serialized before this method returns, so the caller may change it afterwards
   * @return the reply, when the command is on the disks of a majority and has been applied
   */
  <R> CompletionStage<R> ask(Command<R> command);

  /**
   * Like {@link #ask}, but the command takes effect once for each key, even if another process asks
   * again. Every call with that key gets the reply to the first call, even if that reply was a
   * refusal by the handler. If a call fails, the command may still have taken effect, for example
   * through an earlier call. So retry with the same key.
   *
   * <p>If the key is known but the command serializes to different bytes than in the first call,
   * the command is not applied, and the call fails with an unknown outcome. So keep the sets and
   * maps of the command sorted: {@code Set.of} and {@code Map.of} have a different order in each
   * JVM. A repeated call also fails with an unknown outcome if the member had no room to store the
   * first reply. A member keeps up to {@code pekko-raft.idempotency-table-bytes} of replies.
   *
   * @param key 1 to 255 bytes of UTF-8, such as an order number
   * @param remembered how long the group remembers the key
   * @throws IllegalArgumentException if the key is empty or too long, or {@code remembered} is not
   *     positive
   */
  <R> CompletionStage<R> askOnce(String key, Duration remembered, Command<R> command);

  /** Answers a query from a state that includes every command confirmed before this call. */
  default <R> CompletionStage<R> read(Query<R> query) {
    return read(query, ReadConsistency.linearizable());
  }

  /** Answers a query from a state that is as recent as the given consistency demands. */
  <R> CompletionStage<R> read(Query<R> query, ReadConsistency consistency);

  /**
   * Emits the answer to a query, and then the answer again whenever it has changed. The first
   * answer includes every command confirmed before the stream started, and no answer is older than
   * the one before it, unless the group is restored. Changes may be merged: a slow reader gets the
   * latest answer. The stream sees the same answer twice only if the serializer writes it
   * differently.
   *
   * <p>The stream goes on through elections. It fails with a {@link RaftRequestException} if the
   * query fails, the handle is closed, or the group has not answered for this handle's timeout. A
   * member that is cut off in silence is noticed ten seconds later.
   *
   * @param query is serialized before this method returns
   */
  <R> Source<R, NotUsed> watch(Query<R> query);

  /**
   * Waits until the answer to a query meets a condition, and returns that answer. As with {@link
   * #watch}, an answer that holds only briefly may be missed.
   *
   * @param timeout how long to wait, also while the group does not answer. The stage then fails
   *     with a {@link RaftRequestException} whose outcome is {@code TimedOut}
   */
  <R> CompletionStage<R> await(Query<R> query, Predicate<? super R> condition, Duration timeout);

  /** Returns a copy of the whole state, which includes every command confirmed before this call. */
  default CompletionStage<S> state() {
    return state(ReadConsistency.linearizable());
  }

  /** Returns a copy of the whole state, as recent as the given consistency demands. */
  CompletionStage<S> state(ReadConsistency consistency);

  /**
   * Waits without a time limit until the group can serve requests; see {@link
   * RaftClient#whenReady}.
   */
  default CompletionStage<Done> whenReady() {
    return client().whenReady();
  }

  /** Waits until the group can serve requests; see {@link RaftClient#whenReady(Duration)}. */
  default CompletionStage<Done> whenReady(Duration timeout) {
    return client().whenReady(timeout);
  }

  /**
   * Returns a view of this handle whose requests have another timeout. The view shares the sessions
   * of this handle, so it is cheap, and closing either closes both.
   *
   * @throws IllegalArgumentException if the timeout is not positive
   */
  ReplicatedRef<S> withTimeout(Duration timeout);

  /**
   * Returns a view of this handle whose commands wait, up to their timeout, until the group uses
   * the given version. Use it for a command that has gained a field, which an earlier handler would
   * ignore.
   *
   * @throws IllegalArgumentException if the definition has no such version
   */
  ReplicatedRef<S> fromVersion(int version);

  /** Returns the timeout of this handle's requests. */
  Duration timeout();

  /** Returns the name of the group. */
  String name();

  /** Returns the client of the byte API that this handle uses. */
  RaftClient client();

  /**
   * Returns the local member of the group, which offers status, events, backups and membership
   * changes.
   *
   * @throws IllegalStateException if this handle is a remote client
   */
  default RaftGroup member() {
    if (client() instanceof RaftGroup member) {
      return member;
    }
    throw new IllegalStateException(
        "this handle of '" + name() + "' is a remote client, so it has no member");
  }

  /**
   * Refuses further requests, fails all watches, and ends this handle's sessions when the
   * outstanding commands have ended. It does not block. It does not stop the member: {@link
   * RaftGroup#stop} does that.
   */
  @Override
  void close();
}
