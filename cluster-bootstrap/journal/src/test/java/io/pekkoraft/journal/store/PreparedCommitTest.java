package io.pekkoraft.journal.store;

import static io.pekkoraft.journal.store.Stores.SMALL;
import static io.pekkoraft.journal.store.Stores.bytes;
import static io.pekkoraft.journal.store.Stores.contents;
import static io.pekkoraft.journal.store.Stores.entries;
import static io.pekkoraft.journal.store.Stores.putAll;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.api.PreparedCommit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDB;

/**
 * Tests commits of the RocksDB store that are prepared first and completed later, while the store
 * is still in use.
 */
@Tag("slow")
class PreparedCommitTest {
  private static final byte[] PLACE = bytes("place");

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"few", "many", "ranges", "purge", "rollback", "commit"})
  void a_commit_excludes_writes_made_after_it_was_prepared(String later) throws IOException {
    try (RocksStore store = RocksStore.open(directory, SMALL)) {
      putAll(store, entries(100, 1));
      List<String> expected = contents(store);
      PreparedCommit commit = store.prepareCommit(PLACE);
      putAll(store, entries(later.equals("many") ? 6000 : 10, 2));
      assertThat(contents(store)).isNotEqualTo(expected);
      switch (later) {
        case "ranges" -> {
          for (int i = 0; i < 2000; i++) {
            store.deleteRange(bytes("n"), bytes("o" + i));
          }
        }
        case "purge" -> store.purge(Stores.NO_COMMIT).toCompletableFuture().join();
        case "rollback" -> store.rollback();
        case "commit" -> {
          expected = contents(store);
          store.commit(PLACE);
        }
        default -> {}
      }
      commit.complete();
      assertThat(store.rollback()).isEqualTo(PLACE);
      assertThat(contents(store)).isEqualTo(expected);
    }
  }

  @Test
  void reads_and_writes_go_on_while_a_commit_waits_for_the_disk() throws IOException {
    RocksStore[] opened = new RocksStore[1];
    CommitDirectories.Flush disk =
        path -> {
          if (path.endsWith("pending")) {
            CompletableFuture.runAsync(
                    () -> {
                      opened[0].put(PLACE, PLACE);
                      assertThat(contents(opened[0])).hasSize(1);
                    },
                    task -> new Thread(task).start())
                .join();
          }
        };
    try (RocksStore store = RocksStore.open(directory, SMALL, new ReadWatch(), disk)) {
      opened[0] = store;
      store.prepareCommit(PLACE).complete();
      assertThat(store.get(PLACE)).isEqualTo(PLACE);
      assertThat(store.rollback()).isEqualTo(PLACE);
      assertThat(contents(store)).isEmpty();
    }
  }

  @Test
  void a_commit_completed_after_close_does_not_affect_the_reopened_store() throws IOException {
    PreparedCommit late;
    try (RocksStore store = RocksStore.open(directory, SMALL)) {
      late = store.prepareCommit(bytes("earlier"));
    }
    try (RocksStore store = RocksStore.open(directory, SMALL)) {
      store.commit(PLACE);
      late.complete();
      assertThat(store.rollback()).isEqualTo(PLACE);
    }
  }

  /**
   * A manifest record begins with a 4-byte checksum and a 2-byte length. If the length is too
   * large, RocksDB treats the record as the end of the manifest and reports no error.
   */
  @ParameterizedTest
  @ValueSource(ints = {0, 5})
  void a_commit_with_a_damaged_manifest_fails_and_the_previous_commit_stays_intact(
      int offsetInRecord) throws IOException {
    try (RocksStore store = RocksStore.open(directory, SMALL);
        var manifests = Files.newDirectoryStream(directory.resolve("work"), "MANIFEST-*")) {
      Path manifest = manifests.iterator().next();
      int nextRecord = (int) Files.size(manifest);
      store.put(PLACE, PLACE);
      store.commit(PLACE);
      byte[] content = Files.readAllBytes(manifest);
      content[nextRecord + offsetInRecord] ^= 0x10;
      Files.write(manifest, content);

      assertThatThrownBy(() -> store.commit(bytes("later"))).hasMessageContaining("is damaged");
      assertThat(store.damage()).isNotNull();
      assertThat(store.rollback()).isEqualTo(PLACE);
      assertThat(store.get(PLACE)).isEqualTo(PLACE);
    }
  }

  @Test
  void a_checkpoint_fails_if_its_files_contain_writes_made_after_it_was_taken() throws Exception {
    RocksLibrary.load();
    try (RocksDB rocks = RocksDB.open(directory.resolve("work").toString())) {
      rocks.put(PLACE, PLACE);
      RocksCheckpoint checkpoint = new RocksCheckpoint(rocks, () -> false);
      rocks.delete(PLACE);
      rocks.compactRange();
      assertThatThrownBy(() -> checkpoint.writeTo(directory.resolve("commit")))
          .hasMessageContaining("exactly the writes");
      checkpoint.release();
    }
  }
}
