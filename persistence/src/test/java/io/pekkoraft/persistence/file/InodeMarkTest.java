package io.pekkoraft.persistence.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Treats a marked directory with the tools of an operator. */
class InodeMarkTest {
  @TempDir Path temp;
  private Path data;

  @BeforeEach
  void a_directory_is_marked() throws IOException {
    data = Files.createDirectory(temp.resolve("data"));
    InodeMark.renew(data);
  }

  private void shell(String commands) {
    Program.of("sh", "-ec", commands).in(temp).output();
  }

  /** A file system such as ext4 gives the new files the inode numbers of the deleted ones. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "mv data old; cp -a old data",
        "mv data old; cp -r old data",
        "cp -a data copy; rm -r data; cp -a copy data",
        "cp -a data copy; rm -r data/*; cp -a copy/. data",
        "cp -a data copy; rm -r data; mv copy data",
        "tar cf copy.tar data; rm -r data; tar xf copy.tar",
        "cp -al data copy; rm -r data; mv copy data",
        "rm -r data/origin/*"
      })
  void a_copy_is_noticed_until_it_is_declared_the_original(String commands) throws IOException {
    shell(commands);
    assertThat(InodeMark.isCopy(data)).isTrue();

    InodeMark.renew(data);

    assertThat(InodeMark.isCopy(data)).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "cp -a data copy, cp -a copy/. data",
    "cp -a data copy, rm -r data/origin/*; cp -a copy/. data",
    "tar cf copy.tar data, tar xf copy.tar"
  })
  void an_earlier_copy_over_the_original_is_noticed(String save, String putBack)
      throws IOException {
    shell(save);
    InodeMark.renew(data);

    shell(putBack);

    assertThat(InodeMark.isCopy(data)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "chown -R $(id -u):$(id -g) data",
        "chmod -R go-rwx data",
        // the steps of Kubernetes for fsGroup
        "chgrp -R $(id -g) data; chmod -R ug+rwX data; find data -type d -exec chmod g+s {} +",
        "mkdir elsewhere; mv data elsewhere; mv elsewhere/data .",
        "find data -exec touch {} +",
        "cp -a data copy",
        "touch data/origin/.DS_Store"
      })
  void the_original_stays_the_original(String commands) throws IOException {
    shell(commands);
    assertThat(InodeMark.isCopy(data)).isFalse();

    InodeMark.renew(data);

    assertThat(InodeMark.isCopy(data)).isFalse();
  }

  @Test
  void a_directory_without_a_finished_mark_raises_no_alarm_and_gets_one() throws IOException {
    shell("mv data/origin data/origin.new");
    assertThat(InodeMark.isCopy(data)).isFalse();

    InodeMark.renew(data);

    shell("mv data old; cp -a old data");
    assertThat(InodeMark.isCopy(data)).isTrue();
  }
}
