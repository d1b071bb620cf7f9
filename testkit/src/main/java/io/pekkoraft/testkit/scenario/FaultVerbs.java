package io.pekkoraft.testkit.scenario;

import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedInternals;
import io.pekkoraft.testkit.Cluster;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Parses the steps of a scenario file that inject faults into links, processes, disks and clocks.
 */
final class FaultVerbs {

  /** An action on one direction of a link. */
  private interface OnLink {
    void apply(Stage stage, String from, String to);
  }

  private final MemberArguments members;

  /** The application's replicated state, or null for the built-in state machine. */
  private final @Nullable Replicated<?> definition;

  FaultVerbs(MemberArguments members, @Nullable Replicated<?> definition) {
    this.definition = definition;
    this.members = members;
  }

  @Nullable Step read(Words words) {
    return switch (words.peek()) {
      case "cut" -> {
        words.skip("cut");
        yield links(words, Stage::cut);
      }
      case "heal" -> heal(words);
      case "isolate" -> isolate(words);
      case "latency" -> latency(words);
      case "chance" -> chance(words);
      case "crash" -> crash(words);
      case "start" -> each(words, "start", Cluster::start);
      case "upgrade" -> upgrade(words);
      case "pause" -> each(words, "pause", Cluster::pause);
      case "resume" -> each(words, "resume", Cluster::resume);
      case "wipe" -> each(words, "wipe", Cluster::wipe);
      case "clock" -> clock(words);
      case "slow" -> slow(words);
      case "fail" -> fail(words);
      case "apply" -> apply(words);
      default -> null;
    };
  }

  private Step each(Words words, String verb, BiConsumer<Cluster, String> action) {
    words.expect(verb);
    Function<Run, List<String>> some = members.some(words);
    return run -> some.apply(run).forEach(name -> action.accept(run.stage.cluster(), name));
  }

  // --- links

  /**
   * Parses the links that an action affects. {@code a | b c} means both directions between the two
   * sides, and {@code a -> b} means one direction.
   */
  private Step links(Words words, OnLink action) {
    Function<Run, List<String>> left = members.some(words);
    boolean oneWay = words.skip("->");
    if (!oneWay) {
      if (!words.nextIs("|")) {
        throw words.error("'|' or '->' and the members of the other side");
      }
      words.skip("|");
    }
    Function<Run, List<String>> right = members.some(words);
    return run -> {
      for (String from : left.apply(run)) {
        for (String to : right.apply(run)) {
          action.apply(run.stage, from, to);
          if (!oneWay) {
            action.apply(run.stage, to, from);
          }
        }
      }
    };
  }

  private Step heal(Words words) {
    words.expect("heal");
    return words.isAtEnd() ? run -> run.stage.heal() : links(words, Stage::heal);
  }

  private Step isolate(Words words) {
    words.expect("isolate");
    Function<Run, List<String>> some = members.some(words);
    return run -> {
      for (String name : some.apply(run)) {
        for (String other : run.stage.cluster().members()) {
          run.stage.cut(name, other);
          run.stage.cut(other, name);
        }
      }
    };
  }

  private Step latency(Words words) {
    words.expect("latency");
    Duration time = words.duration();
    words.expect("between");
    return links(words, (stage, from, to) -> stage.latency(from, to, time));
  }

  private Step chance(Words words) {
    words.expect("chance", "of", "loss");
    long lost = percent(words);
    words.expect("doubling");
    long doubled = percent(words);
    words.expect("between");
    return links(words, (stage, from, to) -> stage.rates(from, to, lost / 100.0, doubled / 100.0));
  }

  private static long percent(Words words) {
    long percent = words.number("a percentage such as 30%");
    words.expect("%");
    return percent;
  }

  // --- processes

  private Step crash(Words words) {
    words.expect("crash");
    Function<Run, List<String>> some = members.some(words);
    Boolean said = null;
    if (words.skip("keeping") || words.nextIs("losing")) {
      said = !words.skip("losing");
      words.expect("its", "write");
    }
    Boolean kept = said;
    return run -> {
      for (String name : some.apply(run)) {
        if (!run.stage.cluster().isRunning(name)) {
          throw new IllegalStateException(name + " does not run");
        }
        if (kept == null && !run.isScripted()) {
          run.stage.cluster().crash(name);
        } else {
          run.stage.cluster().crash(name, Boolean.TRUE.equals(kept));
        }
      }
    };
  }

  private Step upgrade(Words words) {
    words.expect("upgrade");
    Function<Run, List<String>> some = members.some(words);
    words.expect("to");
    int version = (int) words.numberUpTo(Integer.MAX_VALUE, "a version");
    if (definition == null) {
      return run -> some.apply(run).forEach(name -> run.stage.upgrade(name, version));
    }
    Replicated<?> release = ReplicatedInternals.declared(definition).upToVersion(version);
    return run -> some.apply(run).forEach(name -> run.stage.cluster().restartWith(name, release));
  }

  private Step clock(Words words) {
    words.expect("clock", "of");
    Function<Run, List<String>> some = members.some(words);
    double rate = percent(words) / 100.0;
    if (!words.nextIs("fast") && !words.nextIs("slow")) {
      throw words.error("'fast' or 'slow'");
    }
    double faster = words.skip("fast") ? rate : -rate;
    words.skip("slow");
    return run -> some.apply(run).forEach(name -> run.stage.clock(name, faster));
  }

  // --- disks and state machines

  private Step slow(Words words) {
    words.expect("slow", "disk", "of");
    Function<Run, List<String>> some = members.some(words);
    Duration time = words.duration();
    return run -> some.apply(run).forEach(name -> run.stage.slowDisk(name, time));
  }

  private Step fail(Words words) {
    words.expect("fail", "next", "write", "of");
    Function<Run, String> member = members.one(words);
    if (!words.nextIs("stored") && !words.nextIs("lost")) {
      throw words.error("'stored' or 'lost', to say whether the write reaches the disk");
    }
    boolean stored = words.skip("stored");
    words.skip("lost");
    return run -> run.stage.cluster().failNextWrite(member.apply(run), stored);
  }

  private static Step apply(Words words) {
    words.expect("apply", "takes");
    Duration time = words.duration();
    return run -> run.stage.applyTakes(time);
  }
}
