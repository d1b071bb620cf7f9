package io.pekkoraft.machine;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.layout.SessionEntry;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.layout.SkippedEntry;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.persistence.snapshot.SnapshotFiles;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state that the protocol keeps beside the state machine's own: sessions, timers,
 * effects, the {@link Agenda} and the log time. The log time is a clock that advances only by the
 * timestamps in the entries, so the same entries lead to the same state on every member.
 */
public final class ProtocolState {
  private static final int VERSION_WITHOUT_TIMERS = 1;
  private static final int VERSION_WITHOUT_EFFECTS = 2;
  private static final int VERSION_WITHOUT_MACHINE = 3;
  private static final int VERSION_WITHOUT_EPOCH = 4;
  private static final int VERSION_WITHOUT_KEY_LIMIT = 5;
  private static final int VERSION_WITHOUT_STOP = 6;
  private static final int VERSION_WITHOUT_LIFTING = 7;
  private static final int VERSION_WITHOUT_AGENDA = 8;
  private static final int VERSION = 9;

  /** The initial version of a state machine. */
  private static final int INITIAL_MACHINE_VERSION = 1;

  private static final long MIN_TICK_INTERVAL_NANOS = 1_000_000_000;

  /**
   * Each command of a shared entry numbers its effects from its position times this, so that the
   * skip of one command gives its ids to no other.
   */
  private static final int EFFECTS_PER_PART = 1_000_000;

  private final SessionTable sessions;
  private final TimerTable timers;
  private final EffectTable effects;
  private final TableLimits limits = new TableLimits();
  private Agenda agenda = new Agenda();
  private long logTimeNanos;
  private int machineVersion;
  private NamedEpoch named;
  private int part = SkippedEntry.WHOLE;

  /** Only {@code STOP} is replicated. The others record whether the state machine has asked. */
  private UnreadableCommands unreadable = UnreadableCommands.IRRELEVANT;

  public ProtocolState() {
    this(
        0,
        new SessionTable(),
        new TimerTable(),
        new EffectTable(),
        INITIAL_MACHINE_VERSION,
        NamedEpoch.NONE);
  }

  private ProtocolState(
      long logTimeNanos,
      SessionTable sessions,
      TimerTable timers,
      EffectTable effects,
      int machineVersion,
      NamedEpoch named) {
    this.named = named;
    this.machineVersion = machineVersion;
    this.effects = effects;
    this.logTimeNanos = logTimeNanos;
    this.sessions = sessions;
    this.timers = timers;
  }

  /** Returns the latest timestamp in the applied entries, or 0 if there is none. */
  public long logTimeNanos() {
    return logTimeNanos;
  }

  /**
   * Returns the log time by which the leader must append a timestamp, or {@link SessionTable#NEVER}
   * if nothing can expire. When the leader fails, the time since its last timestamp is never added
   * to the log time, so timers fire later. To limit that delay for a long timer, a timestamp is
   * also due whenever a tenth of the timer's remaining time has passed.
   */
  public long dueNanos() {
    long timer = Math.min(timers.dueNanos(), agenda.durationDueNanos());
    long betweenNanos = Math.max(MIN_TICK_INTERVAL_NANOS, (timer - logTimeNanos) / 10);
    return Math.min(
        nextEndNanos(), timer == SessionTable.NEVER ? timer : logTimeNanos + betweenNanos);
  }

  private long nextEndNanos() {
    return Math.min(sessions.dueNanos(), Math.min(timers.dueNanos(), agenda.dueNanos()));
  }

  /** Returns the active version of the state machine. */
  public int version() {
    return machineVersion;
  }

  /**
   * Returns the index of the entry that requested the newest effect, or 0 if no effect is pending.
   */
  public long effectIndex() {
    return effects.newestIndex();
  }

  /** Returns the latest epoch recorded in the log, or 0 if there is none. */
  long epoch() {
    return named.epoch();
  }

  /**
   * Returns whether the state needs the current epoch to be recorded in the log. A log that does
   * not begin with the epoch gets it only on demand.
   */
  boolean needsEpoch() {
    return !effects.isEmpty() || (!named.exists() && sessions.hasRefused());
  }

  /** Returns the {@linkplain SkippedEntry part} of its entry that has last been applied. */
  int part() {
    return part;
  }

  UnreadableCommands unreadableCommands() {
    return unreadable;
  }

  EffectTable effects() {
    return effects;
  }

  TableLimits limits() {
    return limits;
  }

  SessionTable sessions() {
    return sessions;
  }

  /** Returns whether this is still the initial state. */
  boolean isNew() {
    return logTimeNanos == 0
        && sessions.isEmpty()
        && timers.isEmpty()
        && effects.isEmpty()
        && agenda.isNew()
        && machineVersion == INITIAL_MACHINE_VERSION
        && !named.exists()
        && unreadable != UnreadableCommands.STOP
        && !limits.areLifted()
        && !sessions.hasKeyLimit();
  }

  // --- entries

  /** Applies a plain command, which has no session or timestamp, and returns its result. */
  byte[] applyCommand(LogEntry entry, MachineAdapter machine) {
    part = SkippedEntry.WHOLE;
    Call call = new Call(machine, entry, false);
    byte[] result = machine.apply(call, entry);
    call.isOver = true;
    return result;
  }

  /**
   * Applies an entry of the kind {@code SESSION}. Exceptions from the state machine propagate, and
   * leave this object invalid.
   *
   * @param skipped the {@linkplain SkippedEntry parts} for which the state machine is not called
   * @return the answer to the caller
   */
  public Outcome apply(LogEntry entry, Set<Integer> skipped, MachineAdapter machine) {
    part = SkippedEntry.WHOLE;
    SessionEntry asked = SessionEntry.ofPayload(entry.payload());
    boolean hasTimestamp = asked.logTimeNanos() != SessionEntry.UNKNOWN;
    Call call =
        new Call(skipped.contains(SkippedEntry.WHOLE) ? null : machine, entry, hasTimestamp);
    if (asked.isShared()) {
      call.skippedParts = skipped;
      part = SkippedEntry.TIMERS;
    }
    if (asked.request() instanceof SessionRequest.TimeOfDay(long lowest, long highest)) {
      agenda.time().bound(entry.term(), lowest, highest); // before the timers read the time
    }
    if (hasTimestamp) {
      long beforeNanos = logTimeNanos;
      logTimeNanos = Math.max(logTimeNanos, asked.logTimeNanos());
      timers.begin(logTimeNanos);
      agenda.advance(beforeNanos, logTimeNanos);
      expireDue(skipped.contains(SkippedEntry.TIMERS) ? new Call(null, entry, true) : call);
    }
    part = SkippedEntry.WHOLE;
    Outcome outcome = apply(asked.request(), call, machine.varyingResults());
    call.isOver = true;
    return outcome;
  }

  private Outcome apply(SessionRequest request, Call call, @Nullable VaryingResults varying) {
    if (request instanceof SessionRequest.Timed timed) {
      return applyTimed(timed, call);
    }
    if (request instanceof SessionRequest.EffectDone done) {
      effects.done(done.index(), done.number());
      return new Outcome.Committed(call.index(), new byte[0]);
    }
    if (request instanceof SessionRequest.RaiseVersion raise) {
      if (raise.version() > machineVersion) { // two leaders may have proposed the same version
        machineVersion = raise.version();
        call.useVersion(machineVersion);
      }
      return new Outcome.Committed(call.index(), new byte[0]);
    }
    if (request instanceof SessionRequest.NameEpoch name) {
      named = new NamedEpoch(name.epoch(), call.term());
      effects.name(name.fromIndex(), named.origin(call.term()));
      return new Outcome.Committed(call.index(), new byte[0]);
    }
    if (request instanceof SessionRequest.StopAtUnreadable) {
      unreadable = UnreadableCommands.STOP;
      return new Outcome.Committed(call.index(), new byte[0]);
    }
    if (request instanceof SessionRequest.TimeOfDay) {
      return new Outcome.Committed(call.index(), new byte[0]);
    }
    return sessions.apply(call.index(), request, logTimeNanos, named.exists(), varying, call);
  }

  private static Outcome applyTimed(SessionRequest.Timed timed, Call call) {
    byte[] result = call.apply(timed.command(), 0);
    return result == null
        ? Applier.skippedOutcome(call.index())
        : new Outcome.Committed(call.index(), result);
  }

  /**
   * Expires sessions and fires timers in time order. If a session and a timer are due at the same
   * time, the session expires first.
   */
  private void expireDue(Call call) {
    while (nextEndNanos() <= logTimeNanos) {
      if (sessions.dueNanos() == nextEndNanos()) {
        sessions.endFirst(call);
      } else if (timers.dueNanos() == nextEndNanos()) {
        call.timer(timers.takeFirst());
      } else {
        agenda.fireFirst(call::timer);
      }
    }
  }

  /** The context for all calls to the state machine during one entry. */
  private final class Call implements AgendaContext, SharedContext, SessionTable.Calls {
    private final @Nullable MachineAdapter machine;
    private final LogEntry entry;
    private final boolean hasTimestamp;
    private long session;
    private boolean isOver;

    /** Null unless the entry is shared. */
    private @Nullable Set<Integer> skippedParts;

    /**
     * @param machine null if the entry is skipped
     */
    Call(@Nullable MachineAdapter machine, LogEntry entry, boolean hasTimestamp) {
      this.machine = machine;
      this.entry = entry;
      this.hasTimestamp = hasTimestamp;
    }

    @Override
    public byte @Nullable [] apply(byte[] command, long ofSession) {
      if (machine == null) {
        return null;
      }
      session = ofSession;
      return machine.apply(
          this,
          LogEntry.again(
              entry.previousHash(),
              entry.hash(),
              entry.index(),
              entry.term(),
              LogEntry.Kind.COMMAND,
              command));
    }

    @Override
    public void sessionEnded(long ended) {
      if (machine != null) {
        session = 0;
        machine.sessionEnded(this, ended);
      }
    }

    void useVersion(int version) {
      if (machine != null) {
        UnknownVersionException.check(version, machine);
        machine.useVersion(version);
      }
    }

    void timer(String name) {
      if (machine != null) {
        machine.timer(this, name);
      }
    }

    @Override
    public boolean isShared() {
      return skippedParts != null;
    }

    @Override
    public boolean begin(int position) {
      part = position;
      return skippedParts == null || skippedParts.isEmpty() || !skippedParts.contains(position);
    }

    @Override
    public long index() {
      return entry.index();
    }

    @Override
    public long term() {
      return entry.term();
    }

    @Override
    public Duration time() {
      return Duration.ofNanos(logTimeNanos);
    }

    @Override
    public int version() {
      return machineVersion;
    }

    @Override
    public long session() {
      return session;
    }

    @Override
    public boolean passesOverUnreadable() {
      if (unreadable == UnreadableCommands.IRRELEVANT) {
        unreadable = UnreadableCommands.PASSED_OVER;
      }
      return unreadable == UnreadableCommands.PASSED_OVER;
    }

    @Override
    public void startTimer(String name, Duration after) {
      checkIsValid();
      timers.start(name, after, hasTimestamp ? logTimeNanos : TimerTable.UNKNOWN, limits);
    }

    @Override
    public void cancelTimer(String name) {
      checkIsValid();
      timers.cancel(name);
    }

    @Override
    public void effect(byte[] content) {
      checkIsValid();
      effects.add(entry.index(), 0, content.clone(), named.origin(entry.term()), limits);
    }

    @Override
    public Instant now() {
      return agenda.now(logTimeNanos);
    }

    @Override
    public long nextToken() {
      return agenda.nextToken(logTimeNanos);
    }

    @Override
    public byte[] dueCommand() {
      return agenda.dueCommand();
    }

    @Override
    public void postpone() {
      agenda.postpone(logTimeNanos);
    }

    @Override
    public String lackOfRoom(String commandClass) {
      return agenda.lackOfRoom(commandClass, effects);
    }

    @Override
    public void change(String commandClass, List<AgendaChange> changes) {
      long origin = named.origin(entry.term());
      int firstNumber = Math.max(0, part) * EFFECTS_PER_PART;
      agenda.change(
          commandClass,
          changes,
          logTimeNanos,
          hasTimestamp,
          effects,
          effect -> effects.add(entry.index(), firstNumber, effect, origin, agenda.noLimits()));
    }

    private void checkIsValid() {
      if (isOver) {
        throw new IllegalStateException(
            "the context of entry " + entry.index() + " is valid only while that entry is applied");
      }
    }
  }

  // --- snapshots

  /** Writes the format described under "Snapshot files" in {@code docs/internals/format.md}. */
  public void write(OutputStream to) throws IOException {
    DataOutputStream out = new DataOutputStream(to);
    writeBeforeKeys(out);
    sessions.captureKeys().writeTo(out);
    writeAfterKeys(out);
  }

  /**
   * Captures the output of {@link #write}, so that any thread can write it later. The idempotency
   * keys are immutable, so they are shared rather than copied.
   */
  SnapshotFileAccess.Content capture() throws IOException {
    ByteArrayOutputStream before = new ByteArrayOutputStream();
    ByteArrayOutputStream after = new ByteArrayOutputStream();
    writeBeforeKeys(new DataOutputStream(before));
    SnapshotFileAccess.Content keys = sessions.captureKeys();
    writeAfterKeys(new DataOutputStream(after));
    return out -> {
      before.writeTo(out);
      keys.writeTo(out);
      after.writeTo(out);
    };
  }

  private void writeBeforeKeys(DataOutputStream out) throws IOException {
    out.writeLong(SnapshotFiles.PROTOCOL_STATE_MAGIC);
    out.writeInt(formatVersion());
    out.writeLong(logTimeNanos);
    sessions.writeBeforeKeys(out);
  }

  private void writeAfterKeys(DataOutputStream out) throws IOException {
    int version = formatVersion();
    if (version >= VERSION_WITHOUT_EFFECTS) {
      timers.write(out);
    }
    if (version >= VERSION_WITHOUT_MACHINE) {
      effects.write(out, version >= VERSION_WITHOUT_KEY_LIMIT);
    }
    if (version >= VERSION_WITHOUT_EPOCH) {
      out.writeInt(machineVersion);
    }
    if (version >= VERSION_WITHOUT_KEY_LIMIT) {
      named.write(out);
    }
    if (version >= VERSION_WITHOUT_STOP) {
      out.writeLong(sessions.hasKeyLimit() ? sessions.keyLimitBytes() : 0);
    }
    if (version >= VERSION_WITHOUT_AGENDA) {
      out.writeBoolean(unreadable == UnreadableCommands.STOP);
    }
    if (version >= VERSION) {
      out.writeBoolean(limits.areLifted());
      agenda.write(out);
    }
    out.flush();
  }

  /** Returns the oldest format version that can represent this state. */
  private int formatVersion() {
    if (!agenda.isNew()) {
      return VERSION;
    }
    if (limits.areLifted()) {
      return VERSION_WITHOUT_AGENDA;
    }
    if (unreadable == UnreadableCommands.STOP) {
      return VERSION_WITHOUT_LIFTING;
    }
    if (sessions.hasKeyLimit()) {
      return VERSION_WITHOUT_STOP;
    }
    if (named.exists()) {
      return VERSION_WITHOUT_KEY_LIMIT;
    }
    if (machineVersion != INITIAL_MACHINE_VERSION) {
      return VERSION_WITHOUT_EPOCH;
    }
    if (!effects.isEmpty()) {
      return VERSION_WITHOUT_MACHINE;
    }
    return timers.isEmpty() ? VERSION_WITHOUT_TIMERS : VERSION_WITHOUT_EFFECTS;
  }

  /**
   * Reads the output of {@link #write}, and no bytes beyond it. The caller has already consumed the
   * magic number in the first eight bytes.
   */
  static ProtocolState read(InputStream from) throws IOException {
    DataInputStream in = new DataInputStream(from);
    int version = in.readInt();
    if (version < VERSION_WITHOUT_TIMERS || version > VERSION) {
      throw new IOException(
          "this snapshot holds sessions in format version %d, this library reads up to %d; upgrade it"
              .formatted(version, VERSION));
    }
    boolean hasEpoch = version >= VERSION_WITHOUT_KEY_LIMIT;
    ProtocolState state =
        new ProtocolState(
            in.readLong(),
            SessionTable.read(in),
            version >= VERSION_WITHOUT_EFFECTS ? TimerTable.read(in) : new TimerTable(),
            version >= VERSION_WITHOUT_MACHINE ? EffectTable.read(in, hasEpoch) : new EffectTable(),
            version >= VERSION_WITHOUT_EPOCH ? in.readInt() : INITIAL_MACHINE_VERSION,
            hasEpoch ? NamedEpoch.read(in) : NamedEpoch.NONE);
    long keyLimitBytes = version >= VERSION_WITHOUT_STOP ? in.readLong() : 0;
    if (keyLimitBytes != 0) {
      state.sessions.limitKeys(keyLimitBytes);
    }
    if (version >= VERSION_WITHOUT_AGENDA ? in.readBoolean() : version == VERSION_WITHOUT_LIFTING) {
      state.unreadable = UnreadableCommands.STOP;
    }
    if (version >= VERSION ? in.readBoolean() : version == VERSION_WITHOUT_AGENDA) {
      state.limits.lift();
    }
    if (version >= VERSION) {
      state.agenda = Agenda.read(in);
    }
    return state;
  }
}
