package io.pekkoraft.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cli.command.Console;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ConsoleTest {
  @Test
  void stored_text_can_neither_forge_a_line_nor_control_the_terminal() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Console console = new Console(Map.of(), InputStream.nullInputStream(), out, out);
    String stored = "é\t1\nforged\033[2J" + (char) 0x202e;

    console.say(stored);
    console.note(stored);
    console.result(Map.of(), stored);
    console.progress(stored);

    assertThat(out.toString(UTF_8).lines())
        .hasSize(4)
        .containsOnly("é\t1\\u000aforged\\u001b[2J\\u202e");
  }
}
