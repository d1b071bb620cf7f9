package io.pekkoraft.journal.store;

import static io.pekkoraft.journal.store.Stores.SMALL;
import static io.pekkoraft.journal.store.Stores.bytes;
import static io.pekkoraft.journal.store.Stores.contents;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.api.CapturedFiles;
import io.pekkoraft.persistence.file.DirectoryStorage;
import io.pekkoraft.persistence.snapshot.FileListReceiver;
import io.pekkoraft.persistence.snapshot.ListedState;
import io.pekkoraft.persistence.snapshot.SnapshotFile;
import io.pekkoraft.persistence.snapshot.SnapshotFiles;
import io.pekkoraft.persistence.snapshot.SnapshotPartReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real RocksDB store is captured as files, which another store installs. */
@Tag("slow")
class StoreFilesTest {
  @TempDir Path root;
  private RocksStore source;
  private RocksStore target;
  private SnapshotFiles sent;
  private SnapshotFiles received;

  @BeforeEach
  void open() throws IOException {
    source = RocksStore.open(root.resolve("source"), SMALL);
    target = RocksStore.open(root.resolve("target"), SMALL);
    sent = SnapshotFiles.open(DirectoryStorage.open(root.resolve("sent")));
    received = SnapshotFiles.open(DirectoryStorage.open(root.resolve("received")));
    Stores.putAll(source, Stores.entries(1000, 1));
    source.commit(bytes("source"));
    source
        .purge(Stores.NO_COMMIT)
        .toCompletableFuture()
        .join(); // leaves nothing for a background compaction
    target.put(bytes("old"), bytes("value"));
    target.commit(bytes("old"));
  }

  @AfterEach
  void close() throws IOException {
    source.close();
    target.close();
    sent.close();
    received.close();
  }

  /** Transfers the files of one store to another, and returns the number of bytes sent. */
  private long install(long index, OrderedStore from, OrderedStore to) throws IOException {
    SnapshotFile snapshot;
    try (CapturedFiles captured = from.captureFiles()) {
      snapshot =
          sent.createList(index, new byte[0], captured.files(), OutputStream.nullOutputStream());
    }
    long count = 0;
    SnapshotPartReader reader = sent.partReader();
    try (FileListReceiver receiver =
        received.receiveList(
            index, snapshot.length(), snapshot.contentHash(), to.reusableFiles())) {
      byte[] part;
      do {
        part = reader.read(snapshot.name(), receiver.position(), 4096);
        count += part.length;
      } while (receiver.accept(receiver.position(), part) == null);
    }
    try (ListedState state = (ListedState) received.openToRestore(snapshot)) {
      to.restoreFiles(state.files());
    }
    return count;
  }

  @Test
  void a_second_transfer_sends_only_the_new_tables() throws IOException {
    assertThat(install(1, source, target)).isGreaterThan(1_000_000);
    target.commit(bytes("1"));
    received.deleteBefore(2);
    source.put(bytes("new"), bytes("value"));

    assertThat(install(2, source, target)).isLessThan(50_000);

    target.commit(bytes("2"));
    received.deleteBefore(3);
    assertThat(target.rollback()).isEqualTo(bytes("2"));
    assertThat(contents(target)).hasSize(1001).isEqualTo(contents(source));
    assertThat(root.resolve("source/export")).doesNotExist();
  }

  @Test
  void installed_tables_are_hard_links_and_become_durable_only_with_a_commit() throws IOException {
    install(1, source, target);
    assertThat(target.reusableFiles())
        .isNotEmpty()
        .allSatisfy(table -> assertThat(Files.getAttribute(table, "unix:nlink")).isEqualTo(2));

    assertThat(target.rollback()).isNull();
    assertThat(contents(target)).isEmpty();
  }

  @Test
  void a_table_that_was_damaged_before_it_was_hashed_is_not_sent() throws IOException {
    Path table = source.reusableFiles().get(0);
    byte[] content = Files.readAllBytes(table);
    content[100] ^= 1;
    Files.write(table, content);

    assertThatThrownBy(() -> install(1, source, target)).hasMessageContaining("cannot be verified");
  }

  @Test
  void a_rocksdb_store_installs_the_files_of_an_in_memory_store_but_not_the_reverse()
      throws IOException {
    try (MemoryStore memory = MemoryStore.open(DirectoryStorage.open(root.resolve("memory")))) {
      List.of("", "a", "ab", "z").forEach(key -> memory.put(bytes(key), bytes("of " + key)));
      assertThatThrownBy(() -> install(1, source, memory))
          .hasMessageContaining("Configure the kind of store");
      install(2, memory, target);
      assertThat(contents(target)).hasSize(4).isEqualTo(contents(memory));
    }
  }

  /**
   * Reopening a store deletes the files that it has exported for a snapshot, possibly before the
   * snapshot writer has started.
   */
  @Test
  void an_export_that_is_being_deleted_does_not_become_an_empty_snapshot() throws IOException {
    try (CapturedFiles captured = source.captureFiles()) {
      CheckpointFiles.deleteLeftovers(root.resolve("source"));
      Files.createDirectory(root.resolve("source/export"));
      assertThatThrownBy(() ->
              sent.createList(1, new byte[0], captured.files(), OutputStream.nullOutputStream()))
          .isInstanceOf(IOException.class);
    }
  }

  @Test
  void a_damaged_manifest_is_not_sent() throws IOException {
    try (var manifests = Files.newDirectoryStream(root.resolve("source/work"), "MANIFEST-*")) {
      for (Path manifest : manifests) {
        byte[] content = Files.readAllBytes(manifest);
        content[10] ^= 1;
        Files.write(manifest, content);
      }
    }

    assertThatThrownBy(() -> install(1, source, target)).hasMessageContaining("cannot be verified");
    assertThat(source.damage()).isNotNull();
    assertThat(contents(target)).hasSize(1);
  }
}
