package io.pekkoraft.persistence.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Before a large file is deleted, it is truncated in steps, unless it has a reader or another hard
 * link.
 */
class GradualDeletionTest {
  private static final long SIZE = 3 * DirectoryStorage.TRUNCATE_STEP_BYTES;

  @TempDir Path directory;
  private Storage storage;

  @BeforeEach
  void write() throws IOException {
    storage = DirectoryStorage.open(directory);
    try (StorageFile file = storage.create("large")) {
      file.write(SIZE - 1, new byte[] {7}, 0, 1);
    }
  }

  @AfterEach
  void close() throws IOException {
    storage.close();
  }

  @Test
  void a_file_without_readers_is_truncated_to_the_size_of_one_step_and_then_deleted()
      throws IOException {
    storage.openForReading("large").close();
    try (RandomAccessFile untracked =
        new RandomAccessFile(directory.resolve("large").toFile(), "r")) {
      storage.deleteGradually("large");
      assertThat(untracked.length()).isEqualTo(DirectoryStorage.TRUNCATE_STEP_BYTES);
    }
    assertThat(storage.list()).isEmpty();
    storage.deleteGradually("large");
  }

  @Test
  void a_file_with_an_open_reader_is_not_truncated() throws IOException {
    try (StorageFile backup = storage.openForReading("large")) {
      StorageFile other = storage.openForReading("large");
      other.close();
      other.close();
      storage.deleteGradually("large");
      assertThat(backup.size()).isEqualTo(SIZE);
    }
    assertThat(storage.list()).isEmpty();
  }

  @Test
  void a_file_with_another_hard_link_is_not_truncated() throws IOException {
    Path link = Files.createLink(directory.resolve("link"), directory.resolve("large"));
    storage.deleteGradually("large");
    assertThat(storage.list()).containsExactly("link");
    assertThat(link).hasSize(SIZE);
  }
}
