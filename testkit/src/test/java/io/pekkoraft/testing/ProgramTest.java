package io.pekkoraft.testing;

import static io.pekkoraft.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class ProgramTest {
  @TempDir Path directory;

  private static Program shell(String script) {
    return Program.of("sh", "-c", script);
  }

  /** Returns the Linux state code of a process, or X if there is no such process. */
  private static String state(long pid) {
    Program.Ended stat = Program.of("cat", "/proc/" + pid + "/stat").run();
    return stat.exitCode() == 0 ? stat.output().split(" ", -1)[2] : "X";
  }

  private static void awaitDead(long pid) {
    await("the process is dead").until(() -> state(pid).matches("[XZ]"));
  }

  @Test
  void a_program_gets_its_arguments_variables_and_directory() throws Exception {
    Program program =
        shell("echo $0 $A; pwd -P >&2; exit 3").with(7).variable("A", "b").in(directory);
    assertThat(program.run()).isEqualTo(new Program.Ended(3, "7 b\n" + directory.toRealPath()));
  }

  @Test
  void a_failure_names_the_command_the_exit_code_and_the_output() {
    assertThatThrownBy(shell("echo $((40 + 2)); exit 3")::output)
        .hasMessageContainingAll("sh -c echo", "exit code 3", "42");
    assertThatThrownBy(() -> shell("echo $((40 + 2))").start().awaitOutput("ready"))
        .hasMessageContainingAll("ended without writing 'ready'", "42");
    assertThatThrownBy(() -> Program.of("sleep", 600).run(Duration.ofMillis(1)))
        .hasMessageContaining("sleep 600 still runs");
  }

  @Test
  void output_goes_to_a_log_or_a_listener() {
    Path log = directory.resolve("log");
    assertThat(shell("echo one").logTo(log).output()).isEqualTo("one");
    List<String> heard = new CopyOnWriteArrayList<>();
    shell("echo two >&2; echo three").errorsTo(log).onLine(heard::add).output();
    assertThat(log).hasContent("one\ntwo");
    assertThat(heard).containsExactly("three");
  }

  @Test
  void a_frozen_process_goes_on_when_it_is_thawed() {
    try (RunningProgram echo = Program.of("cat").start()) {
      Frozen frozen = echo.freeze();
      await("it is stopped").until(() -> state(echo.pid()).equals("T"));
      echo.tell("hello");
      frozen.close();
      assertThat(echo.nextLine()).hasValue("hello");
      echo.closeInput();
      assertThat(echo.nextLine()).isEmpty();
      assertThat(echo.awaitEnd()).isZero();
    }
  }

  @Test
  void closing_also_kills_child_processes() {
    long child;
    try (RunningProgram parent = shell("sleep 600 & echo $!; wait").start()) {
      child = Long.parseLong(parent.nextLine().orElseThrow());
    }
    awaitDead(child);
  }

  @Test
  void no_process_outlives_the_jvm_that_started_it() {
    awaitDead(Long.parseLong(Program.java(Forgetful.class).output()));
  }

  @Test
  void paths_are_resolved_against_the_root_of_the_repository() {
    assertThat(Files.isRegularFile(Checkout.file("testkit/pom.xml"))).isTrue();
  }

  static final class Forgetful {
    private Forgetful() {}

    public static void main(String[] arguments) {
      System.out.println(Program.of("sleep", 600).start().pid());
    }
  }
}
