package io.pekkoraft.testkit.scenario;

import io.pekkoraft.message.NodeCommand.Envelope;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Parses the scenario steps that hold back, delay, drop, repeat, reorder or inject messages, and
 * the steps that hold back disk writes.
 */
final class MessageVerbs {
  private final MemberArguments members;
  private final MessagePattern pattern;
  private final InjectVerb inject;

  MessageVerbs(MemberArguments members, Numbers numbers, MessagePattern pattern) {
    this.members = members;
    this.pattern = pattern;
    this.inject = new InjectVerb(members, numbers);
  }

  @Nullable Step read(Words words) {
    return switch (words.peek()) {
      case "hold" -> hold(words);
      case "release" -> release(words);
      case "drop" -> drop(words);
      case "delay" -> delay(words);
      case "lose" -> lose(words);
      case "duplicate" -> duplicate(words);
      case "reorder" -> reorder(words);
      case "again" -> again(words);
      case "inject" -> inject.read(words);
      default -> null;
    };
  }

  private static Step on(Function<Run, Predicate<Envelope>> messages, Action action) {
    return run -> action.apply(run.stage.messages(), messages.apply(run));
  }

  private interface Action {
    void apply(StageMessages messages, Predicate<Envelope> which);
  }

  private Step hold(Words words) {
    words.expect("hold");
    if (words.skipAll("nothing", "more")) {
      return run -> run.stage.messages().holdNoMore();
    }
    if (words.skipAll("writes", "of")) {
      Function<Run, List<String>> some = members.some(words);
      return run -> some.apply(run).forEach(run.stage.cluster()::holdWrites);
    }
    return on(pattern.read(words), StageMessages::hold);
  }

  private Step release(Words words) {
    words.expect("release");
    if (words.skipAll("writes", "of")) {
      Function<Run, List<String>> some = members.some(words);
      return run -> some.apply(run).forEach(run.stage.cluster()::releaseWrites);
    }
    if (words.skip("everything")) {
      return run -> {
        run.stage.messages().holdNoMore();
        run.stage.messages().release(envelope -> true, false, Integer.MAX_VALUE);
      };
    }
    boolean all = words.skip("all");
    boolean newest = words.skip("newest");
    Function<Run, Predicate<Envelope>> messages = pattern.read(words);
    return run -> {
      int limit = all ? Integer.MAX_VALUE : 1;
      if (run.stage.messages().release(messages.apply(run), newest, limit) == 0) {
        throw run.unmet("such a message to be held", run.stage.messages().describeHeld());
      }
    };
  }

  private Step drop(Words words) {
    words.expect("drop", "held");
    return MessagePattern.isNext(words)
        ? on(pattern.read(words), StageMessages::dropHeld)
        : run -> run.stage.messages().dropHeld(envelope -> true);
  }

  private Step delay(Words words) {
    words.expect("delay");
    if (words.skipAll("nothing", "more")) {
      return run -> run.stage.messages().clearRules();
    }
    Function<Run, Predicate<Envelope>> messages = pattern.read(words);
    words.expect("by");
    Duration by = words.duration();
    return on(messages, (all, which) -> all.delay(which, by));
  }

  private Step lose(Words words) {
    words.expect("lose");
    if (words.skipAll("nothing", "more")) {
      return run -> run.stage.messages().clearRules();
    }
    return on(pattern.read(words), StageMessages::lose);
  }

  private Step duplicate(Words words) {
    words.expect("duplicate");
    if (words.skipAll("nothing", "more")) {
      return run -> run.stage.messages().duplicateNoMore();
    }
    return on(pattern.read(words), StageMessages::duplicate);
  }

  private Step reorder(Words words) {
    words.expect("reorder");
    if (words.skipAll("nothing", "more")) {
      return run -> run.stage.messages().reorderNoMore();
    }
    Function<Run, Predicate<Envelope>> messages = pattern.read(words);
    words.expect("within");
    Duration longest = words.duration();
    return on(messages, (all, which) -> all.reorder(which, longest));
  }

  /**
   * Parses a step that delivers an earlier message again, even if it was lost. The step takes the
   * newest matching message, or the oldest one if it says {@code first}.
   */
  private Step again(Words words) {
    words.expect("again");
    boolean first = words.skip("first");
    Function<Run, Predicate<Envelope>> messages = pattern.read(words);
    long times = 1;
    if (words.nextIsNumber()) {
      times = words.number("how many times");
      words.expect("times");
    }
    long howOften = times;
    return run -> {
      List<Envelope> sent = run.stage.messages().sent(messages.apply(run));
      if (sent.isEmpty()) {
        throw run.unmet("such a message to repeat", "none has been sent");
      }
      for (long i = 0; i < howOften; i++) {
        run.stage.cluster().deliver(sent.get(first ? 0 : sent.size() - 1));
      }
    };
  }
}
