package io.pekkoraft.testkit.compatibility;

import static io.pekkoraft.testkit.compatibility.Releases.names;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedValue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A recording must not make a bug the behavior that later releases have to keep. */
@Tag("slow")
class FailingExamplesTest {
  private static final Releases RELEASES = new Releases("");
  private static final ReplicatedValue<Long, Long> SHARES =
      Replicated.of("shares", 100L, Long.class, (whole, parts) -> whole / parts);

  @AfterAll
  static void terminate() {
    RELEASES.close();
  }

  @Test
  void a_new_example_that_fails_is_reported_with_its_cause() {
    String earlier = RELEASES.check(null, SHARES, 2L).text();

    assertThat(names(RELEASES.check(null, SHARES, 0L)))
        .singleElement()
        .asString()
        .contains("ArithmeticException");
    assertThat(names(RELEASES.check(earlier, SHARES, 2L, 0L)))
        .singleElement()
        .asString()
        .contains("ArithmeticException");
  }

  @Test
  void a_failure_that_the_file_has_already_stays_accepted() {
    String earlier = RELEASES.check(null, SHARES, 2L, 0L).text();

    assertThat(earlier).contains("reply failed");
    assertThat(RELEASES.check(earlier, SHARES, 2L, 0L).findings()).isEmpty();
    assertThat(RELEASES.check(earlier, SHARES, 2L, 0L, 5L).findings()).isEmpty();
  }

  @Test
  void an_example_may_fail_in_a_version_that_a_later_one_corrects() {
    var corrected = SHARES.fromVersion(2, Long.class, (whole, parts) -> whole / Math.max(1, parts));

    assertThat(RELEASES.check(null, corrected, 0L).findings()).isEmpty();
  }
}
