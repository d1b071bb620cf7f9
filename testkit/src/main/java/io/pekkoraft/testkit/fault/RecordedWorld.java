package io.pekkoraft.testkit.fault;

import io.pekkoraft.testkit.engine.LinkConditions;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.search.FaultPeriod;
import io.pekkoraft.testkit.search.ScriptStep;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The {@link World} that {@code Cluster.faults} uses. It passes each fault through a {@link
 * FaultPeriod}, which records the fault so that a test can replay it.
 */
public final class RecordedWorld extends SwarmWorld {
  private final FaultPeriod period;
  private final boolean hasCommands;

  public RecordedWorld(Simulator simulation, FaultPeriod period) {
    super(simulation);
    this.period = period;
    this.hasCommands = simulation.workload().hasCommands();
    period.define(
        FaultPeriod.CUT,
        2,
        (on, step) -> super.cut(first(on), second(on)),
        (on, step) -> super.heal(first(on), second(on)));
    period.define(
        "network",
        2,
        (on, step) -> super.setLinkConditions(first(on), second(on), conditions(step)),
        (on, step) -> super.setLinkConditions(first(on), second(on), LinkConditions.CALM));
    period.define(
        "crash", 1, (on, step) -> super.crash(first(on)), (on, step) -> super.start(first(on)));
    period.define(
        FaultPeriod.PAUSE,
        1,
        (on, step) -> super.pause(first(on)),
        (on, step) -> super.resume(first(on)));
    period.define(
        "fail-write", 1, (on, step) -> super.failNextWrite(first(on)), FaultPeriod.Effect.NONE);
    period.define(
        "propose",
        1,
        (on, step) ->
            super.propose(first(on), (int) step.whole("bytes"), step.whole("timeout-nanos")),
        FaultPeriod.Effect.NONE);
    period.define(
        "forge",
        0,
        (on, step) -> super.strike(StepKind.valueOf(step.value("kind")), step.whole("variant")),
        FaultPeriod.Effect.NONE);
    defineSwitch("hold-writes", super::holdWrites);
    defineSwitch("fill-disk", super::fillDisk);
    defineSwitch("refuse-snapshots", super::refuseSnapshots);
    defineSwitch("hide-snapshots", super::hideSnapshotParts);
    defineSwitch("corrupt-snapshots", super::flipSnapshotParts);
    defineSwitch("hold-state-machine", super::hangStateMachine);
    defineLevel("throttle", "bytes-per-second", 0, super::throttle);
    defineLevel("slow-disk", "factor", 1, super::slowDisk);
    defineLevel("slow-state-machine", "factor", 1, super::slowApply);
    defineLevel("delay-timers", "nanos", 0, super::delayTimers);
  }

  private void defineSwitch(String verb, BiConsumer<Integer, Boolean> set) {
    period.define(
        verb,
        1,
        (on, step) -> set.accept(first(on), true),
        (on, step) -> set.accept(first(on), false));
  }

  private void defineLevel(String verb, String value, long healthy, BiConsumer<Integer, Long> set) {
    period.define(
        verb,
        1,
        (on, step) -> set.accept(first(on), step.whole(value)),
        (on, step) -> set.accept(first(on), healthy));
  }

  private static int first(List<String> members) {
    return members.get(0).charAt(0) - 'a';
  }

  private static int second(List<String> members) {
    return members.get(1).charAt(0) - 'a';
  }

  private static LinkConditions conditions(ScriptStep step) {
    return new LinkConditions(
        step.fraction("lost"),
        step.fraction("doubled"),
        Boolean.parseBoolean(step.value("reordered")),
        step.whole("min-nanos"),
        step.whole("max-nanos"),
        step.fraction("late"),
        step.whole("late-nanos"));
  }

  private void set(String verb, int member, boolean faulty, String... values) {
    if (faulty) {
      period.begin(
          verb, Stream.concat(Stream.of(name(member)), Stream.of(values)).toArray(String[]::new));
    } else {
      period.end(verb, name(member));
    }
  }

  @Override
  @Nullable String strike(StepKind kind, long seed) {
    if (!RandomFaults.FORGERIES.contains(kind)) {
      return super.strike(kind, seed);
    }
    period.begin("forge", "kind=" + kind, "variant=" + seed);
    return "variant " + seed;
  }

  @Override
  public void calm() {
    period.finish();
    super.calm();
  }

  @Override
  public void cut(int from, int to) {
    if (from != to) {
      period.begin(FaultPeriod.CUT, FaultPeriod.link(name(from), name(to)));
    }
  }

  @Override
  public void heal() {
    period.healed();
    super.heal();
  }

  @Override
  public void heal(int from, int to) {
    period.end(FaultPeriod.CUT, FaultPeriod.link(name(from), name(to)));
  }

  @Override
  public void setLinkConditions(int from, int to, LinkConditions link) {
    if (from != to) {
      period.begin(
          "network",
          FaultPeriod.link(name(from), name(to)),
          "lost=" + link.drop(),
          "doubled=" + link.duplicate(),
          "reordered=" + link.reorder(),
          "min-nanos=" + link.minDelayNanos(),
          "max-nanos=" + link.maxDelayNanos(),
          "late=" + link.tail(),
          "late-nanos=" + link.tailNanos());
    }
  }

  @Override
  public void crash(int member) {
    set("crash", member, true);
  }

  @Override
  public void start(int member) {
    set("crash", member, false);
  }

  @Override
  public void pause(int member) {
    set(FaultPeriod.PAUSE, member, true);
  }

  @Override
  public void resume(int member) {
    set(FaultPeriod.PAUSE, member, false);
  }

  @Override
  public void failNextWrite(int member) {
    set("fail-write", member, true);
  }

  @Override
  public void propose(int member, int bytes, long timeoutNanos) {
    if (hasCommands) {
      set("propose", member, true, "bytes=" + bytes, "timeout-nanos=" + timeoutNanos);
    }
  }

  @Override
  public void holdWrites(int member, boolean faulty) {
    set("hold-writes", member, faulty);
  }

  @Override
  public void fillDisk(int member, boolean faulty) {
    set("fill-disk", member, faulty);
  }

  @Override
  public void refuseSnapshots(int member, boolean faulty) {
    set("refuse-snapshots", member, faulty);
  }

  @Override
  public void hideSnapshotParts(int member, boolean faulty) {
    set("hide-snapshots", member, faulty);
  }

  @Override
  public void flipSnapshotParts(int member, boolean faulty) {
    set("corrupt-snapshots", member, faulty);
  }

  @Override
  public void hangStateMachine(int member, boolean faulty) {
    set("hold-state-machine", member, faulty);
  }

  @Override
  public void throttle(int member, long bytesPerSecond) {
    set("throttle", member, bytesPerSecond != 0, "bytes-per-second=" + bytesPerSecond);
  }

  @Override
  public void slowDisk(int member, long factor) {
    set("slow-disk", member, factor != 1, "factor=" + factor);
  }

  @Override
  public void slowApply(int member, long factor) {
    set("slow-state-machine", member, factor != 1, "factor=" + factor);
  }

  @Override
  public void delayTimers(int member, long nanos) {
    set("delay-timers", member, nanos != 0, "nanos=" + nanos);
  }
}
