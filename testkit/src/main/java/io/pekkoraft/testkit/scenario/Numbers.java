package io.pekkoraft.testkit.scenario;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.testkit.Counters;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongBiFunction;

/**
 * Parses the numeric expressions of a scenario file, such as {@code term(L) + 1} or {@code
 * sent(VoteReply from F)}.
 */
final class Numbers {

  /** An expression that is evaluated against the current state of a run. */
  @FunctionalInterface
  interface Expression {
    long in(Run run);
  }

  /** The functions that take one member. */
  private static final Map<String, ToLongBiFunction<Stage, String>> OF_MEMBERS =
      new TreeMap<>(
          Map.ofEntries(
              entry("term", (stage, member) -> stage.cluster().term(member)),
              entry("commit", Stage::commitIndex),
              entry("applied", (stage, member) -> stage.cluster().appliedIndex(member)),
              entry("snapshot", Stage::snapshotIndex),
              entry("last", (stage, member) -> stage.log(member).lastIndex()),
              entry("first", (stage, member) -> stage.log(member).firstIndex()),
              entry("last-on-disk", Stage::lastIndexOnDisk),
              entry("term-on-disk", Stage::termOnDisk),
              entry("version", (stage, member) -> stage.cluster().status(member).version()),
              entry("stopped", (stage, member) -> stage.stoppedAt(member)),
              entry("alarms", (stage, member) -> stage.cluster().alarms(member).size())));

  private static Map.Entry<String, ToLongBiFunction<Stage, String>> entry(
      String name, ToLongBiFunction<Stage, String> number) {
    return Map.entry(name, number);
  }

  private static final List<String> OTHERS =
      List.of(
          "entry",
          "entry-term",
          "sent",
          "held",
          "count",
          "counted",
          "shown",
          "leaders",
          "highest-term",
          "time");

  private final ScenarioNames names;
  private final MemberArguments members;
  private final MessagePattern messages;

  Numbers(ScenarioNames names, MemberArguments members, MessagePattern messages) {
    this.names = names;
    this.members = members;
    this.messages = messages;
  }

  boolean isNext(Words words) {
    return words.nextIsNumber()
        || names.is(words.peek(), ScenarioNames.Kind.NUMBER)
        || (words.peekSecond().equals("(") && !words.nextIs("others"));
  }

  Expression read(Words words) {
    Expression sum = readTerm(words);
    while (words.nextIs("+") || words.nextIs("-")) {
      long sign = words.skip("+") ? 1 : -1;
      if (sign < 0) {
        words.expect("-");
      }
      Expression left = sum;
      Expression right = readTerm(words);
      sum = run -> left.in(run) + sign * right.in(run);
    }
    return sum;
  }

  private Expression readTerm(Words words) {
    if (words.nextIsNumber()) {
      long number = words.number("a number");
      return run -> number;
    }
    if (names.is(words.peek(), ScenarioNames.Kind.NUMBER)) {
      String name = names.use(words, ScenarioNames.Kind.NUMBER);
      return run -> run.number(name);
    }
    if (!words.peekSecond().equals("(")) {
      throw expected(words);
    }
    ToLongBiFunction<Stage, String> ofMember = OF_MEMBERS.get(words.peek());
    if (ofMember == null && !OTHERS.contains(words.peek())) {
      throw expected(words);
    }
    String function = words.word("a function");
    words.expect("(");
    Expression call = ofMember == null ? readOther(function, words) : readOf(ofMember, words);
    words.expect(")");
    return call;
  }

  private static ScenarioSyntaxException expected(Words words) {
    return words.error(
        "a number, the name of one, or one of the functions " + OF_MEMBERS.keySet() + OTHERS);
  }

  private Expression readOf(ToLongBiFunction<Stage, String> function, Words words) {
    Function<Run, String> member = members.one(words);
    return run -> function.applyAsLong(run.stage, member.apply(run));
  }

  private Expression readOther(String function, Words words) {
    return switch (function) {
      case "entry", "entry-term" -> readEntry(function.equals("entry"), words);
      case "sent" -> {
        Function<Run, Predicate<Envelope>> pattern = messages.read(words);
        yield run -> run.stage.messages().sent(pattern.apply(run)).size();
      }
      case "held" -> {
        Function<Run, Predicate<Envelope>> pattern = messages.read(words);
        yield run -> run.stage.messages().held(pattern.apply(run)).size();
      }
      case "count" -> readCount(words);
      case "counted" -> readCounted(words);
      case "shown" -> {
        String name = names.use(words, ScenarioNames.Kind.REQUEST);
        yield run -> shown(run, name);
      }
      case "leaders" ->
          run ->
              run.stage.cluster().members().stream()
                  .filter(name -> run.stage.node(name).isLeader())
                  .count();
      case "highest-term" ->
          run ->
              run.stage.cluster().members().stream()
                  .filter(run.stage.cluster()::isRunning)
                  .mapToLong(run.stage.cluster()::term)
                  .max()
                  .orElse(0);
      default -> run -> run.stage.nowMillis();
    };
  }

  /**
   * Parses the arguments of {@code entry} or {@code entry-term}. The first function returns a hash
   * of the log up to an entry, and the second returns the entry's term.
   */
  private Expression readEntry(boolean hash, Words words) {
    Function<Run, String> member = members.one(words);
    words.expect(",");
    Expression index = read(words);
    return run -> {
      String name = member.apply(run);
      long at = index.in(run);
      if (!run.stage.log(name).reaches(at)) {
        return 0;
      }
      return hash ? run.stage.log(name).hashAt(at) : run.stage.log(name).termAt(at);
    };
  }

  private Expression readCount(Words words) {
    String request = names.use(words, ScenarioNames.Kind.REQUEST);
    String how = Conditions.outcome(words, Outcomes.OF_REQUESTS);
    return run -> run.requests(request).stream().filter(o -> Outcomes.is(o.get(), how)).count();
  }

  /**
   * Returns the log index of the state that answered the latest read with this name, or 0 if that
   * read has no result.
   */
  private static long shown(Run run, String name) {
    Object outcome = run.latest(name);
    if (outcome instanceof Literal) {
      throw new IllegalArgumentException(
          "shown() works only with the built-in state; check the reply with 'replied'");
    }
    return outcome instanceof Outcome.Committed answer ? answer.index() : 0;
  }

  private static Expression readCounted(Words words) {
    String word = words.peek().toUpperCase(Locale.ROOT).replace('-', '_');
    for (Counters.Kind kind : Counters.Kind.values()) {
      if (kind.name().equals(word)) {
        words.word("a counter");
        return run -> run.stage.counted(kind);
      }
    }
    throw words.error("a counter, one of " + Arrays.toString(Counters.Kind.values()));
  }
}
