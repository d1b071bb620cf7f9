package io.pekkoraft.testkit.scenario;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the scenario language: its syntax errors, and how a failing scenario is reported. */
class ScenarioTest {

  private static ScenarioResult play(String... lines) {
    Scenario scenario = Scenario.parse("a.scenario", String.join("\n", lines) + "\n");
    return ScenarioRunner.run(scenario, 0);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "jump | a step, or a line of the setup",
        "nodes 12 | a number of members from 1 to 9",
        "cut a b | '|' or '->' and the members of the other side",
        "cut a -> z | the name of a member",
        "elapse 10 | a duration such as 300ms or 10s",
        "expect a leads | 'is', 'are', 'has a lease', 'has no lease' or 'converged'",
        "expect a is king | a role, one of [down, recovering, follower",
        "expect x committed | a condition",
        "expect terms(a) = 1 | a number, the name of one, or one of the functions",
        "hold Votes | 'messages', 'grants', 'contacts' or one of [Acknowledged",
        "inject Heartbeat from a to b entries=1 | 'term' or one of [commit, sent, transfer]",
        "propose a at b | a name that is not taken",
        "propose at b of 7 bytes | 8 bytes or more",
        "show colours | one of [roles, votes",
        "heal a | '|' or '->'",
        "elapse 1s now | the end of the line",
        "end | a 'repeat' before 'end'",
        "repeat 2 | 'end'",
        "repeat 99999999999999999999 | how many times, at most 9223372036854775807",
        "elapse 1000000000000s | a duration of at most 1000000000s",
        "propose at a of 2000000000 bytes | how many bytes, at most 67108864",
        "upgrade a to 4294967297 | a version, at most 2147483647",
        "settings speed 3 | a setting, one of [heartbeat-interval",
        "commit Book(1) at a | need ScenarioTests.in(folder, kit)",
        "expect term(a) ~ 3 | a word, a number or a duration",
      })
  void a_syntax_error_reports_the_line_and_the_expected_input(String line, String expected) {
    assertThatThrownBy(() -> Scenario.parse("a.scenario", "# first\n" + line))
        .isInstanceOf(ScenarioSyntaxException.class)
        .hasMessageStartingWith("a.scenario:2: expected ")
        .hasMessageContaining(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "'\r', ''",
    "'\n\t', ' '",
    "'\n\n# note\n', ''",
    "'\r\n', ''",
    "'\n', '\uFEFF'",
    "' \n', ''"
  })
  void line_endings_byte_order_marks_and_trailing_spaces_are_ignored(
      String end, String first, @TempDir Path directory) throws IOException {
    Path file = directory.resolve("a.scenario");
    Files.writeString(
        file, first + String.join(end, "formed", "let\u00a0L = leader", "> L is a", ""));
    ScenarioRunner.check(file);
  }

  @Test
  void a_line_is_refused_before_its_nesting_overflows_the_stack() {
    assertThat(play("expect " + "not ".repeat(1_997) + "leader").failure()).isNull();
    assertThatThrownBy(() -> play("expect " + "not ".repeat(20_000) + "leader"))
        .hasMessage("a.scenario:1: expected at most 2000 words and signs, found 20002");
  }

  @Test
  void a_value_that_overflows_in_a_step_is_reported_with_its_line() {
    assertThat(play("slow disk of a 1000000000s").failure()).hasMessageContaining("a.scenario:1: ");
  }

  @Test
  void the_command_that_repeats_a_scenario_quotes_its_name(@TempDir Path folder)
      throws IOException {
    Files.writeString(folder.resolve("leader's-crash.scenario"), "expect leader");
    DynamicTest test = (DynamicTest) ScenarioTests.in(folder).toList().getFirst();
    assertThatThrownBy(test.getExecutable()::execute)
        .hasMessageContaining("only='leader'\\''s-crash.scenario'");
  }

  @Test
  void a_file_that_is_not_utf_8_is_rejected(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("a.scenario");
    Files.write(file, "# caf\u00e9\n".getBytes(ISO_8859_1));
    assertThatThrownBy(() -> Scenario.parse(file)).hasMessage(file + " is not saved as UTF-8");
  }

  @ParameterizedTest
  @CsvSource({"UTF-8", "UTF-16LE", "UTF-16BE"})
  void a_comment_ends_at_a_carriage_return_in_each_encoding(Charset charset, @TempDir Path folder)
      throws IOException {
    Path file =
        Files.writeString(folder.resolve("a.scenario"), "\uFEFF# first\rexpect leader\r", charset);
    assertThat(ScenarioRunner.run(Scenario.parse(file), 0).failure())
        .hasMessageContaining("a.scenario:2: expect leader");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "# formed", "nodes 3\nseeds 2", "> L is a", "repeat 2\nend"})
  void a_scenario_without_steps_is_refused(String text) {
    assertThatThrownBy(() -> play(text))
        .isInstanceOf(ScenarioSyntaxException.class)
        .hasMessageContaining("at least one step");
  }

  @Test
  void a_folder_without_scenarios_is_refused(@TempDir Path folder) throws IOException {
    Path inner = Files.createDirectory(folder.resolve("inner"));
    Files.writeString(inner.resolve("a.scenario.txt"), "formed");
    assertThatThrownBy(() -> ScenarioTests.in(folder))
        .hasMessageContainingAll(folder.toString(), "no file whose name ends in .scenario");
    Files.writeString(inner.resolve("a.scenario"), "formed");
    assertThat(ScenarioTests.in(folder)).hasSize(1);
  }

  @Test
  void the_failure_of_a_long_run_shows_its_last_steps_on_one_screen() {
    AssertionError failure =
        play(
                "formed",
                "show messages",
                "elapse 1s\n".repeat(20),
                "hide messages",
                "hold contacts to b",
                "await b is pre-candidate",
                "release grants",
                "heal")
            .failure();
    assertThat(failure)
        .hasMessageContainingAll(
            "the held ones are Heartbeat from a to b.",
            "25  hold contacts to b",
            "b  follower -> pre-candidate",
            "earlier lines")
        .hasMessageNotContaining("heal");
    assertThat(String.valueOf(failure).lines()).hasSizeLessThan(35);
  }

  @Test
  void messages_are_duplicated_until_a_later_step_ends_the_duplication() {
    ScenarioResult result =
        play(
            "formed",
            "elapse 50ms",
            "let n = sent(HeartbeatReply from b)",
            "duplicate Heartbeat to b",
            "elapse 1s",
            "expect sent(HeartbeatReply from b) = n + 20",
            "duplicate nothing more",
            "elapse 1s",
            "expect sent(HeartbeatReply from b) = n + 30");
    assertThat(result.failure()).isNull();
  }

  @Test
  void messages_are_reordered_until_a_later_step_ends_the_reordering() {
    ScenarioResult result =
        play(
            "formed",
            "reorder contacts to b within 60s",
            "await b is pre-candidate",
            "reorder nothing more",
            "await b is follower within 110ms",
            "throughout 5s b is follower");
    assertThat(result.failure()).isNull();
  }

  @Test
  void a_setup_line_after_the_first_step_is_a_syntax_error() {
    assertThatThrownBy(() -> Scenario.parse("a.scenario", "elapse 1s\nnodes 5"))
        .hasMessageContaining("a.scenario:2: expected 'nodes' before the first step");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "timeout a 1200ms 5s | must be at least the election timeout of 1000 ms",
        "timeout a 999ms | and less than twice that, but is 999 ms",
        "disk of a log 2 1 | terms in a log begin at 1 and never fall",
      })
  void an_impossible_setup_is_rejected_instead_of_adjusted(String line, String why) {
    assertThatThrownBy(() -> play("# first", line, "elapse 1s"))
        .isInstanceOf(ScenarioSyntaxException.class)
        .hasMessageStartingWith("a.scenario:2: ")
        .hasMessageContaining(why);
  }

  @Test
  void a_failed_expectation_reports_its_line_and_the_actual_value() {
    ScenarioResult result = play("formed", "let L = leader", "expect L is follower");
    assertThat(result.failure())
        .hasMessageStartingWith(
            "a.scenario:3: expect L is follower\n"
                + "  The scenario expected 'L is follower', but at 1205 ms a (L) is leader.");
    assertThat(play("formed", "let t = term(a)", "throughout 9s term(b) > t").failure())
        .hasMessageContaining(
            "'term(b) > t' to stay true for 9000 ms, but at 1205 ms term(b) is 1 and t is 1.");
    assertThat(play("crash a", "expect term(a) = 0").failure())
        .hasMessageContaining(
            "a.scenario:2: expect term(a) = 0\n  This step is not possible: a does not run");
    assertThat(play("await x2 within 1s".replace("x2", "a is leader")).failure())
        .hasMessageContaining("'a is leader' within 1000 ms, but at 1000 ms a is follower.");
  }

  @Test
  void an_invariant_that_is_violated_fails_the_scenario() {
    ScenarioResult result = play("formed", "inject AppendEntries from b to a entries=1");
    assertThat(result.failure())
        .hasMessageContaining("nobody lies here, so there is no alarm")
        .hasNoCause();
    assertThat(String.valueOf(result.failure()).lines()).hasSizeLessThan(20);
  }

  @Test
  void two_runs_of_the_same_scenario_give_the_same_trace() {
    String[] lines = {"show everything", "formed", "crash a", "await b is leader", "status"};
    assertThat(play(lines).text()).isEqualTo(play(lines).text()).contains("> b  leader  term 2");
  }

  @Test
  void a_trace_that_differs_from_the_file_fails_the_scenario_and_can_be_regenerated(
      @TempDir Path folder) throws IOException {
    Path file = folder.resolve("x.scenario");
    Files.writeString(file, "formed\ncrash a\nawait b is leader\n> 1 ms  b  leads\n");
    String before = System.getProperty(ScenarioRunner.PROPERTY, "");
    try {
      System.setProperty(ScenarioRunner.PROPERTY, "");
      assertThatThrownBy(() -> ScenarioRunner.check(file))
          .isInstanceOf(AssertionError.class)
          .hasMessageContaining("x.scenario:4: All steps passed, but the trace differs")
          .hasMessageContaining("expected: > 1 ms  b  leads");
      System.setProperty(ScenarioRunner.PROPERTY, "write");
      ScenarioRunner.check(file);
      assertThat(Files.readString(file)).contains("b  candidate -> leader  term 2");
      System.setProperty(ScenarioRunner.PROPERTY, "");
      ScenarioRunner.check(file);
    } finally {
      System.setProperty(ScenarioRunner.PROPERTY, before);
    }
  }
}
