package io.pekkoraft.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/**
 * {@link MixedVersionsIT} runs seldom, and needs the later version to be made of today's source.
 */
class LaterVersionTest {
  @Test
  void what_a_later_version_changes_is_in_the_source_of_today() throws IOException {
    assertThat(LaterVersion.changedFiles()).isNotEmpty();
  }
}
