package io.pekkoraft.persistence.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.persistence.tool.LogAction;
import io.pekkoraft.persistence.tool.LogTool;
import io.pekkoraft.testing.Program;
import io.pekkoraft.testing.Program.Ended;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class DirectoryStorageTest {
  @TempDir Path parent;

  private Path directory() {
    return parent.resolve("one/two");
  }

  /** Opens the directory named on its command line, in a process of its own. */
  static final class OtherProcess {
    public static void main(String[] arguments) throws IOException {
      Path directory = Path.of(arguments[0]);
      boolean look = arguments.length > 1;
      try (DirectoryStorage storage =
          look ? DirectoryStorage.openExisting(directory) : DirectoryStorage.open(directory)) {
        System.out.println("opened " + storage.describe());
      } catch (DirectoryInUseException refusal) {
        System.out.println("refused: " + refusal.getMessage());
      }
    }
  }

  private String openInOtherProcess(String... options) {
    List<String> arguments = new ArrayList<>(List.of(directory().toString()));
    arguments.addAll(List.of(options));
    return runInOtherProcess(OtherProcess.class, arguments).output();
  }

  static final class Verifying {
    public static void main(String[] arguments) {
      System.exit(LogTool.run(LogAction.VERIFY, Path.of(arguments[0]), System.out, System.err));
    }
  }

  private static Ended runInOtherProcess(Class<?> program, List<String> arguments) {
    return Program.java(program).with(arguments).run();
  }

  @Test
  void files_have_owner_only_permissions() throws IOException {
    try (Storage storage = DirectoryStorage.open(directory());
        StorageFile file = storage.create("data")) {
      assertThat(file.size()).isZero();
      assertThat(mode(directory())).isEqualTo("rwx------");
      assertThat(mode(directory().resolve("data"))).isEqualTo("rw-------");
      assertThat(mode(directory().resolve("lock"))).isEqualTo("rw-------");
    }
  }

  private static String mode(Path path) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
  }

  /**
   * Unless the parent directory is flushed, a power loss could remove a new directory with all its
   * acknowledged data.
   */
  @Test
  void each_directory_that_is_created_is_made_durable_in_its_parent() throws IOException {
    Path deep = parent.resolve("one/two/three");
    List<Path> flushed = new ArrayList<>();
    DirectoryStorage.createDirectory(deep, flushed::add);
    assertThat(flushed)
        .containsSequence(parent, parent.resolve("one"), parent.resolve("one/two"))
        .endsWith(parent.resolve("one/two"));
    assertThat(mode(parent.resolve("one"))).isEqualTo("rwx------");
  }

  /** The process that created the directory may have been killed before flushing it. */
  @Test
  void an_existing_directory_is_made_durable_too() throws IOException {
    Path one = Files.createDirectory(parent.resolve("one"));
    List<Path> flushed = new ArrayList<>();
    DirectoryStorage.createDirectory(one, flushed::add);
    assertThat(flushed).containsExactly(parent);
    flushed.clear();
    DirectoryStorage.createDirectory(one.resolve("two"), flushed::add);
    assertThat(flushed).containsExactly(parent, one);
  }

  @Test
  void an_existing_directory_with_an_unreadable_parent_is_accepted() throws IOException {
    DirectoryStorage.Flush denied =
        directory -> {
          throw new AccessDeniedException(directory.toString());
        };
    Path one = Files.createDirectory(parent.resolve("one"));
    DirectoryStorage.createDirectory(one, denied);
    assertThatIOException()
        .isThrownBy(() -> DirectoryStorage.createDirectory(one.resolve("new"), denied))
        .isInstanceOf(AccessDeniedException.class);
  }

  @Test
  void a_directory_that_cannot_be_made_durable_is_not_opened() {
    DirectoryStorage.Flush broken =
        directory -> {
          throw new IOException("no flush of " + directory);
        };
    assertThatIOException()
        .isThrownBy(() -> DirectoryStorage.createDirectory(directory(), broken))
        .withMessageContaining("no flush of " + parent.getParent());
  }

  @Test
  void a_directory_cannot_be_opened_twice_in_one_process() throws IOException {
    Storage first = DirectoryStorage.open(directory());
    assertThatThrownBy(() -> DirectoryStorage.open(directory().resolve("../two")))
        .isInstanceOf(DirectoryInUseException.class)
        .hasMessageContaining(directory().toString())
        .hasMessageContaining("another store of this process");
    first.close();
    DirectoryStorage.open(directory()).close();
  }

  @Test
  void another_process_cannot_open_a_directory_in_use() throws IOException, InterruptedException {
    Storage first = DirectoryStorage.open(directory());
    assertThatThrownBy(() -> DirectoryStorage.open(directory()))
        .isInstanceOf(DirectoryInUseException.class);
    // The failed attempt in this process must not have released the lock.
    assertThat(openInOtherProcess()).startsWith("refused").contains("another process");
    first.close();
    assertThat(openInOtherProcess()).startsWith("opened");
  }

  @Test
  void a_plain_file_in_place_of_the_directory_is_reported() throws IOException {
    Path file = Files.createFile(parent.resolve("file"));
    assertThatIOException()
        .isThrownBy(() -> DirectoryStorage.open(file))
        .withMessage(file + ": is a file, not a directory");
  }

  @Test
  void another_process_cannot_inspect_a_directory_in_use()
      throws IOException, InterruptedException {
    List<String> verify = List.of(directory().toString());
    Storage first = DirectoryStorage.open(directory());
    Ended inUse = runInOtherProcess(Verifying.class, verify);
    assertThat(inUse.exitCode()).as(inUse.output()).isEqualTo(4);
    assertThat(inUse.output()).contains("is in use by a process", "look at a copy");
    first.close();
    Ended later = runInOtherProcess(Verifying.class, verify);
    assertThat(later.output()).contains("holds no files");
  }

  @Test
  void a_symbolic_link_is_refused() throws IOException {
    Files.createDirectories(directory());
    Path link = Files.createSymbolicLink(parent.resolve("link"), directory());
    assertThatIOException()
        .isThrownBy(() -> DirectoryStorage.open(link))
        .withMessageContaining("symbolic link");
  }

  @Test
  void listing_rejects_a_symbolic_link_and_names_it() throws IOException {
    try (Storage storage = DirectoryStorage.open(directory())) {
      storage.create("data").close();
      Path link = directory().resolve("more");
      Files.createSymbolicLink(link, directory().resolve("data"));
      assertThatIOException()
          .isThrownBy(storage::list)
          .withMessageContaining(link + "] is a symbolic link to");
      Files.delete(link);
      assertThat(storage.list()).containsExactly("data");
    }
  }

  /**
   * Readers take a shared lock, which needs no write permission. They can therefore read a copy of
   * the directory on a read-only medium.
   */
  @Test
  void readers_share_the_lock_and_exclude_writers() throws IOException, InterruptedException {
    DirectoryStorage.open(directory()).close();
    try (Storage looking = DirectoryStorage.openExisting(directory())) {
      assertThat(looking.list()).isEmpty();
      assertThat(openInOtherProcess()).startsWith("refused").contains("another process");
      assertThat(openInOtherProcess("look")).startsWith("opened");
    }
    try (Storage repairing = DirectoryStorage.openExistingForRepair(directory())) {
      assertThat(repairing.list()).isEmpty();
      assertThat(openInOtherProcess("look")).startsWith("refused").contains("another process");
    }
  }

  @Test
  void reserved_file_names_and_paths_outside_the_directory_are_refused() throws IOException {
    try (Storage storage = DirectoryStorage.open(directory())) {
      for (String name : new String[] {"../x", "a/b", "..", ".", "", "/etc/passwd", "lock"}) {
        assertThatThrownBy(() -> storage.delete(name))
            .as("[%s]", name)
            .isInstanceOf(IllegalArgumentException.class);
      }
    }
  }

  @Test
  void an_interrupt_neither_fails_a_call_nor_closes_the_file() throws IOException {
    try (Storage storage = DirectoryStorage.open(directory());
        StorageFile file = storage.create("data")) {
      byte[] bytes = "text".getBytes(UTF_8);
      for (int i = 0; i < 3; i++) {
        Thread.currentThread().interrupt();
        file.write(i * 4L, bytes, 0, 4);
        file.flush();
        storage.syncDirectory();
        assertThat(Thread.interrupted()).as("the thread is still interrupted").isTrue();
      }
      byte[] read = new byte[20];
      Thread.currentThread().interrupt();
      assertThat(file.read(0, read, 0, 20)).isEqualTo(12);
      assertThat(Thread.interrupted()).isTrue();
    }
  }

  @Test
  void interrupts_in_the_middle_of_flushes_do_no_harm() throws Exception {
    try (Storage storage = DirectoryStorage.open(directory());
        StorageFile file = storage.create("data")) {
      Thread writer = Thread.currentThread();
      AtomicBoolean stop = new AtomicBoolean();
      Thread nuisance =
          new Thread(() -> {
            while (!stop.get()) {
              writer.interrupt();
              Thread.onSpinWait();
            }
          });
      nuisance.start();
      try {
        for (int i = 0; i < 200; i++) {
          file.write(i, new byte[] {(byte) i}, 0, 1);
          file.flush();
        }
      } finally {
        stop.set(true);
        while (nuisance.isAlive()) {
          Thread.onSpinWait();
        }
        Thread.interrupted();
      }
      assertThat(file.size()).isEqualTo(200);
    }
  }

  /** A zip file system stands in for Windows, because it has no POSIX permissions either. */
  @Test
  void a_file_system_without_posix_permissions_is_refused_with_the_reason() throws IOException {
    Path archive = parent.resolve("archive.zip");
    try (FileSystem files = FileSystems.newFileSystem(archive, Map.of("create", "true"))) {
      assertThatThrownBy(() -> DirectoryStorage.open(files.getPath("/data")))
          .isInstanceOf(FileSystemException.class)
          .hasMessageContaining("only on file systems with POSIX permissions")
          .hasMessageContaining("not on Windows");
    }
  }
}
