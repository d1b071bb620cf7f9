package io.pekkoraft.replicated;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.RaftRequestException;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.callback.ApplicationErrors;
import io.pekkoraft.client.ClientScheduler;
import io.pekkoraft.client.PatientClient;
import io.pekkoraft.message.Refusals;
import io.pekkoraft.replicated.SerializedValues.UnserializableException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.pekko.NotUsed;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/** Turns commands and queries into bytes, and outcomes into replies or exceptions. */
final class ReplicatedHandle<S> implements ReplicatedValueRef<Object, S> {
  private final String name;
  private final CommandWriter commands;
  private final SerializedValues values;
  private final PatientClient client;
  private final CommandSender sender;
  private final Watches watches;
  private final ClientScheduler scheduler;

  /** The highest version of the state machine that the group is known to use. */
  private final AtomicInteger seenVersion;

  /** The version for which all commands of this view wait. */
  private final int leastVersion;

  private final Duration timeout;
  private final ApplicationErrors.Listener errors;

  ReplicatedHandle(
      String name,
      CommandWriter commands,
      SerializedValues values,
      PatientClient client,
      CommandSender sender,
      Watches watches,
      ClientScheduler scheduler,
      AtomicInteger seenVersion,
      int leastVersion,
      Duration timeout,
      ApplicationErrors.Listener errors) {
    this.name = name;
    this.commands = commands;
    this.values = values;
    this.client = client;
    this.sender = sender;
    this.watches = watches;
    this.scheduler = scheduler;
    this.leastVersion = leastVersion;
    this.seenVersion = seenVersion;
    this.timeout = timeout;
    this.errors = errors;
  }

  @Override
  public <R> CompletionStage<R> ask(Command<R> command) {
    return send(command);
  }

  @Override
  public CompletionStage<S> ask(Object command) {
    return send(command);
  }

  @Override
  public <R> CompletionStage<R> askOnce(String key, Duration remembered, Command<R> command) {
    return propose(command, client.withKey(key, remembered));
  }

  @Override
  public CompletionStage<S> askOnce(String key, Duration remembered, Object command) {
    return propose(command, client.withKey(key, remembered));
  }

  private <R> CompletionStage<R> send(Object command) {
    return propose(command, (bytes, left) -> sender.send(command.getClass(), bytes, left));
  }

  private <R> CompletionStage<R> propose(
      Object command, BiFunction<byte[], Duration, CompletionStage<Outcome>> send) {
    Class<?> type = Objects.requireNonNull(command, "command").getClass();
    byte[] bytes;
    try {
      bytes = commands.write(command, leastVersion);
    } catch (IllegalArgumentException e) {
      return rejected(type, e);
    }
    int needed = RequestLayout.versionOf(bytes);
    CompletionStage<Outcome> sent =
        needed <= seenVersion.get()
            ? send.apply(bytes, timeout)
            : afterVersion(needed, left -> send.apply(bytes, left));
    return told(command, sent.thenApply(outcome -> this.<R>replyToCommand(type, outcome)));
  }

  /**
   * Holds a command back until the group uses the state machine version that the command needs.
   * During an upgrade, the group would otherwise refuse the command, and remember that refusal
   * under the command's idempotency key.
   *
   * @param send sends the command; its argument is the remaining timeout
   */
  private CompletionStage<Outcome> afterVersion(
      int needed, Function<Duration, CompletionStage<Outcome>> send) {
    long startNanos = scheduler.monotonicNanos();
    return client
        .readUntil(
            RequestLayout.versionCheck(needed), answer -> !ReplyLayout.isRefused(answer), timeout)
        .thenCompose(outcome -> {
          if (outcome instanceof ReadOutcome.Refused refused) {
            return CompletableFuture.completedFuture(refused.why());
          }
          byte[] answer = ((ReadOutcome.Answered) outcome).answer();
          if (ReplyLayout.isRefused(answer)) {
            return CompletableFuture.completedFuture(
                new Outcome.Rejected(ReplyLayout.text(answer)));
          }
          seenVersion.accumulateAndGet(needed, Math::max);
          return send.apply(timeout.minusNanos(scheduler.monotonicNanos() - startNanos));
        });
  }

  private <R> CompletionStage<R> told(Object request, CompletionStage<R> reply) {
    errors.requested(request, reply);
    return errors.watchingCallbacks(reply);
  }

  @SuppressWarnings("TypeParameterUnusedInFormals") // the command names the type
  private <R> R replyToCommand(Class<?> type, Outcome outcome) {
    if (!(outcome instanceof Outcome.Committed committed)) {
      throw failure(type, outcome);
    }
    return reply(
        type,
        committed.result(),
        why ->
            new Outcome.Indeterminate(
                "the command was applied at index " + committed.index() + ", but " + why));
  }

  @Override
  public <R> CompletionStage<R> read(Query<R> query, ReadConsistency consistency) {
    Class<?> type = Objects.requireNonNull(query, "query").getClass();
    byte[] value;
    try {
      value = values.writeUnchanged("the query", query);
    } catch (UnserializableException e) {
      return rejected(type, e);
    }
    return told(query, read(type, RequestLayout.query(value), consistency));
  }

  @Override
  public CompletionStage<S> state(ReadConsistency consistency) {
    return told("for the state", read(Query.class, RequestLayout.wholeState(), consistency));
  }

  private <R> CompletionStage<R> read(Class<?> type, byte[] query, ReadConsistency consistency) {
    Objects.requireNonNull(consistency, "consistency");
    return client
        .read(query, consistency, timeout)
        .thenApply(outcome -> this.<R>answer(type, outcome));
  }

  @SuppressWarnings("TypeParameterUnusedInFormals") // the query names the type
  private <R> R answer(Class<?> type, ReadOutcome outcome) {
    if (outcome instanceof ReadOutcome.Answered answered) {
      return reply(type, answered.answer(), Outcome.Rejected::new);
    }
    throw failure(type, ((ReadOutcome.Refused) outcome).why());
  }

  @Override
  public <R> Source<R, NotUsed> watch(Query<R> query) {
    Class<?> type = Objects.requireNonNull(query, "query").getClass();
    byte[] bytes;
    try {
      bytes = RequestLayout.query(values.writeUnchanged("the query", query));
    } catch (UnserializableException e) {
      return Source.failed(rejection(type, e));
    }
    return Source.lazySource(() -> this.<R>answersOf(type, watches.open(bytes, timeout)))
        .mapMaterializedValue(started -> NotUsed.notUsed());
  }

  /** The source has no buffer, in which old answers would wait for a slow reader. */
  private <R> Source<R, NotUsed> answersOf(Class<?> type, Watches.Watch watch) {
    return Source.unfoldAsync(
            watch,
            same ->
                watch
                    .next()
                    .thenApply(
                        outcome -> Optional.of(Pair.create(watch, this.<R>answer(type, outcome)))))
        .watchTermination((none, done) -> {
          var unused = done.whenComplete((end, failure) -> watch.end(Refusals.HANDLE_CLOSED));
          return none;
        });
  }

  @Override
  public <R> CompletionStage<R> await(
      Query<R> query, Predicate<? super R> condition, Duration limit) {
    Class<?> type = Objects.requireNonNull(query, "query").getClass();
    Objects.requireNonNull(condition, "condition");
    byte[] bytes;
    try {
      bytes = RequestLayout.query(values.writeUnchanged("the query", query));
    } catch (UnserializableException e) {
      return rejected(type, e);
    }
    CompletionStage<ReadOutcome> met =
        watches.until(bytes, outcome -> condition.test(this.<R>answer(type, outcome)), limit);
    return told(query, met.thenApply(outcome -> this.<R>answer(type, outcome)));
  }

  /**
   * Returns the deserialized reply, or throws if the bytes hold no usable reply.
   *
   * @param withoutReply creates the outcome for a request whose handler has run but whose reply is
   *     not available
   */
  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // the request names the type
  private <R> R reply(Class<?> type, byte[] reply, Function<String, Outcome> withoutReply) {
    if (!ReplyLayout.isReplied(reply)) {
      String why = ReplyLayout.text(reply);
      throw new RaftRequestException(
          describe(type, name),
          ReplyLayout.isNotDone(reply) ? new Outcome.Rejected(why) : withoutReply.apply(why),
          reasonIn(reply));
    }
    try {
      return (R) values.read("the reply", ReplyLayout.value(reply));
    } catch (UnserializableException e) {
      errors.error("a reply cannot be deserialized", e);
      RaftRequestException failure =
          failure(type, withoutReply.apply(String.valueOf(e.getMessage())));
      failure.initCause(e.getCause());
      throw failure;
    }
  }

  /** Returns the reason of a refusal, or null if there is none that this process can read. */
  private @Nullable Object reasonIn(byte[] reply) {
    byte[] reason = ReplyLayout.reason(reply);
    try {
      return reason == null ? null : values.read("the reason", reason);
    } catch (UnserializableException e) {
      errors.error("the reason of a refusal cannot be deserialized", e);
      return null;
    }
  }

  private <R> CompletionStage<R> rejected(Class<?> type, IllegalArgumentException e) {
    // copy() wraps the failure in a CompletionException, so that it looks like all other failures.
    return CompletableFuture.<R>failedFuture(rejection(type, e)).copy();
  }

  private RaftRequestException rejection(Class<?> type, IllegalArgumentException e) {
    errors.error("a request cannot be sent", e);
    RaftRequestException failure =
        failure(type, new Outcome.Rejected(String.valueOf(e.getMessage())));
    failure.initCause(e.getCause());
    return failure;
  }

  private RaftRequestException failure(Class<?> type, Outcome why) {
    return failure(type, name, why);
  }

  static RaftRequestException failure(Class<?> type, String name, Outcome why) {
    return new RaftRequestException(describe(type, name), why);
  }

  /**
   * Names a request by its class. An anonymous class, such as a Scala enum case, has no simple
   * name, so its full name is used.
   */
  private static String describe(Class<?> type, String name) {
    return (type.isAnonymousClass() ? type.getName() : type.getSimpleName()) + " to '" + name + "'";
  }

  @Override
  public ReplicatedValueRef<Object, S> withTimeout(Duration other) {
    if (other.isNegative() || other.isZero()) {
      throw new IllegalArgumentException("a timeout must be positive, not " + other);
    }
    return view(leastVersion, other);
  }

  @Override
  public ReplicatedValueRef<Object, S> fromVersion(int version) {
    if (version < 1 || version > commands.handlers().newestVersion()) {
      throw new IllegalArgumentException(commands.handlers().noSuchVersion(version));
    }
    return view(version, timeout);
  }

  private ReplicatedHandle<S> view(int version, Duration limit) {
    return new ReplicatedHandle<>(
        name,
        commands,
        values,
        client,
        sender,
        watches,
        scheduler,
        seenVersion,
        version,
        limit,
        errors);
  }

  @Override
  public Duration timeout() {
    return timeout;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public RaftClient client() {
    return client.underlying();
  }

  @Override
  public void close() {
    sender.close();
    watches.close();
  }
}
