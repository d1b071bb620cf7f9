package io.pekkoraft.cluster.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.cluster.config.Development;
import io.pekkoraft.persistence.file.DirectoryStorage;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses a ZIP file system in place of Windows, because neither has POSIX permissions. */
class WindowsDirectoryTest {
  @TempDir Path parent;

  @Test
  void a_file_system_without_posix_permissions_is_accepted_only_in_development_mode()
      throws IOException {
    try (FileSystem files =
        FileSystems.newFileSystem(parent.resolve("disk.zip"), Map.of("create", "true"))) {
      Path data = files.getPath("/target/pekko-raft");
      assertThatThrownBy(() -> LocalDirectory.prepare(data))
          .hasMessageContaining("pekko-raft-dev.conf");

      Development.accept(data);
      LocalDirectory.prepare(data);
      DirectoryStorage.sync(data);
      assertThat(data).isDirectory();
    }
  }
}
