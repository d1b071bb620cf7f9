package io.pekkoraft.persistence.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DirectorySettingTest {

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'/var/lib/raft'",
        "\"/var/lib/raft\"",
        "~/raft",
        "${VOLUME}",
        "$VOLUME/raft",
        "/var/lib/raft-$(POD_NAME)/data",
        "%VOLUME%/raft",
        "{{ .Values.volume }}",
        " /var/lib/raft",
        "/var/lib/raft\r"
      })
  void a_store_refuses_quotation_marks_and_variables_in_its_directory(String text) {
    Config own = ConfigFactory.parseMap(Map.of("directory", text));
    assertThatThrownBy(() -> StoreDirectories.of(own, ConfigFactory.empty(), "log", "journal"))
        .hasMessageStartingWith("log.directory is '" + text + "': ");

    Config none = ConfigFactory.parseMap(Map.of("directory", ""));
    Config all = ConfigFactory.parseMap(Map.of(StoreDirectories.DATA_DIR, text));
    assertThatThrownBy(() -> StoreDirectories.of(none, all, "log", "journal"))
        .hasMessageStartingWith(StoreDirectories.DATA_DIR);
  }

  @Test
  void such_a_name_is_accepted_if_a_directory_has_it(@TempDir Path root) throws IOException {
    Path below = Files.createDirectory(root.resolve("${VOLUME}")).resolve("raft");
    assertThat(DirectorySetting.parse("it", below.toString())).isEqualTo(below);
  }

  @Test
  void an_ordinary_path_becomes_absolute() {
    assertThat(DirectorySetting.parse("it", "Ann's data/100%"))
        .isEqualTo(Path.of("Ann's data/100%").toAbsolutePath());
  }
}
