package io.pekkoraft.persistence.wal.store;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** A disk that is full for so long that the log comes to the last byte of its own files. */
class WalFullDiskTest {
  private static final String TEXT = "x".repeat(1000);
  private static final int IDS = 45;

  private final LogFixture log = new LogFixture();

  /** Writes events until they are refused, and returns how many there are. */
  private int fill(String id, int from) {
    int number = from;
    while (log.write(id, number, TEXT).succeeded()) {
      number++;
    }
    return number - 1;
  }

  @Test
  void deletions_that_have_used_up_what_was_kept_for_them_are_refused_until_there_is_space() {
    log.storage.limitSpace(0);
    int last = fill("a", 1);
    int deleted = 0;
    while (log.deleteTo("a", deleted + 1).succeeded()) {
      deleted++;
    }
    assertThat(deleted).isBetween(5, last - 2);
    for (int i = 0; i < 3; i++) {
      assertThat(log.deleteTo("a", deleted + 1).failure()).isInstanceOf(WalFullException.class);
      log.fireTimers();
    }
    assertThat(log.store.ended()).isNull();
    assertThat(log.replay("a")).hasSize(last - deleted);

    log.storage.limitSpace(Long.MAX_VALUE);
    log.fireTimers();
    assertThat(log.deleteTo("a", last).succeeded()).isTrue();
    assertThat(log.write("a", last + 1, "new").succeeded()).isTrue();
    assertThat(LogFixture.reopened(log.storage.durable()).replay("a"))
        .containsExactly((last + 1) + " new");
  }

  /** A segment is made larger if its catalogue takes half of it; the usual one has to do here. */
  @Test
  void the_segment_that_is_prepared_is_used_though_a_larger_one_would_be_made() {
    for (int id = 1; id <= IDS; id++) {
      assertThat(log.write(name(id), 1, "").succeeded()).isTrue();
    }
    log.storage.limitSpace(0);
    int last = fill("a", 1);
    assertThat(log.store.counters().bytes()).isGreaterThan(LogFixture.SEGMENT_SIZE * 3 / 2);
    assertThat(log.deleteTo("a", last).succeeded()).isTrue();
    assertThat(log.store.ended()).isNull();
    LogFixture reopened = LogFixture.reopened(log.storage.durable());
    assertThat(reopened.replay(name(IDS))).hasSize(1);
    assertThat(reopened.replay("a")).isEmpty();
  }

  private static String name(int id) {
    return "id-" + id + "-" + "y".repeat(350);
  }
}
