package io.pekkoraft.cluster.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.persistence.file.DirectoryStorageProvider;
import io.pekkoraft.persistence.file.StorageProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClientDirectoryTest {
  private static final StorageProvider FILES = new DirectoryStorageProvider();

  @TempDir Path volume;

  @Test
  void a_missing_directory_and_a_new_volume_are_accepted_and_left_as_they_are() throws IOException {
    Path ofFileSystem = Files.createDirectory(volume.resolve("lost+found"));
    ClientDirectory.requireNoMember(FILES, volume);
    ClientDirectory.requireNoMember(FILES, volume.resolve("raft"));
    assertThat(volume.toFile().listFiles()).containsExactly(ofFileSystem.toFile());
  }

  @Test
  void a_file_in_place_of_the_directory_is_refused() throws IOException {
    Path file = Files.createFile(volume.resolve("raft"));
    assertThatThrownBy(() -> ClientDirectory.requireNoMember(FILES, file))
        .isInstanceOf(OperatorException.class)
        .hasMessageContaining("(pekko-raft.node.data-dir) cannot be read");
  }

  @Test
  void the_directory_of_a_member_is_refused() throws IOException {
    try (DataDirectory data = DataDirectory.open(FILES, volume, "shop", NodeId.of("d"), () -> 7)) {
      data.group("journal");
      data.group("coordination");
    }
    assertThatThrownBy(() -> ClientDirectory.requireNoMember(FILES, volume))
        .isInstanceOf(OperatorException.class)
        .hasMessageContaining("holds a member of [coordination, journal]")
        .hasMessageContaining("raft remove");
  }
}
