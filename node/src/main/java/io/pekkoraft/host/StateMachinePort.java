package io.pekkoraft.host;

import io.pekkoraft.api.StateMachine;
import io.pekkoraft.callback.UserCode;
import io.pekkoraft.machine.Applier;
import io.pekkoraft.machine.CheckedState;
import io.pekkoraft.machine.SlowQueries;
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
 * A member's way to its state machine. That belongs to an actor of its own while this has anything
 * to do, and all that comes meanwhile follows it there. After that a quick one is asked at once, on
 * the member's thread, if it is asked for little. So everything is done in order, and by one thread
 * at a time.
 */
final class StateMachinePort {
  private static final Logger LOG = LoggerFactory.getLogger(StateMachinePort.class);

  /** What is above this adds up, and what is below makes up for it: a pause may happen once. */
  private static final long USUAL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final String member;
  private final Applier applier;
  private final ActorRef<StateMachineActor.Command> actor;

  /** How much the actor was told that it has not done; counted down by it. */
  private final AtomicInteger unfinished;

  private final ActorRef<NodeCommand> node;
  private final LongSupplier monotonicNanos;
  private final Queue<StateMachineActor.Command> asked = new ArrayDeque<>();
  private @Nullable CheckSchedule checks;
  private boolean quick;
  private long lateNanos;

  /**
   * @param member for the log
   * @param quick whether the state machine says so
   */
  StateMachinePort(
      String member,
      Applier applier,
      ActorRef<StateMachineActor.Command> actor,
      AtomicInteger unfinished,
      ActorRef<NodeCommand> node,
      LongSupplier monotonicNanos,
      boolean quick) {
    this.member = member;
    this.applier = applier;
    this.actor = actor;
    this.unfinished = unfinished;
    this.node = node;
    this.monotonicNanos = monotonicNanos;
    this.quick = quick;
  }

  /** From now on its state is checked after it has changed, if the state machine can do that. */
  StateMachinePort checking(StateMachine stateMachine) {
    if (stateMachine instanceof CheckedState state) {
      checks = new CheckSchedule(state, monotonicNanos);
    }
    return this;
  }

  boolean awaitsCheck() {
    return checks != null && checks.isAwaited();
  }

  String finding() {
    return checks == null ? "" : checks.finding();
  }

  /** What the state machine says; false if it throws, which is always safe. */
  static boolean appliesQuickly(StateMachine stateMachine) {
    if (stateMachine instanceof SlowQueries) {
      return false; // its actor captures views whenever a read has ended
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

  KeyRoom keyRoom() {
    return applier.keyRoom();
  }

  long storedBytes() {
    return applier.storedBytes();
  }

  /** Has it done after what it was asked before, when the present handler has returned. */
  void ask(StateMachineActor.Command command) {
    asked.add(command);
  }

  /** To be called when there is nothing else to do: it may take a while. */
  void proceed() {
    for (var command = asked.poll(); command != null; command = asked.poll()) {
      if (isDoneHere(command)) {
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

  /** Not before the first entry: with that, the state before it is written. */
  private boolean isDoneHere(StateMachineActor.Command command) {
    return quick && command.isLittle() && unfinished.get() == 0 && applier.appliedIndex() > 0;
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
    if (lateNanos > PATIENCE_NANOS) {
      quick = false;
      LOG.info(
          "{}: applying has taken {} ms, too long for the node's thread (appliesQuickly): the state"
              + " machine goes on in a thread of its own",
          member,
          TimeUnit.NANOSECONDS.toMillis(nanos));
    }
  }
}
