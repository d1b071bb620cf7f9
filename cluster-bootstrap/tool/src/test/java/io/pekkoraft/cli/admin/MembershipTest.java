package io.pekkoraft.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MembershipTest {

  @ParameterizedTest
  @CsvSource({
    "0, 0, has all",
    "1, 0, lacks 1 entry",
    "2, 0, lacks 2 entries",
    "2, 1048577, lacks 2 MiB"
  })
  void the_lag_of_a_member_is_printed_with_its_unit(long entries, long snapshotBytes, String said) {
    assertThat(new Membership.Progress(true, entries, snapshotBytes).inWords()).isEqualTo(said);
  }
}
