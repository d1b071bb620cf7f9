package io.pekkoraft.host;

import io.pekkoraft.api.StateMachine;
import io.pekkoraft.callback.UserCode;
import io.pekkoraft.machine.Applier;
import io.pekkoraft.machine.CheckedState;
import io.pekkoraft.machine.ResultHistory;
import io.pekkoraft.machine.SlowQueries;
import io.pekkoraft.machine.UnreadableCommands;
import io.pekkoraft.message.KeyRoom;
import io.pekkoraft.message.NodeCommand;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Dispatches a member's tasks to its state machine. Small tasks for a fast state machine run
 * directly on the member's thread, provided that the {@link StateMachineActor} is idle. All other
 * tasks go to that actor. Tasks therefore run in order, and on one thread at a time.
 */
final class StateMachinePort {
  private static final Logger LOG = LoggerFactory.getLogger(StateMachinePort.class);

  /**
   * The expected duration of a task on the member's thread. A slower task adds its excess time to
   * {@code lateNanos}, and a faster task reduces that sum, so an occasional pause is tolerated.
   */
  private static final long USUAL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private static final long MAX_LATE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final String member;
  private final Applier applier;
  private final WriteGate gate;
  private final ActorRef<StateMachineActor.Command> actor;

  /** The number of tasks that the actor has not finished yet. The actor decrements this counter. */
  private final AtomicInteger unfinished;

  private final ActorRef<NodeCommand> node;
  private final LongSupplier monotonicNanos;
  private final Queue<StateMachineActor.Command> asked = new ArrayDeque<>();
  private @Nullable CheckSchedule checks;
  private boolean quick;
  private long lateNanos;

  /**
   * @param member the member's name for log messages
   * @param quick whether the state machine declares that it applies commands quickly
   */
  StateMachinePort(
      String member,
      Applier applier,
      WriteGate gate,
      ActorRef<StateMachineActor.Command> actor,
      AtomicInteger unfinished,
      ActorRef<NodeCommand> node,
      LongSupplier monotonicNanos,
      boolean quick) {
    this.member = member;
    this.applier = applier;
    this.gate = gate;
    this.actor = actor;
    this.unfinished = unfinished;
    this.node = node;
    this.monotonicNanos = monotonicNanos;
    this.quick = quick;
  }

  /**
   * Enables the check that a changed state survives a snapshot round trip, if the state machine is
   * a {@link CheckedState}.
   */
  StateMachinePort checking(StateMachine stateMachine) {
    if (stateMachine instanceof CheckedState state) {
      checks = new CheckSchedule(state, monotonicNanos);
    }
    return this;
  }

  boolean awaitsCheck() {
    return checks != null && checks.isAwaited();
  }

  CheckedState.Finding finding() {
    return checks == null ? CheckedState.Finding.NONE : checks.finding();
  }

  /** Asks the state machine whether it is fast. If it throws, returns the safe default of false. */
  static boolean appliesQuickly(StateMachine stateMachine) {
    if (stateMachine instanceof SlowQueries) {
      return false; // a direct task could race with the actor's handling of background reads
    }
    return UserCode.call(
        stateMachine::appliesQuickly,
        thrown -> {
          LOG.warn("appliesQuickly threw, so the state machine gets a thread of its own", thrown);
          return false;
        });
  }

  /** The newest version that the state machine knows. */
  int version() {
    return applier.version();
  }

  long storedIndex() {
    return applier.storedIndex();
  }

  UnreadableCommands unreadableCommands() {
    return applier.unreadableCommands();
  }

  int agendaVersion() {
    return applier.agendaVersion();
  }

  KeyRoom keyRoom() {
    return applier.keyRoom();
  }

  boolean hasWaiters() {
    return applier.hasWaiters();
  }

  String effectTrouble() {
    return applier.effects().trouble();
  }

  ResultHistory results() {
    return applier.results();
  }

  long storedBytes() {
    return applier.storedBytes();
  }

  /** Queues a task, to be dispatched after the current message handler has returned. */
  void ask(StateMachineActor.Command command) {
    asked.add(command);
  }

  /**
   * Dispatches the queued tasks. Call this after the member's other work on a message, because
   * tasks that run directly take time.
   */
  void proceed() {
    for (var command = asked.poll(); command != null; command = asked.poll()) {
      if (runsDirectly(command)) {
        perform(command);
      } else {
        tell(command);
      }
    }
    if (checks != null && checks.begins()) {
      tell(new StateMachineActor.Check(checks));
    }
  }

  private void tell(StateMachineActor.Command command) {
    unfinished.incrementAndGet();
    actor.tell(command);
  }

  /**
   * Returns whether the task may run on the member's thread. The log's first entry always goes to
   * the actor, because applying it also serializes the initial state, which may be slow. A {@link
   * WriteGate} may block too.
   */
  private boolean runsDirectly(StateMachineActor.Command command) {
    return quick
        && gate.isOpen()
        && command.isSmall()
        && unfinished.get() == 0
        && applier.appliedIndex() > 0;
  }

  private void perform(StateMachineActor.Command command) {
    long began = monotonicNanos.getAsLong();
    NodeCommand report = command.perform(applier);
    took(monotonicNanos.getAsLong() - began);
    if (report != null) {
      node.tell(report);
    }
    if (report instanceof NodeCommand.StateMachineFailed failed
        && UserCode.isFatal(failed.cause())) {
      tell(new StateMachineActor.Die((Error) failed.cause()));
    }
  }

  private void took(long nanos) {
    lateNanos = Math.max(0, lateNanos + nanos - USUAL_NANOS);
    if (lateNanos > MAX_LATE_NANOS) {
      quick = false;
      LOG.info(
          "{}: the state machine took {} ms, which is too slow for appliesQuickly. From now on,"
              + " it runs on its own thread",
          member,
          TimeUnit.NANOSECONDS.toMillis(nanos));
    }
  }
}
