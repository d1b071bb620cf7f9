package io.pekkoraft.replicated;

import io.pekkoraft.api.CapturedState;
import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.Effect;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.callback.ApplicationErrors;
import io.pekkoraft.machine.AgendaChange;
import io.pekkoraft.machine.AgendaContext;
import io.pekkoraft.machine.ChangedByReaderException;
import io.pekkoraft.machine.CheckedState;
import io.pekkoraft.machine.ComparedByValue;
import io.pekkoraft.machine.LeavesArraysAlone;
import io.pekkoraft.machine.SessionUsage;
import io.pekkoraft.machine.SharedContext;
import io.pekkoraft.machine.UnreadableCommandException;
import io.pekkoraft.machine.UsesAgenda;
import io.pekkoraft.machine.VaryingResults;
import io.pekkoraft.replicated.SerializedValues.UnserializableException;
import io.pekkoraft.time.TimeAndChance;
import io.pekkoraft.values.Remedies;
import io.pekkoraft.values.ValueDigest.OfSameObject;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * Runs the handlers of a {@link Replicated} state on one member.
 *
 * <p>The state never leaves this class: replies and snapshots are serialized before the next
 * command is applied. So the state may be mutable.
 *
 * <p>A deterministic failure ends only that command. A failure that may be specific to this process
 * is rethrown, so that this member stops applying instead of diverging. An unreadable command also
 * stops the member. The sender has checked that it can deserialize the command, so the failure
 * means that this member runs different code.
 */
final class ReplicatedMachine<S>
    implements StateMachine,
        VaryingResults,
        SessionUsage,
        CheckedState,
        LeavesArraysAlone,
        UsesAgenda {
  private static final String STATE = "the state";
  private static final byte[] NO_REPLY = {};

  /**
   * If the table of idempotency keys is larger than this, snapshots are written in the background,
   * so that writing the table does not delay commands.
   */
  private static final long MANY_KEYS_BYTES = 4L << 20;

  /**
   * Limits how often a test checks that the state survives a serialization round trip. A state
   * smaller than this is checked after every command, and one of n times this size after about
   * every n-th command.
   */
  private static final int STRICT_BYTES = 16 * 1024;

  private final String name;
  private final Handlers<S> handlers;
  private final int agendaVersion;
  private final boolean appliesQuickly;
  private final SerializedValues values;
  private final SerializerWatch serializer;
  private final RoundTripCheck roundTrip;
  private final ValueDigests digests;
  private final ReplyWriter replies;
  private final Set<Class<?>> watchedQueries = new HashSet<>();

  /** The classes of queries whose handler has changed the state. It is not run again. */
  private final Set<Class<?>> changingQueries = new HashSet<>();

  private volatile String queryFinding = "";
  private StateWatch watch;

  /** Set in tests, to report a failed round trip at the command that caused it. */
  private @Nullable Consumer<String> onFinding;

  /**
   * Set in a simulated application, to compare the states of the members. It serializes the state
   * on all of them, so without {@link #onFinding} it would hide a getter that changes the state.
   */
  private final @Nullable ComparedStates compared;

  private EffectCalls effects;

  /** Set in tests, to see the timers and effects of each command. */
  private Consumer<List<AgendaChange>> onChanges = changes -> {};

  /**
   * Grows whenever the state may have changed. It is not replicated, and begins at a reading of the
   * clock, so that a watch does not take another member's state for the same.
   */
  private long changeCount;

  private int uncheckedCommands;
  private S state;
  private int version = 1;

  /**
   * Whether the group has applied a command that was written for a replicated state, and not for
   * the byte API. The flag is replicated with the state.
   */
  private boolean isInUse;

  /**
   * The bytes that the state was read from, until it is in use. They are written in its place,
   * because before its first entry a member could not undo a change by the serializer.
   */
  private byte[] emptyState;

  private boolean hasManyKeys;

  /**
   * Whether the state was restored from a snapshot. It may then differ subtly from a state that was
   * built by replaying the log.
   */
  private boolean isRestored;

  ReplicatedMachine(Replicated<S> definition, ActorSystem<?> system) {
    name = definition.name();
    handlers = Objects.requireNonNull(definition.handlers(), "handlers() returned null");
    appliesQuickly = definition.appliesQuickly();
    values = new SerializedValues(system);
    replies = new ReplyWriter(name, values, system.dynamicAccess().classLoader());
    agendaVersion = handlers.agendaVersion();
    effects = EffectCalls.of(handlers, values, system);
    LongSupplier clock = TimeAndChance.of(system)::monotonicNanos;
    changeCount = clock.getAsLong();
    watch = new StateWatch(clock);
    serializer = new SerializerWatch(values);
    roundTrip = new RoundTripCheck(name, values, serializer);
    S empty = Objects.requireNonNull(definition.emptyState(), "emptyState() returned null");
    emptyState = values.writeEmptyState(name, empty);
    state = asState(values.read(STATE, emptyState));
    digests = new ValueDigests(() -> state, serializer);
    String start = "'" + name + "' cannot start: ";
    handlers.types().forEach(type -> values.requireSerializer(start + "the class", type));
    onFinding =
        system.settings().setup().get(StrictStates.class).map(test -> test.onFinding).orElse(null);
    compared =
        onFinding == null ? null : system.settings().setup().get(ComparedStates.class).orElse(null);
  }

  /** See {@link ReplicatedInternals#checkedStateMachine}. */
  ReplicatedMachine<S> checkingRefusals() {
    watch = new StateWatch(() -> 0); // no digest takes any time
    return this;
  }

  ReplicatedMachine<S> throwingAtFindings() {
    onFinding =
        finding -> {
          throw new IllegalStateException(finding);
        };
    return this;
  }

  /** Calls the handlers of effects on the simulation's thread. */
  ReplicatedMachine<S> withoutThreads() {
    effects = new EffectCalls(handlers, values, Runnable::run);
    return this;
  }

  void reportChangesTo(Consumer<List<AgendaChange>> listener) {
    onChanges = listener;
  }

  S copyOfState() {
    return asState(values.read(STATE, serializedState()));
  }

  byte[] serializedState() {
    return values.write(STATE, state);
  }

  SerializedValues values() {
    return values;
  }

  @SuppressWarnings("unchecked") // it was written from a value of this type
  private S asState(Object value) {
    return (S) value;
  }

  @Override
  public int newestVersion() {
    return handlers.newestVersion();
  }

  @Override
  public int agendaVersion() {
    return agendaVersion;
  }

  @Override
  public void useVersion(int inUse) {
    version = inUse;
  }

  @Override
  public boolean appliesQuickly() {
    return appliesQuickly;
  }

  @Override
  public ComparedByValue digests() {
    return digests;
  }

  @Override
  public long digestOf(byte[] result) {
    return ReplyLayout.digest(result);
  }

  @Override
  public byte[] placeholderFor(byte[] result) {
    return ReplyLayout.notKept(result);
  }

  @Override
  public byte[] apply(long index, byte[] command) {
    throw new UnsupportedOperationException("a replicated state needs the command's context");
  }

  @Override
  public byte[] apply(CommandContext context, byte[] bytes) {
    if (context instanceof SharedContext entry && entry.isShared()) {
      List<byte[]> commands = SharedLayout.commandsIn(bytes);
      if (!commands.isEmpty()) {
        return SharedEntry.apply(entry, commands, one -> applyPart(entry, one), () -> skip(entry));
      }
    }
    return applyCommand(context, bytes);
  }

  private byte[] applyPart(CommandContext entry, byte[] command) {
    byte[] reply = applyCommand(entry, command);
    digests.endPart();
    return reply;
  }

  /** Takes the command's token, so that no later command of the entry gets it. */
  private byte[] skip(CommandContext entry) {
    var unused = contextOf(entry);
    return ReplyLayout.refused("the command is skipped on all members, at entry " + entry.index());
  }

  private byte[] applyCommand(CommandContext context, byte[] bytes) {
    int needed = RequestLayout.versionOf(bytes);
    if (!isInUse && needed < 1 && !RequestLayout.isProbe(bytes)) {
      throw new IllegalStateException(
          ("The log of '%s' begins with a command of the byte API, so the state that it holds would"
                  + " be lost. Restart with the former state machine, and give the replicated state"
                  + " another name. If that command was sent by mistake, skip it.")
              .formatted(name));
    }
    isInUse = true;
    if (needed < 1) {
      return ReplyLayout.refused("these bytes are no command of a replicated state");
    }
    if (needed > version) {
      return tooEarly(needed);
    }
    byte[] value = RequestLayout.valueOfCommand(bytes);
    Object command = readCommand(value);
    String lack = lackOfRoom(context, command);
    return lack.isEmpty() ? handle(context, command, value, true) : ReplyLayout.refused(lack);
  }

  @Override
  public void timer(CommandContext context, String timer) {
    AgendaContext agenda = (AgendaContext) context;
    Object command = readCommand(agenda.dueCommand());
    if (lackOfRoom(context, command).isEmpty()) {
      var unused = handle(context, command, agenda.dueCommand(), false);
    } else {
      agenda.postpone();
    }
  }

  @Override
  public CompletionStage<?> carryOut(Effect effect) {
    return effects.start(effect, version);
  }

  private String lackOfRoom(CommandContext context, Object command) {
    return version < agendaVersion
        ? ""
        : ((AgendaContext) context).lackOfRoom(command.getClass().getName());
  }

  /**
   * Runs a command's handler, and returns the result.
   *
   * @param value the serialized command
   * @param hasSender false for the command of a timer, whose reply is dropped
   */
  private byte[] handle(CommandContext entry, Object command, byte[] value, boolean hasSender) {
    var handler = handlers.ofCommand(command, version);
    if (handler == null) {
      throw differsFromSender("there is no handler for " + command.getClass().getName(), null);
    }
    OfSameObject before = watch.beforeCommand(command.getClass(), state);
    CollectingContext context = contextOf(entry);
    Consumer<Object> comparison =
        compared == null ? null : compared.before(name, version, value, context, state, values);
    changeCount++;
    Update<S, ?> update;
    try {
      update =
          Objects.requireNonNull(
              handler.function().apply(state, command, context), "it returned null");
    } catch (Exception e) {
      rethrowIfProcessSpecific(e);
      if (isRestored && e instanceof ClassCastException) {
        throw new IllegalStateException(
            "This member has read its state from a snapshot, and a value may have come back with"
                + " another type, so other members may not fail here. With Jackson, declare the"
                + " type, or use @JsonDeserialize(contentAs = ...). The handler threw "
                + e,
            e);
      }
      replies.report(command, e);
      changed(command, false);
      return ThrownRefusals.hasTypeOfRefusal(e)
          ? refusal(command, before, "the handler threw " + e, ReplyWriter.NO_REASON)
          : ReplyLayout.noReply(
              "its handler failed, and only its changes in place remain. To refuse a"
                  + " command, return Update.refuse. The handler threw "
                  + e);
    }
    List<AgendaChange> changes = context == null ? List.of() : context.end();
    Object reason = update.refusal().orElse(null);
    if (reason != null) {
      changed(command, false);
      String named = reason instanceof Enum<?> one ? one.name() : reason.getClass().getName();
      return refusal(
          command, before, "the handler refused it with " + named, replies.reason(reason));
    }
    @SuppressWarnings("ReferenceEquality")
    boolean isReplaced = update.stateOr(state) != state;
    state = update.stateOr(state);
    if (!changes.isEmpty()) {
      ((AgendaContext) entry).change(command.getClass().getName(), changes);
      digests.requested(changes);
      onChanges.accept(changes);
    }
    changed(command, isReplaced);
    if (comparison != null) {
      comparison.accept(state);
    }
    if (!hasSender) {
      return NO_REPLY;
    }
    digests.replied(update.reply());
    return replies.reply(update.reply());
  }

  /**
   * Each command takes a token, so that the later tokens do not depend on which handlers use
   * theirs.
   */
  private @Nullable CollectingContext contextOf(CommandContext entry) {
    if (version < agendaVersion) {
      return null;
    }
    AgendaContext agenda = (AgendaContext) entry;
    return new CollectingContext(handlers, values, version, agenda.now(), agenda.nextToken());
  }

  private void changed(Object command, boolean isReplaced) {
    roundTrip.changed(isReplaced);
    if (onFinding != null && ++uncheckedCommands > roundTrip.lastBytes() / STRICT_BYTES) {
      uncheckedCommands = 0;
      check();
      if (!roundTrip.finding().isEmpty()) {
        onFinding.accept(
            "'%s', after %s: %s"
                .formatted(name, command.getClass().getName(), roundTrip.finding()));
      }
    }
  }

  @Override
  public boolean needsCheck() {
    return roundTrip.isDue();
  }

  @Override
  public void check() {
    roundTrip.check(state);
  }

  @Override
  public Finding finding() {
    String unwritable = roundTrip.finding();
    return unwritable.isEmpty() ? new Finding(queryFinding, false) : new Finding(unwritable, true);
  }

  private byte[] tooEarly(int needed) {
    return ReplyLayout.refused(
        "the command needs version %d, and the group uses version %d until all members are upgraded"
            .formatted(needed, version));
  }

  private Object readCommand(byte[] value) {
    try {
      return values.read("the command", value);
    } catch (UnserializableException e) {
      throw differsFromSender(String.valueOf(e.getMessage()), e);
    }
  }

  private static RuntimeException differsFromSender(String what, @Nullable Throwable cause) {
    return new UnreadableCommandException(
        "this member lacks code or configuration that the sender of the command had: " + what,
        cause);
  }

  /** Rethrows a failure that may not occur on other members, even if a library has wrapped it. */
  private static void rethrowIfProcessSpecific(Exception thrown) {
    Set<Throwable> seen = new HashSet<>();
    for (Throwable cause = thrown; cause != null && seen.add(cause); cause = cause.getCause()) {
      if (cause instanceof Error error) {
        throw error;
      } else if (cause instanceof InterruptedException || cause instanceof ClassNotFoundException) {
        throw new IllegalStateException("a handler failed in this process: " + cause, thrown);
      }
    }
  }

  private byte[] refusal(Object command, @Nullable OfSameObject before, String why, byte[] reason) {
    var verdict = watch.afterRefusal(command.getClass(), before, state);
    return replies.refusal(command, verdict, why, reason);
  }

  @Override
  public byte[] query(byte[] bytes) {
    if (RequestLayout.isChangeCount(bytes)) {
      return ReplyLayout.replied(ByteBuffer.allocate(Long.BYTES).putLong(changeCount).array());
    }
    if (RequestLayout.isWholeState(bytes)) {
      return wholeState();
    }
    int needed = RequestLayout.checkedVersion(bytes);
    if (needed > 0) {
      return needed > version ? tooEarly(needed) : replies.reply(version);
    }
    if (!RequestLayout.isQuery(bytes)) {
      return ReplyLayout.refused("these bytes are no query of a replicated state");
    }
    Object query;
    try {
      query = values.read("the query", RequestLayout.valueOfQuery(bytes));
    } catch (UnserializableException e) {
      ApplicationErrors.report("a query cannot be deserialized", e);
      return ReplyLayout.refused(String.valueOf(e.getMessage()));
    }
    var handler = handlers.ofQuery(query);
    if (handler == null) {
      return ReplyLayout.refused("the member has no handler for it; add one with onQuery");
    }
    Class<?> type = query.getClass();
    if (changingQueries.contains(type)) {
      return ReplyLayout.refused(changedBy(type));
    }
    // A getter that has changed the state in a serializer is likely to do so in a query.
    boolean isSuspect = watchedQueries.add(type) || serializer.refusal() != null;
    OfSameObject before = isSuspect ? watch.beforeAtAnyCost(state) : watch.before(state);
    try {
      return replies.reply(
          Objects.requireNonNull(
              handler.function().apply(state, query), "the reply is null; reply with an Optional"));
    } catch (Exception e) {
      replies.report(query, e);
      return ReplyLayout.refused("the handler threw " + e);
    } finally {
      requireUnchanged(before, type);
    }
  }

  private byte[] wholeState() {
    if (!isInUse) {
      return replies.reply(values.read(STATE, emptyState));
    }
    try {
      return serializer.write(state, () -> replies.reply(state));
    } catch (UnserializableException e) {
      ChangedByReaderException change = serializer.takeChange();
      if (change != null) {
        throw change;
      }
      return ReplyLayout.refused(String.valueOf(e.getMessage()));
    }
  }

  private void requireUnchanged(@Nullable OfSameObject before, Class<?> query) {
    if (watch.hasQueryChanged(before, state)) {
      changingQueries.add(query);
      queryFinding = changedBy(query);
      ChangedByReaderException changed = new ChangedByReaderException(queryFinding);
      ApplicationErrors.report("a query has changed the state", changed);
      if (isInUse) {
        throw changed;
      }
      // Before its first entry a member has nothing from which it could rebuild the state.
      state = asState(values.read(STATE, emptyState));
      throw new IllegalStateException(queryFinding);
    }
  }

  private static String changedBy(Class<?> query) {
    return ("the handler of the query %s has changed the state, so this member refuses that query."
            + " Let the handler only read, or make the query a command. %s")
        .formatted(query.getName(), Remedies.CACHE);
  }

  @Override
  public void sessionsUse(long bytes, long keyLimitBytes, Predicate<String> knowsKey) {
    hasManyKeys = bytes > MANY_KEYS_BYTES;
  }

  /**
   * If the table of idempotency keys is large, serializes the state now and returns it, so that the
   * snapshot with that table can be written in the background. Otherwise returns null.
   */
  @Override
  public @Nullable CapturedState capture() {
    try {
      return hasManyKeys ? serialized() : null;
    } catch (IOException reportedByWriteSnapshot) {
      return null;
    }
  }

  @Override
  public void writeSnapshot(OutputStream to) throws IOException {
    serialized().writeTo(to);
  }

  /**
   * Serializes the state and verifies that it comes back unchanged, because the log entries that
   * could rebuild it are deleted after the snapshot.
   */
  private CapturedState serialized() throws IOException {
    try {
      return new SnapshotLayout(isInUse, isInUse ? roundTrip.write(state) : emptyState);
    } catch (UnserializableException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  @Override
  public void restore(InputStream from) throws IOException {
    SnapshotLayout snapshot = SnapshotLayout.read(name, from);
    try {
      state = asState(values.read(STATE, snapshot.state()));
      isInUse = snapshot.isInUse();
      emptyState = isInUse ? emptyState : snapshot.state();
      isRestored = isInUse;
      changeCount++;
      roundTrip.restored();
      digests.forgetEntry();
    } catch (UnserializableException e) {
      throw new IOException(e.getMessage(), e);
    }
  }
}
