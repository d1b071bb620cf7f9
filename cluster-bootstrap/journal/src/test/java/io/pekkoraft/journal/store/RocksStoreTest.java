package io.pekkoraft.journal.store;

import static io.pekkoraft.journal.store.Stores.BEYOND;
import static io.pekkoraft.journal.store.Stores.FIRST;
import static io.pekkoraft.journal.store.Stores.SMALL;
import static io.pekkoraft.journal.store.Stores.bytes;
import static io.pekkoraft.journal.store.Stores.contents;
import static io.pekkoraft.journal.store.Stores.entries;
import static io.pekkoraft.journal.store.Stores.list;
import static io.pekkoraft.journal.store.Stores.putAll;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.pekkoraft.api.PreparedCommit;
import io.pekkoraft.machine.PassingDamage;
import io.pekkoraft.persistence.file.DirectoryInUseException;
import io.pekkoraft.persistence.file.DirectoryStorage;
import io.pekkoraft.persistence.file.DurableText;
import io.pekkoraft.persistence.file.TransientIoException;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;

@Tag("slow")
class RocksStoreTest {
  private static final byte[] KEY = bytes("key");
  private static final byte[] PLACE = bytes("place");

  /**
   * Generates the markers, which are random values that the tests search for in the store's files.
   * No other data uses this seed, so the bytes of a marker appear nowhere else.
   */
  private final SplittableRandom random = new SplittableRandom(-1);

  @TempDir Path directory;
  private RocksStore store;

  @BeforeEach
  void open() throws IOException {
    store = RocksStore.open(directory, SMALL);
  }

  @AfterEach
  void close() {
    store.close();
  }

  /**
   * A directory stands in for the unreadable file: it can be opened like a file, but each read of
   * it fails.
   */
  @Test
  void a_failed_read_is_transient_and_counts_as_damage_only_while_it_keeps_failing(
      @TempDir Path other) throws IOException {
    Path unreadable = Files.createDirectory(other.resolve("CURRENT"));
    ReadWatch reads = new ReadWatch(Duration.ofMillis(1));
    Path belowFile = Files.createFile(other.resolve("file")).resolve("database");
    try (RocksOptions options = new RocksOptions(other, SMALL)) {
      assertThatThrownBy(() -> RocksDatabase.open(options, belowFile, other, reads))
          .isInstanceOf(TransientIoException.class);
      assertThatThrownBy(() -> RocksDatabase.open(options, other, other, reads))
          .isInstanceOf(TransientIoException.class);
    }
    Waiting.await("damage").until(() -> reads.damage() != null);
    IOException damage = Objects.requireNonNull(reads.damage());
    assertThat(damage).hasMessageContaining("reads of CURRENT keep failing");
    PassingDamage passing = (PassingDamage) damage;
    passing.checkNow();
    assertThat(passing.hasPassed()).isFalse();

    Files.delete(unreadable);
    Files.write(unreadable, KEY);
    passing.checkNow();

    assertThat(passing.hasPassed()).isTrue();
    assertThat(reads.damage()).isNull();
  }

  @Test
  void a_failed_query_needs_a_rollback_if_only_rocksdb_cannot_read_the_file() throws IOException {
    Path table = Files.createDirectory(directory.resolve("1.sst"));
    RocksDBException failedRead =
        catchThrowableOfType(RocksDBException.class, () -> TableCheck.verify(table));
    ReadWatch reads = new ReadWatch(Duration.ofMillis(1));
    assertThat(RocksDatabase.queryNeedsRollback(failedRead, reads)).isFalse();

    reads.failed(directory, table, failedRead);
    assertThat(reads.awaitDamage()).isTrue();
    assertThat(RocksDatabase.queryNeedsRollback(failedRead, reads)).isFalse();
    Files.delete(table);
    Files.write(table, KEY);
    Waiting.await("the end of the damage").until(() -> reads.damage() == null);
    assertThat(RocksDatabase.queryNeedsRollback(failedRead, reads)).isFalse();

    reads.failed(directory, table, failedRead);
    assertThat(reads.awaitDamage()).isFalse();
    assertThat(RocksDatabase.queryNeedsRollback(failedRead, reads)).isTrue();
  }

  @Test
  void a_failed_query_needs_a_rollback_if_a_table_is_missing(@TempDir Path other)
      throws IOException {
    ReadWatch reads = new ReadWatch();
    try (RocksOptions options = new RocksOptions(other, SMALL)) {
      // With these options, RocksDB opens most tables only when a query needs them.
      options.get().setMaxOpenFiles(20).setSkipStatsUpdateOnDbOpen(true);
      try (var database = RocksDatabase.open(options, other.resolve("db"), other, reads)) {
        for (int i = 0; i < 4; i++) {
          PendingWrites writes = new PendingWrites();
          writes.add(bytes("key" + i), KEY);
          database.write(writes);
          database.checkpoint(other.resolve("copy" + i));
        }
      }
      try (var database = RocksDatabase.open(options, other.resolve("copy3"), other, reads)) {
        for (Path table : CheckpointFiles.tablesOf(other.resolve("copy3"))) {
          Files.delete(table);
        }

        assertThatThrownBy(() -> database.scan(FIRST, BEYOND, false, (key, value) -> true))
            .matches(TransientIoException::isCauseOf)
            .isInstanceOfSatisfying(
                StoreException.class, e -> assertThat(e.needsRollback()).isTrue());
      }
    }
  }

  /** An idle member looks for damage only once, when the check has ended. */
  @Test
  void verify_ends_only_when_an_unreadable_table_counts_as_damage() throws IOException {
    close();
    store = RocksStore.open(directory, SMALL, new ReadWatch(Duration.ofMillis(20)));
    store.put(KEY, KEY);
    store.commit(PLACE);
    Path table = store.reusableFiles().get(0);
    Files.delete(table);
    Files.createDirectory(table);

    store.verify().toCompletableFuture().join();

    assertThat(store.damage()).hasMessageContaining("keep failing");
  }

  @Test
  void a_commit_that_could_not_be_read_once_is_not_damaged() throws IOException {
    store.commit(PLACE);
    close();
    store = RocksStore.open(directory, SMALL, new ReadWatch(Duration.ofHours(1)));
    Path record = committedFile("place");
    Path away = Files.move(record, directory.resolve("away"));
    Files.createDirectory(record);
    assertThatThrownBy(store::rollback).isInstanceOf(TransientIoException.class);
    assertThat(store.damage()).isNull();

    Files.move(away, record, StandardCopyOption.REPLACE_EXISTING);

    assertThat(store.rollback()).isEqualTo(PLACE);
  }

  @Test
  void a_rollback_clears_the_error_state_that_rocksdb_keeps_after_a_failed_commit()
      throws IOException {
    store.put(KEY, KEY);
    Files.move(directory.resolve("work"), directory.resolve("away"));
    assertThatThrownBy(() -> store.commit(PLACE)).matches(TransientIoException::isCauseOf);
    Files.move(directory.resolve("away"), directory.resolve("work"));

    assertThat(store.rollback()).isNull();
    store.put(KEY, KEY);
    store.commit(PLACE);
    assertThat(store.rollback()).isEqualTo(PLACE);
  }

  @Test
  void the_size_counts_what_was_committed() throws IOException {
    assertThat(store.sizeBytes()).isZero();
    putAll(store, entries(4000, 1));
    store.commit(PLACE);
    assertThat(store.sizeBytes()).isGreaterThan(4000);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void writes_that_were_flushed_but_not_committed_are_undone(boolean restart) throws IOException {
    putAll(store, entries(10, 1));
    store.commit(PLACE);
    List<String> committed = contents(store);
    byte[] marker = putMarker("a");
    putAll(store, entries(4000, 2));
    assertThat(filesWith(marker)).as("RocksDB has flushed by itself").isNotEmpty();

    if (restart) {
      close();
      open();
    }
    assertThat(store.rollback()).isEqualTo(PLACE);
    assertThat(contents(store)).isEqualTo(committed);
  }

  @Test
  void a_restore_that_did_not_finish_leaves_an_empty_store() throws IOException {
    store.put(KEY, KEY);
    store.commit(PLACE);
    OrderedStore.Entries source = entries(4000, 1);
    assertThatThrownBy(() ->
            store.replaceAll(() -> {
              var entry = source.next();
              if (entry == null) {
                throw new IOException("the snapshot ends early");
              }
              return entry;
            }))
        .hasMessage("the snapshot ends early");
    close();
    open();
    assertThat(store.rollback()).isNull();
    assertThat(contents(store)).isEmpty();
  }

  @Test
  void a_commit_that_failed_keeps_the_writes_and_can_be_repeated() throws IOException {
    close();
    AtomicBoolean broken = new AtomicBoolean();
    store =
        RocksStore.open(
            directory,
            SMALL,
            new ReadWatch(),
            path -> {
              if (broken.get()) {
                throw new IOException("input/output error");
              }
            });
    store.put(KEY, KEY);
    broken.set(true);
    assertThatThrownBy(() -> store.commit(PLACE))
        .isInstanceOf(IOException.class)
        .hasMessageContainingAll(directory.toString(), "input/output error");
    assertThat(store.damage()).isNull();
    broken.set(false);
    store.commit(PLACE);
    assertThat(store.rollback()).isEqualTo(PLACE);
    assertThat(store.get(KEY)).isEqualTo(KEY);
  }

  @Test
  void a_visitor_may_delete_the_entries_that_it_visits() throws IOException {
    putAll(store, entries(300, 1));
    List<byte[]> visited = new ArrayList<>();
    store.scan(
        FIRST,
        BEYOND,
        (key, value) -> {
          store.deleteRange(key, BEYOND);
          return visited.add(key);
        });
    assertThat(visited).hasSize(300);
    assertThat(contents(store)).isEmpty();
  }

  // Removal of deleted values from the files.

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void purge_removes_deleted_values_from_all_files(boolean laterWrites) throws IOException {
    List<byte[]> markers = List.of(putMarker("a"), putMarker("b"), putMarker("c"));
    byte[] kept = putMarker("d");
    putAll(store, entries(1000, 1));
    store.commit(bytes("earlier"));
    store.delete(bytes("a"));
    store.deleteRange(bytes("b"), bytes("c"));
    store.put(bytes("c"), KEY);
    store.commit(PLACE);
    if (laterWrites) {
      store.delete(bytes("d"));
    }
    List<String> committed = contents(store);
    for (byte[] marker : markers) {
      assertThat(filesWith(marker)).isNotEmpty();
    }

    store.purge(Stores.committing(store, KEY)).toCompletableFuture().join();

    for (byte[] marker : markers) {
      assertThat(filesWith(marker)).isEmpty();
    }
    assertThat(store.get(bytes("d"))).isEqualTo(laterWrites ? null : kept);
    assertThat(store.rollback()).isEqualTo(laterWrites ? KEY : PLACE);
    assertThat(contents(store)).isEqualTo(committed);
  }

  @Test
  void purge_waits_for_a_view_that_still_sees_a_deleted_value() throws IOException {
    byte[] marker = putMarker("a");
    store.commit(PLACE);
    CompletableFuture<Void> purged;
    try (StoreView view = store.capture()) {
      store.delete(bytes("a"));
      store.commit(PLACE);
      purged = store.purge(Stores.NO_COMMIT).toCompletableFuture();
      for (int i = 0; i < 5; i++) {
        store.commit(PLACE);
      }
      assertThat(view.get(bytes("a"))).isEqualTo(marker);
      assertThat(purged).isNotDone();
    }
    purged.join();
    assertThat(filesWith(marker)).isEmpty();
  }

  @Test
  void a_pending_purge_survives_a_rollback_but_fails_when_the_store_is_closed() throws IOException {
    byte[] marker = putMarker("a");
    store.commit(PLACE);
    StoreView unused = store.capture();
    store.delete(bytes("a"));
    store.commit(PLACE);
    CompletableFuture<Void> purged = store.purge(Stores.NO_COMMIT).toCompletableFuture();
    store.rollback();
    purged.join();
    assertThat(filesWith(marker)).isEmpty();

    unused = store.capture();
    CompletableFuture<Void> interrupted = store.purge(Stores.NO_COMMIT).toCompletableFuture();
    store.close();
    assertThatThrownBy(interrupted::join).hasCauseInstanceOf(StoreException.class);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Timeout(120)
  void deleted_values_eventually_leave_the_files_without_a_purge(boolean wasCompacted)
      throws Exception {
    close();
    store =
        RocksStore.open(
            directory, new RocksStore.Settings(1 << 20, 1 << 20, Duration.ofSeconds(1)));
    byte[] marker = putMarker("a");
    store.commit(PLACE);
    if (wasCompacted) {
      store.purge(Stores.NO_COMMIT).toCompletableFuture().join(); // compacts into the last level
    }
    store.delete(bytes("a"));
    // Nothing more is written, so only the age of the files can cause a compaction.
    while (!filesWith(marker).isEmpty()) {
      assertThat(Thread.interrupted()).as("the test has timed out").isFalse();
      store.commit(PLACE);
    }
    assertThat(store.get(bytes("a"))).isNull();
  }

  // Use from other threads.

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void reads_of_a_view_fail_cleanly_on_close_or_rollback(boolean byClose) throws Exception {
    putAll(store, entries(500, 1));
    StoreView view = store.capture();
    CompletableFuture<Void> looping = new CompletableFuture<>();
    CompletableFuture<Void> waiting = new CompletableFuture<>();
    CompletableFuture<Void> gone = new CompletableFuture<>();
    CompletableFuture<Void> busy =
        onNewThread(() -> {
          while (contents(view).size() == 500) {
            looping.complete(null);
          }
        });
    CompletableFuture<Void> blocked =
        onNewThread(() ->
            view.scan(
                FIRST,
                BEYOND,
                (key, value) -> {
                  waiting.complete(null);
                  gone.join();
                  return true;
                }));
    CompletableFuture.allOf(looping, waiting).join();

    if (byClose) {
      store.close();
    } else {
      store.rollback();
    }
    gone.complete(null);

    assertThatThrownBy(busy::join).hasCauseInstanceOf(StoreException.class);
    assertThatThrownBy(blocked::join).hasCauseInstanceOf(StoreException.class);
    assertThatThrownBy(() -> view.get(KEY)).isInstanceOf(StoreException.class);
    view.close();
  }

  // Errors.

  @Test
  void a_directory_cannot_be_opened_by_two_stores() {
    assertThatThrownBy(() -> RocksStore.open(directory, SMALL))
        .isInstanceOf(DirectoryInUseException.class);
  }

  private void openWithDamagedTable() throws IOException {
    putAll(store, entries(200, 1));
    store.commit(PLACE);
    close();
    Path table = committedFile(".*\\.sst");
    byte[] content = Files.readAllBytes(table);
    content[content.length / 2] ^= 1;
    Files.write(table, content);
    open();
    assertThat(store.damage()).isNull();
  }

  @Test
  void damage_found_by_an_export_is_recorded() throws IOException {
    openWithDamagedTable();
    try (var export = store.captureFiles()) {
      var tables = export.files().stream().filter(file -> file.name().endsWith(".sst")).toList();
      assertThatThrownBy(tables.get(0)::verify).isInstanceOf(IOException.class);
    }
    assertThat(store.damage()).isInstanceOf(StoreDamagedException.class);
  }

  @Test
  void verify_finds_damage_in_data_that_was_never_read() throws IOException {
    putAll(store, entries(2000, 2));
    store.verify().toCompletableFuture().join();
    assertThat(store.damage()).isNull();
    store.rollback();

    openWithDamagedTable();
    store.verify().toCompletableFuture().join();
    assertThat(store.damage()).isInstanceOf(StoreDamagedException.class);
  }

  @Test
  void damage_found_by_a_view_is_recorded() throws IOException {
    openWithDamagedTable();
    try (StoreView view = store.capture()) {
      assertThatThrownBy(() -> view.scanBounded(FIRST, BEYOND, 10, (key, value) -> true))
          .isInstanceOf(StoreException.class);
    }
    assertThat(store.damage()).isInstanceOf(StoreDamagedException.class);
  }

  @Test
  void damage_found_by_a_compaction_is_reported_by_a_later_write() throws IOException {
    openWithDamagedTable();
    // RocksDB stalls these writes until a compaction has run.
    assertThatThrownBy(
            () -> {
              for (int i = 0; i < 1000; i++) {
                putAll(store, entries(200, i));
              }
            })
        .isInstanceOf(StoreException.class);
    assertThat(store.damage()).isInstanceOf(StoreDamagedException.class);
  }

  @Test
  void a_checksum_error_is_not_mistaken_for_the_end_of_the_data() throws IOException {
    openWithDamagedTable();
    assertThatThrownBy(() -> contents(store))
        .isInstanceOf(StoreException.class)
        .hasMessageContainingAll(directory + " is damaged", "restore a backup");
    assertThat(store.damage()).isInstanceOf(StoreDamagedException.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"MANIFEST-.*", "CURRENT", "place", ".*\\.sst"})
  void a_commit_with_a_shortened_or_missing_file_is_refused(String name) throws IOException {
    store.put(KEY, KEY);
    store.commit(PLACE);
    close();
    Path file = committedFile(name);
    byte[] content = Files.readAllBytes(file);
    Files.write(file, Arrays.copyOf(content, content.length - 1));
    assertThatThrownBy(this::open).hasMessageContainingAll("is damaged", "" + file.getFileName());
    Files.delete(file);
    assertThatThrownBy(this::open).hasMessageContainingAll("is damaged", "" + file.getFileName());
  }

  @Test
  void a_newer_format_and_another_kind_of_store_are_refused() throws IOException {
    close();
    assertThatThrownBy(() -> MemoryStore.open(DirectoryStorage.open(directory)))
        .hasMessageContaining("is of the kind 'rocksdb', but 'memory' is configured");
    Files.writeString(directory.resolve("format"), DurableText.withChecksum("version = 2\n"));
    assertThatThrownBy(this::open).hasMessageContainingAll("version 2", "Run the newer release");
  }

  @Test
  void opening_without_rocksdb_on_the_class_path_names_the_missing_dependency() throws Exception {
    assertOpeningFails(List.of(), "io.pekkoraft:pekko-raft-journal-plugin");
  }

  @Test
  void a_native_library_that_cannot_be_loaded_is_explained() throws Exception {
    assertOpeningFails(List.of(RocksDB.class), "cannot load RocksDB's native library");
  }

  /** Tries twice to open a store in a class loader that cannot find the native library. */
  private void assertOpeningFails(List<Class<?>> libraries, String message) throws Exception {
    List<Class<?>> sources = new ArrayList<>(libraries);
    sources.addAll(List.of(RocksStore.class, DirectoryStorage.class, Logger.class));
    sources.add(PreparedCommit.class);
    URL[] path =
        sources.stream()
            .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
            .toArray(URL[]::new);
    try (URLClassLoader loader =
        new URLClassLoader(path, ClassLoader.getPlatformClassLoader()) {
          @Override
          public @Nullable URL findResource(String name) {
            return null;
          }
        }) {
      Class<?> settings = loader.loadClass(RocksStore.Settings.class.getName());
      var open =
          loader.loadClass(RocksStore.class.getName()).getMethod("open", Path.class, settings);
      Object small =
          settings.getConstructors()[0].newInstance(1 << 20, 1 << 20, Duration.ofDays(1));
      for (int attempt = 0; attempt < 2; attempt++) {
        assertThatThrownBy(() -> open.invoke(null, directory, small))
            .cause()
            .isInstanceOf(IOException.class)
            .hasMessageContaining(message);
      }
    }
  }

  private byte[] putMarker(String key) {
    byte[] marker = Stores.noise(random, 32);
    store.put(bytes(key), marker);
    return marker;
  }

  private List<Path> filesWith(byte[] marker) throws IOException {
    return filesWith(new String(marker, ISO_8859_1), directory);
  }

  private static List<Path> filesWith(String marker, Path path) throws IOException {
    List<Path> found = new ArrayList<>();
    try {
      if (Files.isDirectory(path)) {
        for (Path child : list(path)) {
          found.addAll(filesWith(marker, child));
        }
      } else if (Files.readString(path, ISO_8859_1).contains(marker)) {
        found.add(path);
      }
    } catch (NoSuchFileException compactedMeanwhile) {
      return filesWith(marker, path.resolve("..").normalize());
    }
    return found;
  }

  private Path committedFile(String pattern) throws IOException {
    return list(directory.resolve("commit-1")).stream()
        .filter(file -> String.valueOf(file.getFileName()).matches(pattern))
        .findFirst()
        .orElseThrow();
  }

  private static CompletableFuture<Void> onNewThread(Runnable task) {
    return CompletableFuture.runAsync(task, command -> new Thread(command).start());
  }
}
