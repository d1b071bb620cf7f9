package io.pekkoraft.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs each of the {@link FuzzTargets} on random mutations of its samples, with a fixed seed. */
@Tag("slow")
class ParserFuzzTest {
  private static final List<String> WORDS =
      List.of(
          "%",
          "%00",
          "%FF",
          "%2F",
          "%zz",
          "&",
          "=",
          "==",
          "?",
          "#",
          "+",
          "/",
          "//",
          "\"",
          "\\",
          "\\" + "ud800",
          "\n",
          ",",
          "*",
          "-",
          "0",
          "-1",
          "1e999",
          "2147483648",
          "999999999",
          "9223372036854775807",
          "99999999999999999999",
          "null",
          "true",
          "[]",
          "{}",
          "[".repeat(3000),
          "{\"a\":".repeat(3000),
          "k".repeat(1100));

  @AfterAll
  static void stop() {
    FuzzTargets.Request.fuzzerTearDown();
  }

  @Test
  void parsing_json_lines_throws_no_unexpected_exception() {
    fuzz(FuzzTargets.Lines.SAMPLES, 3000, FuzzTargets.Lines::fuzzerTestOneInput);
  }

  @Test
  void parsing_map_updates_throws_no_unexpected_exception() {
    fuzz(FuzzTargets.Step.SAMPLES, 3000, FuzzTargets.Step::fuzzerTestOneInput);
  }

  @Test
  void no_request_causes_an_internal_error() {
    fuzz(FuzzTargets.Request.SAMPLES, 4000, FuzzTargets.Request::fuzzerTestOneInput);
  }

  private static void fuzz(List<String> samples, int runs, Consumer<byte[]> target) {
    SplittableRandom random = new SplittableRandom(1);
    List<String> failures = new ArrayList<>();
    for (int run = 0; run < runs; run++) {
      byte[] input = samples.get(run % samples.size()).getBytes(UTF_8);
      for (int changes = run < samples.size() ? 0 : 1 + random.nextInt(2); changes > 0; changes--) {
        input = mutated(input, random);
      }
      try {
        target.accept(input);
      } catch (RuntimeException | AssertionError | StackOverflowError thrown) {
        failures.add("run " + run + ", " + thrown + ": " + new String(input, UTF_8));
      }
    }
    assertThat(failures).isEmpty();
  }

  /**
   * Deletes a few bytes, or replaces them with a random byte, one of the {@link #WORDS}, or another
   * part of the input.
   */
  private static byte[] mutated(byte[] input, SplittableRandom random) {
    int from = random.nextInt(input.length + 1);
    int to = Math.min(input.length, from + random.nextInt(4));
    int other = random.nextInt(input.length + 1);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(input, 0, from);
    switch (random.nextInt(5)) {
      case 0 -> {}
      case 1 -> out.write(random.nextInt(256));
      case 2 -> out.write(input, other, Math.min(12, input.length - other));
      default -> out.writeBytes(WORDS.get(random.nextInt(WORDS.size())).getBytes(UTF_8));
    }
    out.write(input, to, input.length - to);
    return out.toByteArray();
  }
}
