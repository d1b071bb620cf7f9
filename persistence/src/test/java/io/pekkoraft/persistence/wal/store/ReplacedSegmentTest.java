package io.pekkoraft.persistence.wal.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.persistence.file.DirectoryStorageProvider;
import io.pekkoraft.persistence.file.InodeMark;
import io.pekkoraft.persistence.file.StorageProvider;
import io.pekkoraft.persistence.file.StoreDirectories;
import io.pekkoraft.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A copy is put back although the directory's mark has not been renewed since it was made. */
class ReplacedSegmentTest {
  /** The steps of rsync for a file that has changed. It leaves all other files alone. */
  private static final String PUT_BACK =
      "for file in data/journal/*.wal; do cp -a $file copy; mv copy $file; done";

  private final StorageProvider provider = new DirectoryStorageProvider();

  @TempDir Path temp;
  private Path data;

  @BeforeEach
  void a_marked_directory_gets_a_log() throws IOException {
    data = Files.createDirectory(temp.resolve("data"));
    provider.markOriginal(data);
    openLog();
  }

  private void openLog() throws IOException {
    SteppedStore log =
        SteppedStore.open(any -> provider.open(data.resolve(StoreDirectories.JOURNAL)));
    log.run();
    log.store().close();
  }

  private void shell(String commands) {
    Program.of("sh", "-ec", commands).in(temp).output();
  }

  @Test
  void a_replaced_segment_makes_a_copy_until_the_directory_is_declared_the_original()
      throws IOException {
    for (int i = 0; i < 2; i++) {
      assertThat(provider.isCopy(data)).isFalse();
      shell(PUT_BACK);
      assertThat(provider.isCopy(data)).isTrue();
      provider.markOriginal(data);
    }
  }

  @Test
  void a_log_that_begins_again_with_the_same_names_is_no_copy() throws IOException {
    shell("mv data/journal lost");
    assertThat(provider.isCopy(data)).isFalse();

    openLog();

    assertThat(provider.isCopy(data)).isFalse();
  }

  @Test
  void the_mark_forgets_the_segments_that_are_gone() throws IOException {
    Path mark = data.resolve(InodeMark.NAME);
    shell("touch data/origin/00000000000000ff.wal-1");

    shell("rm -r data/journal");
    openLog();

    assertThat(mark).isDirectoryNotContaining("glob:**ff.wal-1");
  }
}
