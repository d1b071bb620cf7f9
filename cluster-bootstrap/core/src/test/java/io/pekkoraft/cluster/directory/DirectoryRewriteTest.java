package io.pekkoraft.cluster.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.persistence.file.DirectoryStorageProvider;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.wal.inspection.OfflineLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the replacement of a data directory. An error message may advise the operator to delete a
 * directory only if that directory is unfinished.
 */
@Tag("slow")
class DirectoryRewriteTest {
  private static final DirectoryRewrite.Content NO_GROUP = (data, log) -> {};

  @TempDir Path directory;
  private Path target;

  @BeforeEach
  void chooseTarget() {
    target = directory.resolve("target");
  }

  private void write(DirectoryRewrite.Content content) throws IOException {
    DirectoryRewrite.write(target, "shop", NodeId.of("a"), () -> 1, content);
  }

  @Test
  void the_error_for_a_full_disk_names_the_unfinished_directory() {
    DirectoryRewrite.Content full =
        (data, log) -> {
          throw new IOException("No space left on device");
        };
    assertThatThrownBy(() -> write(full))
        .hasMessageContainingAll(target.toString(), "No space left", "delete it");
    assertThatThrownBy(() -> write(NO_GROUP)).hasMessageContaining("delete it");
  }

  @Test
  void the_error_for_too_little_space_states_the_needed_and_the_free_bytes() throws IOException {
    long huge = Long.MAX_VALUE / 2;
    DirectoryRewrite.requireRoom(target.resolve("below"), 1);
    assertThatThrownBy(() -> DirectoryRewrite.requireRoom(target.resolve("below"), huge))
        .isInstanceOf(OperatorException.class)
        .hasMessageContainingAll(
            (huge + OfflineLog.SEGMENT_SIZE) + " bytes", directory + " has ", "free some space");
  }

  @Test
  void the_error_for_an_unusable_group_directory_advises_deleting_the_unfinished_target() {
    DirectoryRewrite.Content refused =
        (data, log) -> {
          Files.createFile(target.resolve(DataDirectory.GROUP + "orders"));
          GroupDirectory unused = data.group("orders");
        };
    assertThatThrownBy(() -> write(refused))
        .isInstanceOf(IOException.class)
        .hasMessageContainingAll(target + " is unfinished", "delete it");
  }

  @Test
  void files_left_by_an_attempt_on_a_full_disk_do_not_block_a_retry() throws IOException {
    Files.createDirectory(target);
    Files.createFile(target.resolve("lock"));
    Files.createFile(target.resolve("IDENTITY.new"));
    write(NO_GROUP);
    assertThat(target.resolve("IDENTITY")).isNotEmptyFile();
  }

  @Test
  void the_error_for_a_locked_directory_does_not_advise_deleting_it() throws IOException {
    Storage taken = new DirectoryStorageProvider().open(target);
    try (taken) {
      assertThatThrownBy(() -> write(NO_GROUP))
          .isInstanceOf(OperatorException.class)
          .hasMessageContaining("is in use")
          .hasMessageNotContaining("delete");
    }
  }

  @Test
  void the_error_for_a_finished_directory_does_not_advise_deleting_it() throws IOException {
    write(NO_GROUP);
    assertThatThrownBy(() -> write(NO_GROUP))
        .hasMessageContaining("is not empty")
        .hasMessageNotContaining("delete");
  }

  @Test
  void the_error_for_a_leftover_temporary_directory_advises_deleting_it() throws IOException {
    target = directory.resolve("a.anew");
    write(NO_GROUP);
    assertThatThrownBy(() -> new DirectoryRewrite(directory.resolve("a")).replace(into -> {}))
        .hasMessageContainingAll(target + " is unfinished", "delete it");
  }

  @Test
  void a_finished_target_with_a_temporary_name_is_not_treated_as_a_leftover() throws IOException {
    target = directory.resolve("mine.anew");
    write(NO_GROUP);
    assertThatThrownBy(() -> write(NO_GROUP))
        .hasMessageContaining("is not empty")
        .hasMessageNotContaining("delete");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_replacement_can_be_repeated_after_an_interruption_but_is_refused_while_another_one_runs(
      boolean isVolume) throws IOException {
    writeWith(target, "old");
    DirectoryRewrite rewrite = new DirectoryRewrite(target, isVolume);
    DirectoryRewrite.Content interrupted =
        (data, log) -> {
          Files.createFile(data.path().resolve("half"));
          assertThatThrownBy(() -> rewrite.replace(into -> {})).hasMessageContaining("wait until");
          throw new IOException("interrupted");
        };
    assertThatThrownBy(() ->
            rewrite.replace(
                into -> DirectoryRewrite.write(into, "shop", NodeId.of("a"), () -> 1, interrupted)))
        .isInstanceOf(IOException.class);

    rewrite.replace(into -> writeWith(into, "new"));

    assertThat(names(target)).contains("new").doesNotContain("old", "half", "UNFINISHED");
  }

  @ParameterizedTest
  @ValueSource(strings = {"new", "empty", "renamed", "volume"})
  void an_interrupted_thread_removes_what_it_has_written(String way) throws IOException {
    boolean replaces = way.equals("renamed") || way.equals("volume");
    if (replaces) {
      writeWith(target, "old");
    } else if (way.equals("empty")) {
      Files.createFile(Files.createDirectory(target).resolve("lock"));
    }
    List<Path> before = tree();
    DirectoryRewrite.Writing interrupted =
        into ->
            DirectoryRewrite.write(
                into,
                "shop",
                NodeId.of("a"),
                () -> 1,
                (data, log) -> Thread.currentThread().interrupt());
    try {
      assertThatThrownBy(
              () -> {
                if (replaces) {
                  new DirectoryRewrite(target, way.equals("volume")).replace(interrupted);
                } else {
                  interrupted.write(target);
                }
              })
          .hasMessageContaining("nothing was changed");
    } finally {
      assertThat(Thread.interrupted()).isTrue();
    }
    assertThat(tree()).isEqualTo(before);
  }

  private List<Path> tree() throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.sorted().toList();
    }
  }

  private static void writeWith(Path into, String name) throws IOException {
    DirectoryRewrite.write(
        into, "shop", NodeId.of("a"), () -> 1, (data, log) -> Files.createFile(into.resolve(name)));
  }

  private static List<String> names(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.map(file -> String.valueOf(file.getFileName())).toList();
    }
  }

  @Test
  void replacing_the_content_of_a_volume_keeps_the_old_content_in_subdirectories()
      throws IOException {
    writeWith(target, "first");
    Files.createDirectory(target.resolve("lost+found"));
    DirectoryRewrite volume = new DirectoryRewrite(target, true);
    volume.replace(into -> writeWith(into, "second"));
    assertThat(volume.kept()).isEqualTo(target.resolve("kept-2"));
    volume.replace(into -> writeWith(into, "third"));

    assertThat(names(directory)).containsExactly("target");
    assertThat(names(target))
        .containsOnly("IDENTITY", "journal", "lock", "lost+found", "third", "kept-1", "kept-2");
    assertThat(names(target.resolve("kept-1"))).containsOnly("IDENTITY", "journal", "first");
    assertThat(names(target.resolve("kept-2"))).containsOnly("IDENTITY", "journal", "second");
  }

  @Test
  void the_error_for_a_failed_volume_swap_says_that_the_next_start_finishes_the_swap()
      throws IOException {
    writeWith(target, "old");
    Path inTheWay = target.resolve(VolumeSwap.LEAVING).resolve("old");
    DirectoryRewrite.Writing obstructed =
        into -> {
          writeWith(into, "new");
          Files.createDirectories(inTheWay);
        };
    assertThatThrownBy(() -> new DirectoryRewrite(target, true).replace(obstructed))
        .hasMessageContainingAll(inTheWay.toString(), "delete nothing", "next start");

    Files.delete(inTheWay);
    VolumeSwap.finishInterrupted(target);
    assertThat(names(target)).containsOnly("IDENTITY", "journal", "lock", "new", "kept-1");
    assertThat(names(target.resolve("kept-1"))).containsOnly("IDENTITY", "journal", "old");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7, 8})
  void a_node_finishes_a_volume_swap_that_was_interrupted_after_some_renames(int done)
      throws IOException {
    List<String> renames =
        List.of(
            "IDENTITY anew.leaving/IDENTITY",
            "journal anew.leaving/journal",
            "old anew.leaving/old",
            "anew anew.arriving",
            "anew.leaving kept-1",
            "anew.arriving/IDENTITY IDENTITY",
            "anew.arriving/journal journal",
            "anew.arriving/new new");
    writeWith(target, "old");
    writeWith(target.resolve(VolumeSwap.NEW), "new");
    Files.createDirectory(target.resolve(VolumeSwap.LEAVING));
    for (String rename : renames.subList(0, done)) {
      String[] names = rename.split(" ", -1);
      Files.move(target.resolve(names[0]), target.resolve(names[1]));
    }

    DataDirectory.open(new DirectoryStorageProvider(), target, "shop", NodeId.of("a"), () -> 2)
        .close();

    assertThat(names(target)).containsOnly("IDENTITY", "journal", "lock", "new", "kept-1");
    assertThat(names(target.resolve("kept-1"))).containsOnly("IDENTITY", "journal", "old");
  }

  @ParameterizedTest
  @ValueSource(strings = {"filled", "renamed", "volume"})
  @EnabledIfSystemProperty(named = "user.name", matches = "root")
  void files_that_root_writes_belong_to_the_owner_of_the_directory(String way) throws IOException {
    Files.createDirectory(target);
    Files.setAttribute(target, "unix:uid", 1500);
    Files.setAttribute(target, "unix:gid", 1600);

    write(NO_GROUP);
    if (!way.equals("filled")) {
      new DirectoryRewrite(target, way.equals("volume"))
          .replace(into -> DirectoryRewrite.write(into, "shop", NodeId.of("a"), () -> 2, NO_GROUP));
    }

    try (Stream<Path> files = Files.walk(target)) {
      for (Path file : files.toList()) {
        assertThat(Files.readAttributes(file, "unix:uid,gid"))
            .as("%s", file)
            .isEqualTo(Map.of("uid", 1500, "gid", 1600));
      }
    }
  }
}
