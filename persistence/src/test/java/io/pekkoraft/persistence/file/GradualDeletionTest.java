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

/** A large file is freed in steps, unless somebody still needs its bytes. */
class GradualDeletionTest {
  private static final long SIZE = 3 * DirectoryStorage.FREED_AT_ONCE;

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
  void one_step_is_left_for_the_end_once_its_readers_have_closed_it() throws IOException {
    storage.openForReading("large").close();
    try (RandomAccessFile unknown =
        new RandomAccessFile(directory.resolve("large").toFile(), "r")) {
      storage.deleteGradually("large");
      assertThat(unknown.length()).isEqualTo(DirectoryStorage.FREED_AT_ONCE);
    }
    assertThat(storage.list()).isEmpty();
    storage.deleteGradually("large");
  }

  @Test
  void a_reader_reads_it_to_its_end() throws IOException {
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
  void a_hard_link_keeps_all_of_it() throws IOException {
    Path link = Files.createLink(directory.resolve("link"), directory.resolve("large"));
    storage.deleteGradually("large");
    assertThat(storage.list()).containsExactly("link");
    assertThat(link).hasSize(SIZE);
  }
}
