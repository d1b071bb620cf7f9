package io.pekkoraft.persistence.wal.store;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests a disk that stays full until the log has used all its preallocated space. */
class WalFullDiskTest {
  private static final String TEXT = "x".repeat(1000);
  private static final int IDS = 45;

  private final LogFixture log = new LogFixture();

  /**
   * Writes events until one is refused, and returns the sequence number of the last stored event.
   */
  private int fill(String id, int from) {
    int number = from;
    while (log.write(id, number, TEXT).succeeded()) {
      number++;
    }
    return number - 1;
  }

  @Test
  void deletions_fail_while_the_space_reserved_for_them_is_used_up() {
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

  /**
   * The first batch of each segment lists all persistence ids. The ids in this test are so long
   * that this batch fills half a segment. The log therefore tries to create a larger segment than
   * the one that it has preallocated.
   */
  @Test
  void the_preallocated_segment_is_used_if_a_larger_one_cannot_be_created() {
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
