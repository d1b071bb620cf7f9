package io.pekkoraft.persistence.wal.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.persistence.file.MemoryStorage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests a full disk on a copy-on-write file system such as btrfs, where even overwriting a
 * preallocated file needs free space.
 */
@Tag("slow")
class WalCopyOnWriteTest {
  private static final String TEXT = "x".repeat(1000);

  private final LogFixture log = new LogFixture(new MemoryStorage().copyOnWrite());

  @Test
  void writes_and_deletions_fail_with_advice_and_resume_when_space_is_freed() {
    assertThat(log.write("a", 1, "one").succeeded()).isTrue();
    log.storage.limitSpace(0);
    for (int i = 0; i < 3; i++) {
      assertThat(log.write("a", 2, "two").failure())
          .isInstanceOf(WalFullException.class)
          .hasMessageContaining("No space left on device")
          .hasMessageContaining("Free some space on that disk");
      assertThat(log.deleteTo("a", 1).failure()).isInstanceOf(WalFullException.class);
      log.fireTimers();
    }
    LogFixture.Result highest = new LogFixture.Result();
    log.store.afterOutstanding(highest);
    log.run();
    assertThat(highest.succeeded()).as("reading the highest sequence number").isTrue();
    assertThat(log.replay("a")).containsExactly("1 one");

    log.storage.limitSpace(Long.MAX_VALUE);
    assertThat(log.write("a", 2, "again").succeeded()).isTrue();
    assertThat(log.deleteTo("a", 1).succeeded()).isTrue();
    assertThat(log.replay("a")).containsExactly("2 again");
    assertThat(LogFixture.reopened(log.storage.durable()).replay("a")).containsExactly("2 again");
  }

  /**
   * A long write fails, and a shorter one overwrites only its beginning. The remaining bytes of the
   * long write must not be read as a batch.
   */
  @Test
  void a_partial_write_is_cleaned_up_wherever_it_stopped() {
    for (int sectors = 0; sectors < 12; sectors++) {
      LogFixture cut = new LogFixture(new MemoryStorage().copyOnWrite());
      cut.storage.limitSpace(512L * sectors);
      assertThat(cut.write("a", 1, TEXT.repeat(6)).failure()).isInstanceOf(WalFullException.class);
      assertThat(LogFixture.reopened(cut.storage.content()).replay("a")).isEmpty();

      cut.storage.limitSpace(Long.MAX_VALUE);
      assertThat(cut.write("a", 1, "short").succeeded()).isTrue();
      for (Map<String, byte[]> files : List.of(cut.storage.content(), cut.storage.durable())) {
        LogFixture reopened = LogFixture.reopened(files);
        assertThat(reopened.replay("a")).containsExactly("1 short");
        assertThat(reopened.write("a", 2, TEXT).succeeded()).isTrue();
      }
    }
  }

  /**
   * The log writes batches of its own at the start and the end of a segment, and when it is idle.
   * The disk becomes full at random times, so those writes fail too.
   */
  @Test
  void confirmed_writes_survive_power_losses_and_a_disk_that_fills_up_at_random_times() {
    for (long seed = 1; seed <= 20; seed++) {
      runWorkload(new SplittableRandom(seed));
    }
  }

  private static void runWorkload(SplittableRandom random) {
    LogFixture running = new LogFixture(new MemoryStorage().copyOnWrite());
    List<String> confirmed = new ArrayList<>();
    int refused = 0;
    for (int step = 0; step < 300; step++) {
      if (random.nextInt(3) == 0) {
        boolean full = random.nextInt(3) > 0;
        running.storage.limitSpace(full ? random.nextInt(20) * 512L : Long.MAX_VALUE);
      }
      int number = confirmed.size() + 1;
      String text = "x".repeat(random.nextInt(3000));
      LogFixture.Result result = running.write("a", number, text);
      assertThat(running.store.ended()).isNull();
      if (result.succeeded()) {
        confirmed.add(number + " " + text);
      } else if (result.isDone()) {
        assertThat(result.failure()).isInstanceOf(WalFullException.class);
        refused++;
      } else {
        running.storage.limitSpace(Long.MAX_VALUE);
        running.fireTimers();
        assertThat(result.succeeded()).isTrue();
        confirmed.add(number + " " + text);
      }
      if (random.nextInt(10) == 0) {
        running.fireTimers();
      }
      if (random.nextInt(20) == 0) {
        assertThat(LogFixture.reopened(running.storage.durable()).replay("a"))
            .containsExactlyElementsOf(confirmed);
        assertThat(LogFixture.reopened(running.storage.content()).replay("a"))
            .containsExactlyElementsOf(confirmed);
      }
    }
    assertThat(refused).isPositive();
  }
}
