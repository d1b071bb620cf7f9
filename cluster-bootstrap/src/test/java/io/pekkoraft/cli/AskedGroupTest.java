package io.pekkoraft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AskedGroupTest {

  @ParameterizedTest
  @CsvSource({
    "0, 0, has all",
    "1, 0, lacks 1 entry",
    "2, 0, lacks 2 entries",
    "2, 1048577, lacks 2 MiB"
  })
  void the_lag_of_a_member_has_its_unit(long entries, long snapshotBytes, String said) {
    Map<String, ?> member =
        Map.of("answers", true, "lacks", entries, "snapshotBytes", snapshotBytes);
    assertThat(AskedGroup.lacks(ConfigFactory.parseMap(member))).isEqualTo(said);
  }
}
