package io.pekkoraft.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OptionsTest {

  private static List<String> rows(String... arguments) {
    return Options.parse(arguments).rows().stream()
        .map(row -> row.payloadBytes() + "x" + row.outstanding())
        .toList();
  }

  @Test
  void the_default_loads_are_used_unless_the_option_outstanding_or_payload_is_given() {
    assertThat(rows()).containsExactly("256x1", "256x64", "256x1024", "4096x64", "4096x1024");
    assertThat(rows("--outstanding", "8,2")).containsExactly("256x8", "256x2");
    assertThat(rows("--payload", "10")).containsExactly("10x1024", "10x64", "10x1");
  }

  @Test
  void the_option_named_long_changes_defaults_but_never_overrides_an_earlier_or_later_option() {
    Options options = Options.parse(new String[] {"--kills", "3", "--long", "--entries", "10"});
    assertThat(options.kills()).isEqualTo(3);
    assertThat(options.entries()).isEqualTo(10);
    assertThat(options.seconds()).isGreaterThan(Options.parse(new String[0]).seconds());
  }

  @ParameterizedTest
  @CsvSource({
    "--nothing 1, unknown: --nothing",
    "--kills, --kills needs a value",
    "--kills many, '--kills takes numbers from 0 to 100000, not many'",
    "--outstanding 8;0, '--outstanding takes numbers from 1 to 8192, not 0'",
    "--processes 2, '--processes must be 1 or 3, not 2'"
  })
  void the_error_names_the_invalid_argument(String line, String complaint) {
    assertThatThrownBy(() -> Options.parse(line.replace(';', ',').split(" ", -1)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage(complaint);
  }
}
