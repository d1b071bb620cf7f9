package io.pekkoraft.testkit.scenario;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftStatus;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Parses the conditions of a scenario file, such as {@code L is leader}, {@code commit(F) = 5} or
 * {@code x committed}.
 */
final class Conditions {

  /** A predicate on a run. */
  interface Condition {
    boolean holds(Run run);

    /** Describes the actual state for a failure message, in a clause such as "a is follower". */
    String found(Run run);
  }

  private static final String DOWN = "down";

  private static final Map<String, BiPredicate<Long, Long>> COMPARISONS =
      Map.of(
          "=", (a, b) -> a.equals(b),
          "!=", (a, b) -> !a.equals(b),
          "<", (a, b) -> a < b,
          "<=", (a, b) -> a <= b,
          ">", (a, b) -> a > b,
          ">=", (a, b) -> a >= b);

  private final ScenarioNames names;
  private final MemberArguments members;
  private final Numbers numbers;

  Conditions(ScenarioNames names, MemberArguments members, Numbers numbers) {
    this.names = names;
    this.members = members;
    this.numbers = numbers;
  }

  Condition read(Words words) {
    if (words.skip("not")) {
      Condition inner = read(words);
      return condition(run -> !inner.holds(run), inner::found);
    }
    if (words.skip("converged")) {
      return converged(run -> run.stage.cluster().members());
    }
    if (words.skip("leader")) {
      return leads(
          words.skip("among") ? members.some(words) : run -> run.stage.cluster().members());
    }
    if (words.skipAll("no", "leader")) {
      Condition leader = leads(run -> run.stage.cluster().members());
      return condition(run -> !leader.holds(run), leader::found);
    }
    if (words.skipAll("vote", "of")) {
      return vote(words);
    }
    if (names.is(words.peek(), ScenarioNames.Kind.REQUEST)) {
      return ofRequest(words);
    }
    if (names.is(words.peek(), ScenarioNames.Kind.TRANSFER)) {
      String transfer = names.use(words, ScenarioNames.Kind.TRANSFER);
      String how = outcome(words, Outcomes.OF_TRANSFERS);
      return condition(
          run -> Outcomes.is(run.transfer(transfer).outcome(), how),
          run -> Outcomes.clause(transfer, run.transfer(transfer).outcome()));
    }
    if (members.isNext(words)) {
      return ofMembers(words);
    }
    return comparison(words);
  }

  private Condition ofRequest(Words words) {
    String name = names.use(words, ScenarioNames.Kind.REQUEST);
    Function<Run, String> latest = run -> Outcomes.clause(name, run.latest(name));
    if (words.skip("replied")) {
      Literal wanted = Literal.read(words);
      return condition(
          run -> run.latest(name) instanceof Literal reply && wanted.matches(reply), latest);
    }
    if (words.peekSecond().startsWith("\"") && words.skip("rejected")) {
      String part = words.quoted();
      return condition(
          run ->
              run.latest(name) instanceof Outcome.Rejected rejected
                  && rejected.reason().contains(part),
          latest);
    }
    String how = outcome(words, Outcomes.OF_REQUESTS);
    return condition(
        run -> run.requests(name).stream().allMatch(o -> Outcomes.is(o.get(), how)),
        run ->
            run.requests(name).stream()
                .filter(o -> !Outcomes.is(o.get(), how))
                .findFirst()
                .map(o -> Outcomes.clause(name, o.get()))
                .orElseGet(() -> latest.apply(run)));
  }

  static String outcome(Words words, List<String> known) {
    if (!known.contains(words.peek())) {
      throw words.error("an outcome, one of " + known);
    }
    return words.word("an outcome");
  }

  private interface Holds {
    boolean test(Run run);
  }

  private static Condition condition(Holds holds, Function<Run, String> found) {
    return new Condition() {
      @Override
      public boolean holds(Run run) {
        return holds.test(run);
      }

      @Override
      public String found(Run run) {
        return found.apply(run);
      }
    };
  }

  // --- members

  private Condition ofMembers(Words words) {
    Function<Run, List<String>> some = members.some(words);
    if (words.skip("converged")) {
      return converged(some);
    }
    if (words.skip("has") || words.skip("have")) {
      boolean wanted = !words.skip("no");
      words.skip("a");
      words.expect("lease");
      return every(some, (stage, name) -> stage.hasLease(name) == wanted, Conditions::lease);
    }
    if (!words.skip("is") && !words.skip("are")) {
      throw words.error("'is', 'are', 'has a lease', 'has no lease' or 'converged'");
    }
    boolean wanted = !words.skip("not");
    String role = role(words);
    return every(
        some, (stage, name) -> roleOf(stage, name).equals(role) == wanted, Conditions::isRole);
  }

  private static String lease(Stage stage, String name) {
    return stage.hasLease(name) ? "has a lease" : "has no lease";
  }

  static String roleOf(Stage stage, String name) {
    return stage.cluster().isRunning(name) ? StageTrace.name(stage.cluster().role(name)) : DOWN;
  }

  /** Parses a role, or {@code down}. */
  static String role(Words words) {
    List<String> roles =
        Stream.concat(
                Stream.of(DOWN), Arrays.stream(RaftStatus.Role.values()).map(StageTrace::name))
            .toList();
    if (!roles.contains(words.peek())) {
      throw words.error("a role, one of " + roles);
    }
    return words.word("a role");
  }

  private static Condition every(
      Function<Run, List<String>> some,
      BiPredicate<Stage, String> holds,
      BiFunction<Stage, String, String> found) {
    return condition(
        run -> some.apply(run).stream().allMatch(name -> holds.test(run.stage, name)),
        run -> each(run, some.apply(run), found));
  }

  private static String each(Run run, List<String> some, BiFunction<Stage, String, String> found) {
    return some.isEmpty()
        ? "no member is left to choose from"
        : String.join(
            ", ",
            some.stream()
                .map(name -> run.label(name) + " " + found.apply(run.stage, name))
                .toList());
  }

  /** Describes the roles of the members for a failure message: "a is leader, b is down". */
  static String roles(Run run, List<String> some) {
    return each(run, some, Conditions::isRole);
  }

  private static String isRole(Stage stage, String name) {
    return "is " + roleOf(stage, name);
  }

  static Condition converged(Function<Run, List<String>> some) {
    return condition(
        run -> run.stage.isConverged(some.apply(run)),
        run -> each(run, some.apply(run), Conditions::progress));
  }

  private static String progress(Stage stage, String name) {
    return stage.cluster().isRunning(name)
        ? "has stored %d and applied %d of %d entries"
            .formatted(
                stage.lastIndexOnDisk(name),
                stage.cluster().appliedIndex(name),
                stage.log(name).lastIndex())
        : isRole(stage, name);
  }

  private static Condition leads(Function<Run, List<String>> some) {
    return condition(
        run -> some.apply(run).stream().anyMatch(name -> run.stage.node(name).isLeader()),
        run -> roles(run, some.apply(run)));
  }

  /** Parses a condition on a member's durable vote. */
  private Condition vote(Words words) {
    Function<Run, String> voter = members.one(words);
    words.expect("is");
    boolean nobody = words.skip("nobody");
    Function<Run, String> candidate = nobody ? run -> "nobody" : members.one(words);
    Function<Run, String> vote =
        run -> Objects.requireNonNullElse(run.stage.voteOnDisk(voter.apply(run)), "nobody");
    return condition(
        run -> vote.apply(run).equals(candidate.apply(run)),
        run -> run.label(voter.apply(run)) + " has voted for " + vote.apply(run));
  }

  // --- numbers

  private Condition comparison(Words words) {
    if (!numbers.isNext(words)) {
      throw words.error(
          "a condition: 'leader', 'no leader', 'converged', 'not', 'vote of', a member, a request,"
              + " a transfer or a number");
    }
    Words start = words.copy();
    Numbers.Expression left = numbers.read(words);
    String leftText = words.since(start);
    BiPredicate<Long, Long> compare = COMPARISONS.get(words.peek());
    if (compare == null) {
      throw words.error("one of = != < <= > >=");
    }
    words.skip(words.peek());
    Words middle = words.copy();
    Numbers.Expression right = numbers.read(words);
    String rightText = words.since(middle);
    return condition(
        run -> compare.test(left.in(run), right.in(run)),
        run ->
            leftText
                + " is "
                + left.in(run)
                + (rightText.matches("\\d+") ? "" : " and " + rightText + " is " + right.in(run)));
  }
}
