package io.pekkoraft.structures;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/**
 * Tests {@link ForgottenChanges}, which records for each map the revision of its latest dropped
 * change. Watchers read a bounded history of changes, from which the oldest ones are dropped.
 */
class ForgottenChangesTest {
  private final ForgottenChanges forgotten = new ForgottenChanges();

  @Test
  void a_dropped_change_affects_only_its_own_map() {
    forgotten.dropped("quiet/a", 3);
    forgotten.dropped("busy/a/b", 9);
    assertThat(forgotten.isNoneAfter("quiet/", 2)).isFalse();
    assertThat(forgotten.isNoneAfter("quiet/x", 3)).isTrue();
    assertThat(forgotten.isNoneAfter("busy/c", 8)).isFalse();
    assertThat(forgotten.isNoneAfter("unused/", 0)).isTrue();
    assertThat(forgotten.isNoneAfter("bu", 8)).as("a prefix of several maps").isFalse();
  }

  @Test
  void a_map_whose_record_was_evicted_still_counts_as_having_dropped_changes() {
    forgotten.dropped("busy/a", 1);
    forgotten.dropped("quiet/a", 2);
    forgotten.dropped("busy/a", 3);
    for (int i = 0; i < ForgottenChanges.MOST_MAPS - 1; i++) {
      forgotten.dropped(i + "/a", 4 + i);
    }
    assertThat(forgotten.isNoneAfter("quiet/", 1)).isFalse();
    assertThat(forgotten.isNoneAfter("quiet/", 2)).isTrue();
    assertThat(forgotten.isNoneAfter("busy/", 2)).isFalse();
  }

  @Test
  void after_a_restore_all_maps_count_as_having_dropped_changes() {
    Log log = new Log();
    log.put("quiet/a", "1");
    for (int i = 0; i < StructuresLimits.MAX_EVENTS + 5; i++) {
      log.put("busy/a", "1");
    }
    assertThat(log.ask(Query.Kind.EVENTS, "quiet/", "", 1).status()).isEqualTo(Answer.Status.DONE);
    log.restart();
    assertThat(log.ask(Query.Kind.EVENTS, "quiet/", "", 0).status())
        .isEqualTo(Answer.Status.FORGOTTEN);
  }
}
