package io.pekkoraft.testkit.fullstack;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.testkit.fullstack.storage.SimulatedDirectory;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * The simulation has no operation that removes a directory. Instead, a directory counts as deleted
 * once all its files are deleted and a crash can no longer bring any of them back.
 */
class EmptiedDirectoryTest {
  @Test
  void a_directory_is_there_until_the_deletion_of_its_last_file_is_durable() throws IOException {
    SimulatedDirectory directory = SimulatedDirectory.of(Map.of("snapshot", new byte[1]));
    try (Storage files = directory.opened("/snapshots", SimulatedDirectory.Guard.NONE)) {
      files.delete("snapshot");
      assertThat(directory.holdsAnything()).isTrue();
      files.syncDirectory();
      assertThat(directory.holdsAnything()).isFalse();
    }
  }
}
