package io.pekkoraft.host;

import io.pekkoraft.host.Pacer.Turn;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.time.TimeAndChance;
import java.time.Duration;
import java.util.function.LongUnaryOperator;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;

/**
 * The timers of one member, which are scheduled messages to its actor.
 *
 * @param alignHeartbeat maps the requested delay of a heartbeat to the actual delay, which may be
 *     shorter so that the heartbeats of many groups coincide
 * @param election the member's place in the queue that staggers the elections of this process's
 *     groups, or null if this group starts elections without waiting
 */
record MemberTimers(
    TimerScheduler<NodeCommand> timers, LongUnaryOperator alignHeartbeat, @Nullable Turn election) {

  static MemberTimers create(
      ActorContext<NodeCommand> context,
      TimerScheduler<NodeCommand> timers,
      RaftNodeSettings settings) {
    if (!settings.policy().takesTurns()) {
      return new MemberTimers(timers, LongUnaryOperator.identity(), null);
    }
    Host host = Host.of(context.getSystem());
    TimeAndChance time = TimeAndChance.of(context.getSystem());
    WakeSlots slots = new WakeSlots(settings.protocol().electionTimeoutNanos(), host::memberCount);
    ActorRef<NodeCommand> self = context.getSelf();
    return new MemberTimers(
        timers,
        afterNanos -> slots.align(time.monotonicNanos(), afterNanos),
        host.pacers().elections().newTurn(() -> self.tell(Timeout.ELECTION)));
  }

  void arm(Timeout timer, long afterNanos) {
    cancelTurn(timer);
    long nanos = timer == Timeout.HEARTBEAT ? alignHeartbeat.applyAsLong(afterNanos) : afterNanos;
    timers.startSingleTimer(timer, timer, Duration.ofNanos(nanos));
  }

  void cancel(Timeout timer) {
    cancelTurn(timer);
    timers.cancel(timer);
  }

  boolean takeElectionTurn() {
    return election == null || election.take();
  }

  boolean hasManyElections() {
    return election != null && election.isOneOfMany();
  }

  private void cancelTurn(Timeout timer) {
    if (timer == Timeout.ELECTION && election != null) {
      election.cancel();
    }
  }
}
