package io.pekkoraft.cluster.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pekkoraft.cluster.Damage;
import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.cluster.Release;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.persistence.file.DirectoryStorageProvider;
import io.pekkoraft.persistence.file.DurableText;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.StorageProvider;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class DataDirectoryTest {
  private static final StorageProvider FILES = new DirectoryStorageProvider();

  @TempDir Path temporary;

  @Test
  void a_new_directory_has_owner_only_permissions_and_keeps_its_incarnation() throws IOException {
    Path path = temporary.resolve("parent/data");
    try (DataDirectory data = open(path, "a", 0xCAFE)) {
      assertThat(data.owner()).isEqualTo(new LocalNode("demo", NodeId.of("a"), 0xCAFE, false));
    }
    assertThat(permissions(path)).isEqualTo("rwx------");
    assertThat(permissions(path.resolve("IDENTITY"))).isEqualTo("rw-------");
    assertThat(path.resolve("IDENTITY.new")).doesNotExist();
    try (DataDirectory again = open(path, "a", 7)) {
      assertThat(again.owner().incarnation()).isEqualTo(0xCAFE);
    }
  }

  @Test
  void a_group_directory_is_reported_as_new_only_once_even_if_it_was_not_marked_as_started()
      throws IOException {
    try (DataDirectory data = open(temporary.resolve("data"), "a", 1)) {
      assertThat(data.group("counter").isNew()).isTrue();
      assertThat(data.group("counter").isNew()).isFalse();
    }
  }

  /**
   * On case-insensitive storage, the groups 'counter' and 'Counter' share one directory. If the
   * deletion of 'counter' stayed pending, 'Counter' would find the old files, and the deletion
   * would later remove the new ones.
   */
  @Test
  void a_group_is_fully_deleted_before_its_name_is_reused_with_other_capitalization()
      throws IOException {
    Path path = temporary.resolve("data");
    try (DataDirectory data = open(path, "a", 1)) {
      data.group("counter").markStarted();
      data.markDeleted("counter");
    }
    assumeTrue(
        !LocalDirectory.ignoresCase(path), "the name is refused on case-insensitive storage");
    try (DataDirectory data = open(path, "a", 2)) {
      assertThat(data.group("Counter").wasStarted()).isFalse();
      assertThat(path.resolve("group-counter/STARTED")).doesNotExist();
    }
  }

  /**
   * If such a name were accepted, the new group would use the existing group's snapshots, or
   * overwrite that group's deletion marker.
   */
  @Test
  void group_names_that_differ_only_in_case_are_rejected_on_a_case_insensitive_disk()
      throws IOException {
    Path path = temporary.resolve("data");
    try (DataDirectory data = open(path, "a", 1)) {
      if (!Files.exists(path.resolve("identity"))) { // Imitates a case-insensitive disk.
        Files.createLink(path.resolve("identity"), path.resolve("IDENTITY"));
      }
      data.group("counter").markStarted();
      refused(() -> data.group("Counter"), "differs only in case from 'counter'");
      assertThat(data.group("counter").wasStarted()).isTrue();

      data.markDeleted("counter");
      data.removeDeletedFiles("counter");
      refused(() -> data.group("Counter"), "differs only in case from 'counter'");
      assertThat(data.group("counter").followsDeleted()).isTrue();
    }
  }

  /** A group's files are deleted on a separate thread, which may outlive the actor system. */
  @Test
  void a_deletion_does_not_continue_after_the_directory_is_closed() throws IOException {
    Path path = temporary.resolve("data");
    DataDirectory ended = open(path, "a", 1);
    ended.group("counter").markStarted();
    ended.markDeleted("counter");
    DeletionFile deletion = ended.unfinishedDeletions().values().iterator().next();
    ended.close();
    try (DataDirectory next = open(path, "a", 2)) {
      next.group("counter").markStarted();
    }

    Throwable removal = catchThrowable(() -> ended.removeDeletedFiles("counter"));
    assertThat(path.resolve("group-counter/STARTED")).exists();
    assertThat(removal).hasMessageContaining("closed");
    assertThatThrownBy(() -> ended.markDeleted("counter")).hasMessageContaining("closed");
    assertThatThrownBy(() -> ended.logsErased("counter", deletion)).hasMessageContaining("closed");
  }

  @Test
  void a_different_node_id_or_cluster_name_is_rejected() throws IOException {
    Path path = temporary.resolve("data");
    open(path, "a", 1).close();
    refused(() -> open(path, "b", 2), "belongs to the node 'a', not 'b'");
    refused(
        () -> DataDirectory.open(FILES, path, "prod", NodeId.of("a"), () -> 2),
        "belongs to the cluster 'demo', not 'prod'");
    open(path, "a", 3).close();
  }

  @Test
  void a_directory_cannot_be_opened_while_it_is_in_use() throws IOException {
    Path path = temporary.resolve("data");
    try (DataDirectory first = open(path, "a", 1)) {
      assertThat(first.path()).isEqualTo(path);
      refused(() -> open(path, "a", 1), "is in use by another process");
    }
    open(path, "a", 1).close();
  }

  @Test
  void a_data_directory_that_is_or_contains_a_symbolic_link_is_refused() throws IOException {
    Path real = Files.createDirectory(temporary.resolve("real"));
    Path link = Files.createSymbolicLink(temporary.resolve("link"), real);
    refused(() -> open(link, "a", 1), "is a symbolic link");
    Path data = temporary.resolve("data");
    open(data, "a", 1).close();
    Files.createSymbolicLink(data.resolve("journal"), real);
    refused(() -> open(data, "a", 1), "'journal'");
  }

  @Test
  void a_link_in_a_parent_path_is_followed_and_both_paths_share_the_lock() throws IOException {
    Path real = Files.createDirectory(temporary.resolve("real"));
    Path link = Files.createSymbolicLink(temporary.resolve("link"), real);
    try (DataDirectory data = open(link.resolve("deep/data"), "a", 1)) {
      assertThat(data.owner().incarnation()).isEqualTo(1);
      assertThat(real.resolve("deep/data/IDENTITY")).isRegularFile();
      refused(() -> open(real.resolve("deep/data"), "a", 1), "is in use by another process");
    }
    open(real.resolve("deep/data"), "a", 2).close();
  }

  @Test
  void dot_segments_are_normalized_but_rejected_after_a_link() throws IOException {
    Path elsewhere = Files.createDirectories(temporary.resolve("elsewhere/deep"));
    Path link = Files.createSymbolicLink(temporary.resolve("link"), elsewhere);
    refused(() -> open(link.resolve("../data"), "a", 1), "'..' behind a symbolic link, '" + link);
    assertThat(temporary.resolve("data")).doesNotExist();
    try (DataDirectory data = open(elsewhere.resolve("../.././data"), "a", 1)) {
      assertThat(data.path()).isEqualTo(temporary.resolve("data"));
      refused(() -> open(temporary.resolve("data"), "a", 1), "is in use by another process");
    }
  }

  /** Skipped for root, which can write to every directory. */
  @Test
  void the_error_for_a_directory_of_another_user_names_the_owner() throws IOException {
    Path foreign = Path.of("/srv");
    assumeTrue(
        Files.isDirectory(foreign) && !Files.isWritable(foreign),
        "the test needs /srv and a user other than root");
    refused(
        () -> open(foreign, "a", 1),
        "belongs to the user '" + Files.getOwner(foreign) + "', and this process may not");
  }

  @Test
  void a_directory_with_unrelated_files_is_refused_and_left_unchanged() throws IOException {
    Path home = Files.createDirectory(temporary.resolve("home"));
    Files.setPosixFilePermissions(home, PosixFilePermissions.fromString("rwxr-xr-x"));
    Files.createFile(home.resolve("letters"));
    refused(() -> open(home, "a", 1), "'letters' is there");
    assertThat(permissions(home)).isEqualTo("rwxr-xr-x");
    refused(() -> open(home.resolve("letters"), "a", 1), "is not a directory");
  }

  @Test
  void a_partly_written_identity_is_ignored() throws IOException {
    Path path = Files.createDirectory(temporary.resolve("data"));
    Files.writeString(path.resolve("IDENTITY.new"), "pekko-raft da");
    try (DataDirectory data = open(path, "a", 5)) {
      assertThat(data.owner().incarnation()).isEqualTo(5);
    }
  }

  @Test
  void the_directory_records_which_groups_were_started() throws IOException {
    Path path = temporary.resolve("data");
    try (DataDirectory data = open(path, "a", 5)) {
      assertThat(data.group("kv").wasStarted()).isFalse();
      data.group("kv").markStarted();
    }
    try (DataDirectory data = open(path, "a", 5)) {
      assertThat(data.group("kv").wasStarted()).isTrue();
      GroupDirectory other = data.group("other");
      assertThat(other.wasStarted()).isFalse();
      Files.createFile(other.snapshots().resolve("snapshot-of-a-member"));
      assertThat(data.group("other").wasStarted()).isTrue();
      assertThat(data.group("..").snapshots()).isEqualTo(path.resolve("group-../snapshots"));
    }
    assertThat(permissions(path.resolve("group-kv"))).isEqualTo("rwx------");
  }

  private static DataDirectory open(Path path, LongSupplier random) {
    return DataDirectory.open(FILES, path, "demo", NodeId.of("a"), random);
  }

  @Test
  void replacing_a_member_changes_the_incarnation_of_its_group_only() throws IOException {
    Path path = temporary.resolve("data");
    AtomicLong drawn = new AtomicLong(0x77_0000_0005L);
    GroupDirectory renewed;
    try (DataDirectory data = open(path, drawn::get)) {
      data.group("kv").markStarted();
      Files.writeString(data.group("kv").snapshots().resolve("snapshot-1"), "all that it had");
      data.group("other").markStarted();
      drawn.set(0x99_0000_0006L);
      data.replaceMember("kv");
      renewed = data.group("kv");
      assertThat(renewed.wasStarted()).isFalse();
      assertThat(renewed.isLater()).isTrue();
      assertThat(renewed.identity().incarnation()).isEqualTo(0x99_0000_0005L);
      assertThat(data.setAside("kv")).containsExactly("set-aside-kv-0000007700000005");
      assertThat(path.resolve("set-aside-kv-0000007700000005/snapshots/snapshot-1"))
          .hasContent("all that it had");
    }
    try (DataDirectory data = open(path, () -> 1)) {
      assertThat(data.group("kv").identity()).isEqualTo(renewed.identity());
      assertThat(data.group("other").identity().incarnation()).isEqualTo(0x77_0000_0005L);
      assertThat(data.group("other").isLater()).isFalse();
      assertThat(data.group("other").wasStarted()).isTrue();
    }
  }

  @Test
  void a_new_member_gets_its_directory_only_when_its_incarnation_is_on_disk() throws IOException {
    Path path = temporary.resolve("data");
    AtomicLong drawn = new AtomicLong(5);
    long incarnation;
    try (DataDirectory data = open(path, () -> drawn.addAndGet(1L << 32))) {
      data.group("kv").markStarted();
      Path inTheWay = path.resolve(IncarnationsFile.NAME);
      Files.deleteIfExists(inTheWay);
      Files.createDirectory(inTheWay);
      assertThatThrownBy(() -> data.replaceMember("kv")).isInstanceOf(IOException.class);
      Files.delete(inTheWay);

      incarnation = data.group("kv").identity().incarnation();
    }
    try (DataDirectory data = open(path, () -> 1)) {
      assertThat(data.identity("kv").incarnation()).isEqualTo(incarnation);
    }
  }

  @Test
  void repeated_data_loss_in_a_group_requires_an_operator() throws IOException {
    Path path = temporary.resolve("data");
    AtomicLong drawn = new AtomicLong(5);
    try (DataDirectory data = open(path, () -> drawn.addAndGet(1L << 32))) {
      for (int i = 0; i < 3; i++) {
        data.replaceMember("kv"); // the group has no data to set aside yet
        data.group("kv").markStarted();
        data.replaceMember("kv");
      }
      data.group("kv").markStarted();
      refused(() -> data.replaceMember("kv"), "lost the group 'kv' several times");
      assertThat(data.setAside("kv")).hasSize(3);
      assertThat(data.group("kv").wasStarted()).isTrue();
    }
  }

  @Test
  void every_changed_byte_of_the_identity_is_noticed() throws IOException {
    Path path = temporary.resolve("data");
    open(path, "a", 0x1234_5678_9abc_def0L).close();
    byte[] bytes = Files.readAllBytes(path.resolve("IDENTITY"));
    for (int i = 0; i < bytes.length - 1; i++) {
      byte[] changed = bytes.clone();
      changed[i] ^= 1;
      Files.write(path.resolve("IDENTITY"), changed);
      assertThatThrownBy(() -> open(path, "a", 1)).hasMessageContaining("a damaged IDENTITY");
    }
  }

  private static DataDirectory comeBack(Path path, String cluster, String node) {
    Ownership.Claim claim = new Ownership.Claim(cluster, NodeId.of(node), false, true);
    return DataDirectory.open(FILES, path, claim, new Random(1)::nextLong);
  }

  @ParameterizedTest
  @EnumSource
  void the_log_identifies_the_owner_of_a_directory_whose_identity_file_is_damaged(Damage damage)
      throws IOException {
    Release.V0_1_0.unpack("nodes.zip", temporary);
    Path path = temporary.resolve("a");
    damage.to(path.resolve("IDENTITY"));
    Map<String, String> before = LostMajorityTest.contents(path);
    refused(() -> comeBack(path, "stored", "b"), "belongs to the node 'a', not 'b'");
    refused(() -> comeBack(path, "prod", "a"), "belongs to the cluster 'stored', not 'prod'");
    assertThat(LostMajorityTest.contents(path)).isEqualTo(before);
    try (DataDirectory data = comeBack(path, "stored", "a")) {
      assertThat(data.group("kv").isLater()).isTrue();
    }
    assertThat(LostMajorityTest.contents(path).values()).containsAll(before.values());
  }

  @Test
  void without_a_local_log_a_damaged_identity_file_is_accepted_only_if_it_still_names_the_node()
      throws IOException {
    Path path = temporary.resolve("data");
    open(path, "a", 1).close();
    Files.writeString(path.resolve("IDENTITY"), "?", StandardOpenOption.APPEND);
    refused(() -> comeBack(path, "demo", "b"), "no log in it identifies its owner");
    comeBack(path, "demo", "a").close();
  }

  @ParameterizedTest
  @CsvSource({"IDENTITY, data directory", "INCARNATIONS, incarnations"})
  void a_file_in_a_newer_format_is_not_treated_as_damaged(String file, String what)
      throws IOException {
    Release.V0_1_0.unpack("nodes.zip", temporary);
    Path path = temporary.resolve("a");
    Files.writeString(
        path.resolve(file), DurableText.withChecksum("pekko-raft " + what + ", format 2\n"));
    Map<String, String> before = LostMajorityTest.contents(path);
    refused(() -> comeBack(path, "stored", "a"), "a newer version (" + file);
    assertThat(LostMajorityTest.contents(path)).isEqualTo(before);
  }

  /** A killed process may leave an unsynced directory entry, which a power loss would remove. */
  @Test
  void a_directory_is_synced_before_files_of_an_earlier_process_are_used() throws IOException {
    Path path = temporary.resolve("data");
    try (DataDirectory data = open(path, "a", 5)) {
      data.group("kv").markStarted();
    }
    List<Path> durable = new ArrayList<>();
    StorageProvider recordingSyncs =
        directory -> recordingSyncs(FILES.open(directory), directory, durable);
    try (DataDirectory data =
        DataDirectory.open(recordingSyncs, path, "demo", NodeId.of("a"), () -> 6)) {
      assertThat(data.owner().incarnation()).isEqualTo(5);
      assertThat(durable).containsExactly(path);
      assertThat(data.group("kv").wasStarted()).isTrue();
      assertThat(durable).containsExactly(path, path.resolve("group-kv"));
    }
  }

  @Test
  void no_file_of_a_group_is_removed_before_its_deletion_is_durable() throws IOException {
    Path path = temporary.resolve("data");
    AtomicBoolean fails = new AtomicBoolean(true);
    StorageProvider failing = directory -> failingToMark(FILES.open(directory), fails);
    try (DataDirectory data =
        DataDirectory.open(failing, path, "demo", NodeId.of("a"), new Random(1)::nextLong)) {
      data.group("kv").markStarted();
      assertThatThrownBy(() -> data.markDeleted("kv")).isInstanceOf(IOException.class);

      refused(() -> data.group("kv"), "the disk is full");
      assertThat(path.resolve("group-kv/STARTED")).exists();
      assertThat(path.resolve("INCARNATIONS")).doesNotExist();

      fails.set(false);
      assertThat(data.group("kv").wasStarted()).isFalse();
      assertThat(path.resolve("DELETED-kv.txt")).exists();
    }
  }

  /** Wraps the storage so that creating a deletion marker throws while {@code fails} is true. */
  private static Storage failingToMark(Storage files, AtomicBoolean fails) {
    return (Storage)
        Proxy.newProxyInstance(
            Storage.class.getClassLoader(),
            new Class<?>[] {Storage.class},
            (proxy, method, arguments) -> {
              if (fails.get()
                  && method.getName().equals("create")
                  && arguments[0].toString().startsWith("DELETED-")) {
                throw new IOException("the disk is full");
              }
              return method.invoke(files, arguments);
            });
  }

  /** Wraps the storage to record each sync of the directory. */
  private static Storage recordingSyncs(Storage files, Path directory, List<Path> durable) {
    return (Storage)
        Proxy.newProxyInstance(
            Storage.class.getClassLoader(),
            new Class<?>[] {Storage.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("syncDirectory")) {
                durable.add(directory);
              }
              return method.invoke(files, arguments);
            });
  }

  private static DataDirectory open(Path path, String node, long incarnation) {
    return DataDirectory.open(FILES, path, "demo", NodeId.of(node), () -> incarnation);
  }

  private static void refused(ThrowingCallable call, String because) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            OperatorException.class,
            refusal -> assertThat(refusal.exitCode()).isEqualTo(OperatorException.CONFIGURATION))
        .hasMessageContaining("the data directory")
        .hasMessageContaining(because);
  }

  private static String permissions(Path path) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
  }
}
