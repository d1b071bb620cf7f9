package io.pekkoraft.testkit.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.apache.pekko.Done;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Tests how the literals in a scenario file become commands, and how they are compared with
 * replies.
 */
class LiteralTest {
  enum Size {
    SMALL,
    LARGE
  }

  sealed interface Order {}

  record Cancel() implements Order {}

  record Add(String name, int count) implements Order {
    Add {
      Objects.requireNonNull(name, "name");
    }
  }

  record Wrap(Size size, boolean gift, Optional<Character> mark) implements Order {}

  record Pay(BigDecimal sum, double rate, UUID id, Duration due) implements Order {}

  record Batch(List<Order> orders, Set<Long> ids, Map<String, Size> sizes) implements Order {}

  static final class Plain implements Order {
    final byte[] bytes;

    Plain(byte[] bytes) {
      this.bytes = bytes;
    }
  }

  private static Literal read(String text) {
    return Literal.read(new Words("a.scenario", 1, text));
  }

  private static Object build(String text) {
    return RequestObjects.of(read(text), List.of(Order.class));
  }

  @Test
  void the_declared_types_decide_what_a_literal_becomes() {
    assertThat(build("Batch([LiteralTest.Cancel(), Add(\"#\\n\", -1)], [7], {\"a\": LARGE})"))
        .isEqualTo(
            new Batch(
                List.of(new Cancel(), new Add("#\n", -1)), Set.of(7L), Map.of("a", Size.LARGE)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Cancel",
        "Add(\"a \\\"b\\\" \\\\\", 2)",
        "Wrap(SMALL, true, null)",
        "Wrap(LARGE, false, \"x\")",
        "Pay(1.50, -0.25, \"00000000-0000-0000-0000-000000000001\", \"PT1S\")",
        "Batch([Plain([1, -2])], [], {})"
      })
  void the_trace_shows_a_value_in_the_notation_of_a_scenario_file(String text) {
    assertThat(ReplyLiterals.of(build(text))).hasToString(text).matches(read(text)::matches);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "Ad(1) | Cancel or Add or Wrap",
        "null | null is not a value",
        "Add(1) | it takes (String, int)",
        "Add(ann, 1) | put a text in double quotes",
        "Add(\"a\", 1.5) | 1.5 is not a value of type int",
        "Add(\"a\", 3000000000) | is not a value of type int",
        "Add(\"a\", null) | null is not a value of type int",
        "Add(null, 1) | its constructor threw java.lang.NullPointerException: name",
        "Wrap(HUGE, true, null) | HUGE is not a value of type Size",
        "Wrap(SMALL, yes, null) | yes is not a value of type boolean",
        "Batch({}, [], {}) | {} is not a value of type List",
        "Add(\"a, 1) | straight double quotes"
      })
  void a_literal_that_does_not_fit_the_declared_type_is_refused(String text, String why) {
    assertThatThrownBy(() -> build(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining(why);
  }

  private static boolean matches(String text, Object reply) {
    return read(text).matches(ReplyLiterals.of(reply));
  }

  @Test
  void a_reply_must_equal_the_literal_except_for_the_order_in_sets_and_maps() {
    assertThat(matches("[2, 1]", Set.of(1, 2))).isTrue();
    assertThat(matches("{2: 1, 1: 2}", Map.of(1, 2.0, 2, 1.0))).isTrue();
    assertThat(matches("Done", Done.getInstance())).isTrue();
    assertThat(matches("[2, 1]", CollectionConverters.asScala(Set.of(1, 2)).toSet())).isTrue();
    assertThat(matches("[2, 1]", List.of(1, 2))).isFalse();
    assertThat(matches("[1, 1]", Set.of(1, 2))).isFalse();
    assertThat(matches("[1]", List.of(1, 2))).isFalse();
    assertThat(matches("{2: 1}", Map.of(1, 2))).isFalse();
    assertThat(matches("1", "1")).isFalse();
    assertThat(matches("Done", new Cancel())).isFalse();
  }
}
