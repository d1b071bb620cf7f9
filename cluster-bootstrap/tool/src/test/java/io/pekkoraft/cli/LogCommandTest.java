package io.pekkoraft.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cli.command.Console;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The exit code 1 would mean a torn write, so a wrong command line must end with 2. */
class LogCommandTest {
  @ParameterizedTest
  @CsvSource({
    "log, ACTION",
    "log verify, DIR",
    "log verify one two, two",
    "log wipe data, wipe",
    "log repair data, --torn-tail",
    "log verify --torn-tail data, --torn-tail",
    "log verify d\uFFFDta, LC_ALL"
  })
  void a_wrong_command_line_is_refused_with_its_cause(String line, String cause) {
    ByteArrayOutputStream said = new ByteArrayOutputStream();
    ByteArrayOutputStream data = new ByteArrayOutputStream();
    Console console = new Console(Map.of(), InputStream.nullInputStream(), data, said);
    assertThat(RaftCommand.run(console, line.split(" ", -1))).isEqualTo(2);
    assertThat(data.toString(UTF_8)).isEmpty();
    assertThat(said.toString(UTF_8)).contains(cause);
  }
}
