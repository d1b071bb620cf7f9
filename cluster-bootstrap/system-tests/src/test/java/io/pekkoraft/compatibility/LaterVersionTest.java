package io.pekkoraft.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/**
 * {@link LaterVersion} patches the source code to simulate a future release. This test checks that
 * the patches still apply. {@link MixedVersionsIT} needs them, but runs too rarely to detect an
 * outdated patch early.
 */
class LaterVersionTest {
  @Test
  void the_patches_apply_to_the_current_source() throws IOException {
    assertThat(LaterVersion.changedFiles()).isNotEmpty();
  }
}
