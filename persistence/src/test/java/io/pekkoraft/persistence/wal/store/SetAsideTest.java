package io.pekkoraft.persistence.wal.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.persistence.file.MemoryStorage;
import io.pekkoraft.persistence.wal.format.SegmentFormat;
import io.pekkoraft.persistence.wal.recovery.SetAsideFiles;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Tests how a log that cannot be opened is set aside: its files are renamed, and an empty log takes
 * its place.
 */
class SetAsideTest {
  private static MemoryStorage withoutStoreFile() {
    LogFixture log = new LogFixture();
    log.write("a", 1, "one");
    Map<String, byte[]> files = new HashMap<>(log.storage.durable());
    files.remove(SegmentFormat.STORE_FILE);
    return MemoryStorage.of(files);
  }

  @Test
  void the_old_files_are_kept_and_the_new_log_assumes_that_unknown_ids_have_lost_events()
      throws IOException {
    MemoryStorage storage = withoutStoreFile();
    Map<String, byte[]> before = storage.durable();

    assertThat(SetAsideFiles.renameAll(storage)).isEqualTo(".set-aside-1");

    before.forEach(
        (name, bytes) -> assertThat(storage.durable()).containsEntry(name + ".set-aside-1", bytes));
    LogFixture fresh = new LogFixture(storage);
    assertThat(fresh.store.lost()).containsExactly("");
    assertThatThrownBy(() -> fresh.replay("a")).isInstanceOf(EventsLostException.class);
    fresh.run();
    fresh.store.neverUsed("b", new LogFixture.Result());
    fresh.run();
    assertThat(fresh.write("b", 1, "new").succeeded()).isTrue();

    Map<String, byte[]> files = new HashMap<>(storage.durable());
    files.keySet().removeIf(SetAsideFiles::isSetAside); // an operator deletes the old files
    LogFixture later = LogFixture.reopened(files);
    assertThat(later.replay("b")).isEqualTo(List.of("1 new"));
    assertThatThrownBy(() -> later.replay("a")).isInstanceOf(EventsLostException.class);
  }

  @Test
  void unknown_ids_are_assumed_to_have_lost_events_even_after_a_crash_of_the_new_log()
      throws IOException {
    MemoryStorage storage = withoutStoreFile();
    SetAsideFiles.renameAll(storage);
    LogFixture crashed = new LogFixture(storage); // no background task has run yet
    LogFixture again = LogFixture.reopened(crashed.storage.durable());
    assertThat(again.store.lost()).containsExactly("");
  }

  @Test
  void at_most_three_logs_are_set_aside() throws IOException {
    MemoryStorage storage = withoutStoreFile();
    for (int i = 1; i <= 3; i++) {
      assertThat(SetAsideFiles.renameAll(storage)).isEqualTo(".set-aside-" + i);
      LogFixture log = new LogFixture(storage);
      log.run();
      log.store.close();
    }
    List<String> files = storage.list();
    assertThatThrownBy(() -> SetAsideFiles.renameAll(storage))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("check the disk")
        .hasMessageContaining(".set-aside-1, -2, -3");
    assertThat(storage.list()).isEqualTo(files);
  }
}
