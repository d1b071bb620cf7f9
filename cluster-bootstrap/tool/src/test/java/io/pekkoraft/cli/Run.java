package io.pekkoraft.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cli.command.Console;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.Map;
import java.util.stream.Stream;

/** One run of {@code raft} inside this process. */
record Run(int code, String out, String err) {

  static Run raft(Object... arguments) {
    return raft(Map.of(), new byte[0], arguments);
  }

  static Run raft(Map<String, String> variables, byte[] input, Object... arguments) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Console console = new Console(variables, new ByteArrayInputStream(input), out, err);
    int code =
        RaftCommand.run(console, Stream.of(arguments).map(String::valueOf).toArray(String[]::new));
    return new Run(code, out.toString(UTF_8), err.toString(UTF_8));
  }

  Run endsWith(int expected) {
    assertThat(code).as(out + err).isEqualTo(expected);
    return this;
  }

  /** Returns the output of a run that has to succeed. */
  String done() {
    return endsWith(0).out();
  }
}
