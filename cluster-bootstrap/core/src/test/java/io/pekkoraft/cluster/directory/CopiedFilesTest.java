package io.pekkoraft.cluster.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.persistence.file.DirectoryStorageProvider;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.StorageProvider;
import io.pekkoraft.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A process starts and stops on a real directory, which has one group. */
class CopiedFilesTest {
  private final StorageProvider provider = new DirectoryStorageProvider();

  @TempDir Path temp;
  private Path data;

  @BeforeEach
  void a_directory_has_a_group() throws IOException {
    data = temp.resolve("data");
    Files.createDirectories(data.resolve(DataDirectory.GROUP + "g"));
    assertThat(run("true")).isFalse();
  }

  private void shell(String commands) {
    Program.of("sh", "-ec", commands).in(temp).output();
  }

  /** Returns whether the member has started in doubt. */
  private boolean run(String meanwhile) throws IOException {
    try (Storage files = provider.open(data)) {
      CopiedFiles copied = CopiedFiles.open(provider, data, files);
      boolean isInDoubt = copied.of("g", Runnable::run).isCopy();
      shell(meanwhile);
      copied.close();
      return isInDoubt;
    }
  }

  @Test
  void a_process_does_not_take_a_copy_that_was_put_back_under_it_for_the_original()
      throws IOException {
    shell("cp -a data copy");

    assertThat(run("cp -a copy/. data")).isFalse();

    assertThat(run("true")).isTrue();
  }

  @Test
  void a_new_member_inherits_no_doubt_from_the_copy_that_it_replaces() throws IOException {
    try (DataDirectory original = open("original")) {
      original.group("replaced").markStarted();
      original.group("kept").markStarted();
    }
    shell("cp -a original copy");

    try (DataDirectory copy = open("copy")) {
      assertThat(copy.origin("replaced", Runnable::run).isCopy()).isTrue();
      copy.replaceMember("replaced");
      assertThat(copy.origin("replaced", Runnable::run).isCopy()).isFalse();
    }

    try (DataDirectory restarted = open("copy")) {
      assertThat(restarted.origin("replaced", Runnable::run).isCopy()).isFalse();
      assertThat(restarted.origin("kept", Runnable::run).isCopy()).isTrue();
    }
  }

  private DataDirectory open(String name) {
    var claim = new Ownership.Claim("demo", NodeId.of("a"), false, false);
    return DataDirectory.open(provider, temp.resolve(name), claim, new Random(1)::nextLong);
  }

  @Test
  void the_doubt_ends_when_the_operator_deletes_the_markers_although_the_inodes_change_again()
      throws IOException {
    String remount = "rm -rf old; mv data old; cp -a old data";
    shell(remount);
    assertThat(run("true")).isTrue();
    shell("rm data/COPIED-*; " + remount);
    assertThat(run("true")).isTrue();

    shell("rm -r data/COPIED-* data/origin; " + remount);

    assertThat(run("true")).isFalse();
  }
}
