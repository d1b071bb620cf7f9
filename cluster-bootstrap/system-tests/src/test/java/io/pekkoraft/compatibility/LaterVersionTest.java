package io.pekkoraft.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/**
 * Detects outdated patches early, because {@link MixedVersionsIT}, which uses them, rarely runs.
 */
class LaterVersionTest {
  @Test
  void the_patches_apply_to_the_current_source() throws IOException {
    assertThat(LaterVersion.changedFiles()).isNotEmpty();
  }
}
