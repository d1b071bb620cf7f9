package io.pekkoraft.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import org.apache.pekko.Version;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PekkoVersionTest {

  @Test
  void the_newest_tested_version_is_that_of_this_build() {
    assertThat(Version.current()).startsWith("1." + PekkoVersion.NEWEST_TESTED + ".");
  }

  @ParameterizedTest
  @ValueSource(strings = {"1.2.1", "1.7.0", "1.7.12", "0.0.0+1-SNAPSHOT", "local"})
  void tested_versions_their_patches_and_private_builds_pass_silently(String version) {
    assertThat(PekkoVersion.warningFor(version)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"1.8.0-M1", "1.10.0"})
  void a_newer_minor_version_is_named_in_a_warning(String version) {
    assertThat(PekkoVersion.warningFor(version).orElseThrow())
        .contains("not tested with Pekko " + version);
  }

  @ParameterizedTest
  @ValueSource(strings = {"1.0.3", "1.1.5", "2.0.0-M4", "2.1.0", "10.0.0"})
  void a_version_before_1_2_and_a_later_major_version_are_refused(String version) {
    assertThatIllegalStateException()
        .isThrownBy(() -> PekkoVersion.warningFor(version))
        .withMessageContaining("cannot run on Pekko " + version);
  }
}
