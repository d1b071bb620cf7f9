package io.pekkoraft.admin.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class JsonTest {
  @Test
  void a_value_is_written_with_sorted_names_and_read_back() {
    Map<String, Object> value = Map.of("b.c", List.of(1L, 0.5, true), "a", "line\n\"two\"");

    assertThat(Json.render(value)).isEqualTo("{\"a\":\"line\\n\\\"two\\\"\",\"b.c\":[1,0.5,true]}");
    assertThat(Json.parse(Json.render(value))).isEqualTo(value);
  }

  @Test
  void nesting_is_read_up_to_the_limit() {
    assertThat(Json.parse(nested(Json.MAX_DEPTH))).isInstanceOf(List.class);
    assertThatIllegalArgumentException().isThrownBy(() -> Json.parse(nested(Json.MAX_DEPTH + 1)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "{", "[1,", "{} {}", "{a: 1}", "{\"a\"}"})
  void malformed_json_is_refused(String text) {
    assertThatIllegalArgumentException().isThrownBy(() -> Json.parse(text));
  }

  private static String nested(int depth) {
    return "[".repeat(depth) + "]".repeat(depth);
  }
}
