package io.pekkoraft.testkit.scenario;

import io.pekkoraft.testkit.Cluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Parses the steps of a scenario file that define names, let time pass, check conditions and
 * control the trace.
 */
final class CheckVerbs {
  private final ScenarioNames names;
  private final MemberArguments members;
  private final Numbers numbers;
  private final Conditions conditions;

  CheckVerbs(ScenarioNames names, MemberArguments members, Numbers numbers, Conditions conditions) {
    this.names = names;
    this.members = members;
    this.numbers = numbers;
    this.conditions = conditions;
  }

  @Nullable Step read(Words words) {
    return switch (words.peek()) {
      case "formed" -> formed(words);
      case "let" -> let(words);
      case "elapse" -> elapse(words);
      case "await" -> await(words);
      case "expect" -> expect(words);
      case "throughout" -> throughout(words);
      case "alarm" -> alarm(words);
      case "show" -> show(words, true);
      case "hide" -> show(words, false);
      case "status" -> status(words);
      case "print" -> print(words);
      default -> null;
    };
  }

  /**
   * Parses a step that elects a leader and waits until the members converge, without trace output.
   * If the run uses the built-in state machine, the step also commits one command.
   */
  private static Step formed(Words words) {
    words.expect("formed");
    return run -> {
      List<String> all = run.stage.cluster().members();
      String leader = withRole(run, all, "leader", Cluster.ELECTION_LIMIT).get(0);
      if (run.stage.simulation().workload().runsApplication()) {
        run.stage.cluster().awaitLeader(); // also waits for the state's newest version
      } else {
        ClientVerbs.commit(run, leader, ClientVerbs.BYTES);
      }
      waitFor(
          run, Conditions.converged(any -> all), "the members to converge", Cluster.ELECTION_LIMIT);
      run.drainTrace();
    };
  }

  // --- names

  private Step let(Words words) {
    words.expect("let");
    List<String> given = new ArrayList<>();
    ScenarioNames.Kind kind =
        isMemberAfterEquals(words) ? ScenarioNames.Kind.MEMBER : ScenarioNames.Kind.NUMBER;
    while (!words.nextIs("=")) {
      given.add(names.declare(words, kind));
    }
    words.expect("=");
    if (kind == ScenarioNames.Kind.NUMBER) {
      Numbers.Expression value = numbers.read(words);
      return run -> given.forEach(name -> run.nameNumber(name, value.in(run)));
    }
    Function<Run, List<String>> which = which(words);
    return run -> {
      List<String> found = which.apply(run);
      if (found.size() < given.size()) {
        throw run.unmet("a member for each of " + given, "it found only " + found);
      }
      for (int i = 0; i < given.size(); i++) {
        run.nameMember(given.get(i), found.get(i));
      }
    };
  }

  /** Looks past the {@code =} to see whether the names denote members or numbers. */
  private boolean isMemberAfterEquals(Words words) {
    Words ahead = words.copy();
    while (!ahead.isAtEnd() && !ahead.skip("=")) {
      ahead.skip(ahead.peek());
    }
    return ahead.nextIs("leader")
        || ahead.nextIs("first")
        || ahead.nextIs("follower")
        || members.isNext(ahead);
  }

  private Function<Run, List<String>> which(Words words) {
    if (words.skip("leader")) {
      Function<Run, List<String>> among =
          words.skip("among") ? members.some(words) : run -> run.stage.cluster().members();
      return run -> withRole(run, among.apply(run), "leader", Cluster.ELECTION_LIMIT);
    }
    if (words.skip("first")) {
      String role = Conditions.role(words);
      Function<Run, List<String>> among =
          words.skip("among") ? members.some(words) : run -> run.stage.cluster().members();
      return run -> withRole(run, among.apply(run), role, Cluster.ELECTION_LIMIT);
    }
    if (words.skip("follower")) {
      return run -> {
        List<String> free = new ArrayList<>(run.stage.cluster().members());
        free.removeAll(run.named());
        return withRole(run, free, "follower", Duration.ZERO);
      };
    }
    return members.some(words);
  }

  /** Waits until one of the members has the role, and returns all that have it. */
  private static List<String> withRole(Run run, List<String> among, String role, Duration limit) {
    Stage stage = run.stage;
    boolean there =
        stage.await(
            () -> among.stream().anyMatch(name -> Conditions.roleOf(stage, name).equals(role)),
            limit);
    if (!there) {
      throw run.unmet(
          "a member with the role " + role + within(limit), Conditions.roles(run, among));
    }
    return among.stream().filter(name -> Conditions.roleOf(stage, name).equals(role)).toList();
  }

  // --- time and expectations

  private static Step elapse(Words words) {
    words.expect("elapse");
    Duration time = words.duration();
    return run -> run.stage.cluster().elapse(time);
  }

  private Step await(Words words) {
    words.expect("await");
    Words start = words.copy();
    Conditions.Condition condition = conditions.read(words);
    String expected = "'" + words.since(start) + "'";
    Duration limit = words.skip("within") ? words.duration() : Cluster.ELECTION_LIMIT;
    return run -> waitFor(run, condition, expected, limit);
  }

  private static void waitFor(
      Run run, Conditions.Condition condition, String expected, Duration limit) {
    if (!run.stage.await(() -> condition.holds(run), limit)) {
      throw run.unmet(expected + within(limit), condition.found(run));
    }
  }

  private static String within(Duration limit) {
    return limit.isZero() ? "" : " within " + limit.toMillis() + " ms";
  }

  private Step expect(Words words) {
    words.expect("expect");
    Words start = words.copy();
    Conditions.Condition condition = conditions.read(words);
    String expected = "'" + words.since(start) + "'";
    return run -> {
      if (!condition.holds(run)) {
        throw run.unmet(expected, condition.found(run));
      }
    };
  }

  /**
   * Parses a step that lets time pass, and requires a condition to hold after every event of the
   * simulation.
   */
  private Step throughout(Words words) {
    words.expect("throughout");
    Duration time = words.duration();
    Words start = words.copy();
    Conditions.Condition condition = conditions.read(words);
    String expected = "'" + words.since(start) + "'";
    return run -> {
      if (run.stage.await(() -> !condition.holds(run), time)) {
        throw run.unmet(
            expected + " to stay true for " + time.toMillis() + " ms", condition.found(run));
      }
    };
  }

  private Step alarm(Words words) {
    words.expect("alarm", "allowed", "at");
    Function<Run, List<String>> some = members.some(words);
    return run -> some.apply(run).forEach(run.stage.cluster()::expectAlarm);
  }

  // --- the trace

  private static Step show(Words words, boolean shown) {
    words.expect(shown ? "show" : "hide");
    List<StageTrace.Kind> kinds = new ArrayList<>();
    if (words.skip("everything")) {
      kinds.addAll(List.of(StageTrace.Kind.values()));
    }
    while (!words.isAtEnd()) {
      StageTrace.Kind kind =
          Arrays.stream(StageTrace.Kind.values())
              .filter(each -> StageTrace.name(each).equals(words.peek()))
              .findFirst()
              .orElseThrow(() ->
                  words.error(
                      "one of "
                          + Arrays.stream(StageTrace.Kind.values())
                              .map(StageTrace::name)
                              .toList()));
      words.skip(words.peek());
      kinds.add(kind);
    }
    return run -> kinds.forEach(kind -> run.trace.show(kind, shown));
  }

  private Step status(Words words) {
    words.expect("status");
    Function<Run, List<String>> some =
        words.isAtEnd() ? run -> run.stage.cluster().members() : members.some(words);
    return run ->
        some.apply(run).forEach(name -> run.tell(name + "  " + statusOf(run.stage, name)));
  }

  static String statusOf(Stage stage, String name) {
    String role = Conditions.roleOf(stage, name);
    if (!stage.cluster().isRunning(name)) {
      return role;
    }
    return role
        + "  term "
        + stage.cluster().term(name)
        + "  commit "
        + stage.commitIndex(name)
        + "  last "
        + stage.log(name).lastIndex();
  }

  private Step print(Words words) {
    words.expect("print");
    Numbers.Expression number = numbers.read(words);
    return run -> run.tell(String.valueOf(number.in(run)));
  }
}
