package io.pekkoraft.cluster.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.coordination.SessionId;
import io.pekkoraft.persistence.file.DirectoryStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SessionsFileTest {
  private static final String HERE = "pekko://s@h:1";

  @TempDir Path data;

  private SessionsFile file;

  @BeforeEach
  void open() throws IOException {
    file = new SessionsFile(DirectoryStorage.open(data));
  }

  @Test
  void beginning_a_session_returns_the_earlier_sessions() {
    assertThat(file.begin(new SessionId(HERE, -5))).isEmpty();
    assertThat(file.begin(new SessionId(HERE, 7))).containsExactly(-5L);
    assertThat(file.begin(new SessionId(HERE, 3))).containsExactly(-5L, 7L);
  }

  @Test
  void beginning_a_session_does_not_return_the_sessions_of_another_address() {
    file.begin(new SessionId(HERE, 1));
    assertThat(file.begin(new SessionId("pekko://s@elsewhere:1", 2))).isEmpty();
    assertThat(file.begin(new SessionId(HERE, 3))).containsExactly(1L);
  }

  @Test
  void only_the_newest_sessions_are_kept() {
    for (int bootId = 1; bootId <= 20; bootId++) {
      file.begin(new SessionId(HERE, bootId));
    }
    assertThat(file.begin(new SessionId(HERE, 99))).hasSize(16).startsWith(5L).endsWith(20L);
  }

  @Test
  void a_damaged_file_is_ignored_and_replaced() throws IOException {
    file.begin(new SessionId(HERE, 1));
    Path path = data.resolve("SESSIONS");
    Files.writeString(path, Files.readString(path).replace("0001", "0002"));
    assertThat(file.begin(new SessionId(HERE, 3))).isEmpty();
    assertThat(file.begin(new SessionId(HERE, 4))).containsExactly(3L);
  }
}
