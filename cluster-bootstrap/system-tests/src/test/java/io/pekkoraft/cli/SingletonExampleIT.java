package io.pekkoraft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.testing.Program;
import io.pekkoraft.testing.RunningProgram;
import io.pekkoraft.testing.Waiting;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Runs {@code examples/singleton}, which the profile {@code ci} builds first: {@code mvn -Pci -pl
 * :system-tests -am verify -Dtest=None -Dit.test=SingletonExampleIT}.
 */
@Tag("slow")
@EnabledIfSystemProperty(named = "raft.singleton", matches = ".+")
class SingletonExampleIT {
  private static final Pattern HOST =
      Pattern.compile("hosts the singleton with token (\\d+)\\. Try: kill -9 (\\d+)");

  @Test
  void the_singleton_moves_and_gets_a_greater_token_when_its_host_is_killed() {
    try (RunningProgram run =
        Program.of("bash", Path.of(System.getProperty("raft.singleton"), "run"))
            .variable("SINGLETON_PORT", FreePorts.takeConsecutive(3))
            .variable("JAVA_HOME", System.getProperty("java.home"))
            .start()) {
      MatchResult first = awaitHostThatAnswersAll(run, 0);
      process(first).orElseThrow().destroyForcibly();
      MatchResult second = awaitHostThatAnswersAll(run, token(first));

      run.terminate();
      assertThat(run.awaitEnd()).isZero();
      assertThat(process(second)).isEmpty();
    }
  }

  private static MatchResult awaitHostThatAnswersAll(RunningProgram run, long earlierToken) {
    return Waiting.find(
            Waiting.await("a host"),
            () -> {
              String output = run.output();
              assertThat(run.isAlive()).as(output).isTrue();
              return HOST.matcher(output)
                  .results()
                  .reduce((earlier, later) -> later)
                  .filter(host -> token(host) > earlierToken)
                  .filter(host ->
                      output.lines().filter(line -> line.endsWith(token(host) + ".")).count() >= 3);
            })
        .orElseThrow(() -> new AssertionError(run.output()));
  }

  private static long token(MatchResult host) {
    return Long.parseLong(host.group(1));
  }

  private static Optional<ProcessHandle> process(MatchResult host) {
    return ProcessHandle.of(Long.parseLong(host.group(2)));
  }
}
