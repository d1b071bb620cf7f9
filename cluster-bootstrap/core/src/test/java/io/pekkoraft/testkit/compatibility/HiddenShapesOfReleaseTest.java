package io.pekkoraft.testkit.compatibility;

import static io.pekkoraft.testkit.compatibility.HiddenShapesTest.EVERYTHING;
import static io.pekkoraft.testkit.compatibility.Releases.names;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.replicated.Replicated;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * The file has the bytes of the Jackson in Pekko 1.7. That of Pekko 1.2 encodes objects
 * differently, so this class does not run on the other versions of Pekko.
 */
class HiddenShapesOfReleaseTest {
  @AutoClose private final Releases releases = new Releases("");

  private BuildVerdict check(@Nullable String recorded) {
    var count = Replicated.of("count", 0L, EVERYTHING.getClass(), (sum, _) -> sum + 1);
    return releases.check(recorded, count, EVERYTHING);
  }

  @Test
  void a_file_of_release_0_6_0_only_lacks_what_that_release_did_not_see() throws IOException {
    String released = Files.readString(Path.of("src/test/resources/hidden-shapes-0.6.0.txt"));

    BuildVerdict unchanged = check(released);

    assertThat(unchanged.findings()).isEmpty();
    assertThat(unchanged.additions()).containsExactly("the present types");
    assertThat(unchanged.text()).isEqualTo(check(null).text());
    assertThat(names(check(released.replaceAll(" +CARD: constant\\R", ""))))
        .contains("Way.CARD", "Vague.payload");
  }
}
