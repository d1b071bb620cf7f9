package io.pekkoraft.bench;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.cluster.Release;
import io.pekkoraft.testing.Checkout;
import io.pekkoraft.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that the scripts in {@code bin} still accept the arguments of each release, which are
 * listed in that release's {@code offered-settings.conf}. The test is in this module because no
 * other has the main classes of all scripts on its class path.
 */
@Tag("slow")
class OfferedCommandsTest {
  @TempDir Path temporary;

  record Call(String command, List<String> arguments) {}

  static Stream<Call> calls() {
    return Release.supported().stream()
        .map(release -> release.baselines().resolve("offered-settings.conf").toFile())
        .flatMap(file -> ConfigFactory.parseFile(file).getConfig("commands").entrySet().stream())
        .map(one ->
            new Call(one.getKey(), List.of(one.getValue().unwrapped().toString().split(" "))))
        .distinct();
  }

  /**
   * Appends an unknown argument. If the program complains about that one, it has accepted all
   * arguments before it.
   */
  @ParameterizedTest
  @MethodSource("calls")
  void each_command_takes_and_explains_its_arguments(Call call) throws IOException {
    Path script = Checkout.file("bin/" + call.command());
    Matcher main = Pattern.compile("io\\.pekkoraft\\.\\S+").matcher(Files.readString(script));
    assertThat(main.find()).isTrue();
    Program command =
        Program.java(Program.CLASS_PATH, main.group(), List.of("-XX:TieredStopAtLevel=1"))
            .in(temporary)
            .with(call.arguments());
    assertThat(command.with("--not-one-of-its-arguments", "x").run().output())
        .containsPattern("unknown.*--not-one-of-its-arguments");
    assertThat(Program.of("bash", script, "--help").output())
        .contains(call.arguments().stream().filter(word -> word.startsWith("--")).toList());
  }
}
