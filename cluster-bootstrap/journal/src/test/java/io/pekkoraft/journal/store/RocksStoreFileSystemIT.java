package io.pekkoraft.journal.store;

import static io.pekkoraft.journal.store.Stores.SMALL;
import static io.pekkoraft.journal.store.Stores.bytes;
import static io.pekkoraft.journal.store.Stores.contents;
import static io.pekkoraft.journal.store.Stores.entries;
import static io.pekkoraft.journal.store.Stores.putAll;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.testing.Program;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the store on an ext4 file system in an image file, so it needs root, {@code mkfs.ext4} and
 * {@code python3}: {@code mvn -pl cluster-bootstrap -am verify -Dtest=None
 * -Dit.test=RocksStoreFileSystemIT}.
 */
@Tag("extended")
@Tag("machine")
class RocksStoreFileSystemIT {
  private static final int ROUNDS = Integer.getInteger("raft.powerloss.rounds", 30);

  /** Stops ext4 at once, and discards everything that was not flushed. */
  private static final String SHUTDOWN =
      """
      import fcntl, os, struct, sys
      assert os.path.ismount(sys.argv[1])
      fcntl.ioctl(os.open(sys.argv[1], os.O_RDONLY), 0x8004587d, struct.pack('I', 2))
      """;

  @TempDir Path temp;
  private Path image;
  private Path mount;

  @BeforeEach
  void createFileSystem() throws Exception {
    image = temp.resolve("image");
    mount = Files.createDirectory(temp.resolve("mount"));
    format(128L << 20);
  }

  private void format(long bytes) throws Exception {
    try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
      file.setLength(bytes);
    }
    run("mkfs.ext4", "-q", "-F", "-m", "0", image.toString());
    mount();
  }

  private void mount() throws Exception {
    run("mount", "-o", "loop", image.toString(), mount.toString());
  }

  @AfterEach
  void unmount() throws Exception {
    run("umount", mount.toString());
  }

  @Test
  void after_a_power_loss_the_store_opens_at_the_confirmed_commit_or_the_one_in_progress()
      throws Exception {
    WritingProcess process = new WritingProcess(mount.resolve("store"), temp);
    int lost = 0;
    for (int round = 0; round < ROUNDS; round++) {
      Path control = mount.resolve("not-flushed");
      process.runAndKill(() -> {
        Files.write(control, new byte[1 << 20]);
        run("python3", "-c", SHUTDOWN, mount.toString());
      });
      unmount();
      mount();
      if (!Files.exists(control) || Files.size(control) < 1 << 20) {
        lost++;
      }
      Files.deleteIfExists(control);
      process.checkStore();
    }
    assertThat(lost).as("rounds that lost a file which was not flushed").isGreaterThan(ROUNDS / 2);
  }

  @Test
  void a_full_disk_is_reported_and_the_store_continues_when_there_is_space() throws Exception {
    try (RocksStore store = RocksStore.open(mount.resolve("store"), SMALL)) {
      putAll(store, entries(3000, 1));
      store.commit(bytes("first"));
      List<String> committed = contents(store);
      putAll(store, entries(100, 2));
      Path other = fill(mount.resolve("other"));

      assertThatThrownBy(store.purge(Stores.NO_COMMIT).toCompletableFuture()::join)
          .hasMessageContaining("cannot be purged");
      assertThatThrownBy(() -> store.commit(bytes("second")))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("its disk is full");
      assertThatThrownBy(() -> putAll(store, entries(5000, 3)))
          .isInstanceOf(StoreException.class)
          .hasMessageContaining("its disk is full");

      Files.delete(other);
      assertThat(store.rollback()).isEqualTo(bytes("first"));
      assertThat(contents(store)).isEqualTo(committed);
      putAll(store, entries(100, 2));
      store.commit(bytes("second"));
      assertThat(store.rollback()).isEqualTo(bytes("second"));
    }
  }

  @Test
  void after_a_read_has_failed_on_a_full_disk_the_next_write_fails_too() throws Exception {
    try (RocksStore store = RocksStore.open(mount.resolve("store"), SMALL)) {
      putAll(store, entries(100, 1));
      fill(mount.resolve("other"));
      assertThatThrownBy(() -> store.commit(bytes("first"))).isInstanceOf(IOException.class);
      store.put(bytes("key"), bytes("waits in the heap"));
      assertThatThrownBy(store::capture).isInstanceOf(StoreException.class);

      assertThatThrownBy(() -> store.put(bytes("key"), bytes("next")))
          .isInstanceOf(StoreException.class)
          .hasMessageContaining("its disk is full");
    }
  }

  @Test
  void a_purge_needs_far_less_free_space_than_the_size_of_the_store() throws Exception {
    unmount();
    format(2400L << 20);
    var settings = new RocksStore.Settings(1 << 20, 24 << 20, Duration.ofDays(7));
    try (RocksStore store = RocksStore.open(mount.resolve("store"), settings)) {
      putAll(store, entries(1_400_000, 1));
      for (int i = 0; i < 1_400_000; i += 10) {
        store.delete(bytes("n" + (1_000_000 + i)));
      }
      store.commit(bytes("first"));
      long size = store.sizeBytes();
      assertThat(Files.getFileStore(mount).getUsableSpace()).isLessThan(size * 2 / 3);
      store.put(bytes("later"), bytes("write"));

      store.purge(Stores.committing(store, bytes("second"))).toCompletableFuture().join();

      assertThat(store.rollback()).isEqualTo(bytes("second"));
      assertThat(store.sizeBytes()).isBetween(size * 88 / 100, size * 91 / 100);
    }
  }

  private static Path fill(Path file) {
    assertThatThrownBy(
            () -> {
              try (RandomAccessFile filling = new RandomAccessFile(file.toFile(), "rw")) {
                while (true) {
                  filling.write(new byte[4096]);
                }
              }
            })
        .isInstanceOf(IOException.class);
    return file;
  }

  private static void run(String... command) {
    Program.of(List.of(command)).output();
  }
}
