package io.pekkoraft.machine;

import io.pekkoraft.machine.SoftLimit.Size;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The time of day, the tokens and the timers of a replicated state. Unlike a timer of the byte API,
 * each of these timers holds a command. This is a part of the {@link ProtocolState}.
 */
final class Agenda {
  private static final Duration POSTPONEMENT = Duration.ofSeconds(1);
  private static final long MAX_TIMER_BYTES = 64L << 20;

  /** A timer that is due. */
  @SuppressWarnings("ArrayRecordComponent") // instances are never compared
  private record Due(String name, byte[] command) {}

  private final AgreedTime time;
  private final TimerTable byLogTime;
  private final TimerTable byTimeOfDay;

  /** The command of each timer in either table. */
  private final Map<String, byte[]> commands = new LinkedHashMap<>();

  private final SoftLimit timerLimit =
      new SoftLimit(new Size(TimerTable.MAX_TIMERS, MAX_TIMER_BYTES));
  private final SoftLimit effectLimit =
      new SoftLimit(new Size(EffectTable.MAX_EFFECTS, EffectTable.MAX_BYTES));
  private final TableLimits noLimits = new TableLimits();
  private long commandBytes;
  private long lastToken;

  /** The timer whose command is being applied. It counts against the limit until then. */
  private @Nullable Due firing;

  Agenda() {
    this(new AgreedTime(), new TimerTable(), new TimerTable());
  }

  private Agenda(AgreedTime time, TimerTable byLogTime, TimerTable byTimeOfDay) {
    this.time = time;
    this.byLogTime = byLogTime;
    this.byTimeOfDay = byTimeOfDay;
    noLimits.lift();
  }

  /** Returns whether no entry has used the agenda. Each command that can use it takes a token. */
  boolean isNew() {
    return !time.isSet() && lastToken == 0;
  }

  AgreedTime time() {
    return time;
  }

  /** Returns the limits for the effects of handlers, which {@link #lackOfRoom} has admitted. */
  TableLimits noLimits() {
    return noLimits;
  }

  Instant now(long logTimeNanos) {
    return Instant.ofEpochSecond(0, time.nanosAt(logTimeNanos));
  }

  /** A token is at least the time in microseconds, so tokens outgrow those that a restore lost. */
  long nextToken(long logTimeNanos) {
    lastToken = Math.max(lastToken + 1, time.nanosAt(logTimeNanos) / 1000);
    return lastToken;
  }

  // --- timers

  /** Called at each entry with a timestamp. */
  void advance(long fromNanos, long logTimeNanos) {
    time.logTimeAdvanced(logTimeNanos - fromNanos);
    byLogTime.begin(logTimeNanos);
  }

  /** Returns the log time at which the next timer with a duration is due. */
  long durationDueNanos() {
    return byLogTime.dueNanos();
  }

  /** Returns the log time at which the next timer is due, or {@link SessionTable#NEVER}. */
  long dueNanos() {
    return byTimeOfDay.isEmpty()
        ? byLogTime.dueNanos()
        : Math.min(byLogTime.dueNanos(), time.logTimeOf(byTimeOfDay.dueNanos()));
  }

  /** Removes the timer that is due next, and passes its name to the state machine. */
  void fireFirst(Consumer<String> machine) {
    String name = (byLogTime.dueNanos() == dueNanos() ? byLogTime : byTimeOfDay).takeFirst();
    firing = new Due(name, Objects.requireNonNull(commands.get(name)));
    cancel(name);
    machine.accept(name);
    firing = null;
  }

  byte[] dueCommand() {
    return Objects.requireNonNull(firing).command();
  }

  void postpone(long logTimeNanos) {
    Due timer = Objects.requireNonNull(firing);
    put(timer.name(), timer.command());
    byLogTime.start(timer.name(), POSTPONEMENT, logTimeNanos, noLimits);
  }

  private void put(String name, byte[] command) {
    commands.put(name, command);
    commandBytes += command.length;
  }

  private void cancel(String name) {
    byte[] command = commands.remove(name);
    commandBytes -= command == null ? 0 : command.length;
    byLogTime.cancel(name);
    byTimeOfDay.cancel(name);
  }

  // --- what handlers ask for

  private Size timersBefore() {
    return firing == null
        ? new Size(commands.size(), commandBytes)
        : new Size(commands.size() + 1, commandBytes + firing.command().length);
  }

  /** A command that adds a timer when a client sends it may only restart one when it fires. */
  private String kindOf(String commandClass) {
    return firing == null ? commandClass : "timer " + commandClass;
  }

  String lackOfRoom(String commandClass, EffectTable effects) {
    // Timers that fire are what makes room, so they go on until they have doubled the table.
    Size timers = timersBefore();
    boolean lacksTimers =
        timerLimit.refuses(kindOf(commandClass), timers)
            && (firing == null || timerLimit.isDoubled(timers));
    boolean lacksEffects = effectLimit.refuses(kindOf(commandClass), effects.size());
    if (lacksTimers) {
      return "the timers have reached their limit of %d, or of %d MiB: try again when some have fired or been cancelled"
          .formatted(TimerTable.MAX_TIMERS, MAX_TIMER_BYTES >> 20);
    }
    return lacksEffects
        ? "the waiting effects have reached their limit of %d, or of %d MiB: try again when some are done, and see raft health for those that fail"
            .formatted(EffectTable.MAX_EFFECTS, EffectTable.MAX_BYTES >> 20)
        : "";
  }

  /**
   * @param hasTimestamp whether the log time is that of the present entry
   * @param request adds an effect to the given table
   */
  void change(
      String commandClass,
      List<AgendaChange> changes,
      long logTimeNanos,
      boolean hasTimestamp,
      EffectTable effects,
      Consumer<byte[]> request) {
    Size timersBefore = timersBefore();
    Size effectsBefore = effects.size();
    for (AgendaChange change : changes) {
      switch (change) {
        case AgendaChange.StartTimer(String name, Duration after, byte[] command) -> {
          cancel(name);
          put(name, command);
          byLogTime.start(name, after, hasTimestamp ? logTimeNanos : TimerTable.UNKNOWN, noLimits);
        }
        case AgendaChange.StartTimerAt(String name, Instant at, byte[] command) -> {
          cancel(name);
          put(name, command);
          Duration after = now(logTimeNanos).until(at);
          byTimeOfDay.start(name, after, time.nanosAt(logTimeNanos), noLimits);
        }
        case AgendaChange.CancelTimer(String name) -> cancel(name);
        case AgendaChange.RequestEffect(byte[] effect) -> request.accept(effect);
      }
    }
    timerLimit.applied(kindOf(commandClass), timersBefore, new Size(commands.size(), commandBytes));
    effectLimit.applied(kindOf(commandClass), effectsBefore, effects.size());
  }

  // --- snapshots

  void write(DataOutputStream out) throws IOException {
    time.write(out);
    byLogTime.write(out);
    byTimeOfDay.write(out);
    out.writeInt(commands.size());
    for (Map.Entry<String, byte[]> timer : commands.entrySet()) {
      out.writeUTF(timer.getKey());
      out.writeInt(timer.getValue().length);
      out.write(timer.getValue());
    }
    timerLimit.write(out);
    effectLimit.write(out);
    out.writeLong(lastToken);
  }

  static Agenda read(DataInputStream in) throws IOException {
    Agenda agenda = new Agenda(AgreedTime.read(in), TimerTable.read(in), TimerTable.read(in));
    for (int count = in.readInt(); count > 0; count--) {
      agenda.put(in.readUTF(), in.readNBytes(in.readInt()));
    }
    agenda.timerLimit.read(in);
    agenda.effectLimit.read(in);
    agenda.lastToken = in.readLong();
    return agenda;
  }
}
