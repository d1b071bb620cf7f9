package io.pekkoraft.journal.store;

import static io.pekkoraft.journal.store.Stores.SMALL;
import static io.pekkoraft.journal.store.Stores.bytes;
import static io.pekkoraft.journal.store.Stores.contents;
import static io.pekkoraft.journal.store.Stores.entries;
import static io.pekkoraft.journal.store.Stores.list;
import static io.pekkoraft.journal.store.Stores.putAll;
import static io.pekkoraft.journal.store.Stores.text;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Simulates a power loss before each flush and after each operation, and opens every resulting disk
 * image.
 *
 * <p>The model sees only the flushes of our own code. It assumes that RocksDB flushes the contents
 * of a table file before it reports the file as written, and assumes nothing else of RocksDB. After
 * the power loss, a file that was not flushed is empty unless it is such a table file. A directory
 * that was not flushed is empty too. Each change to the top directory since its last flush may or
 * may not have happened.
 */
@Tag("slow")
class RocksStorePowerLossTest {
  private record State(@Nullable String place, List<String> contents) {}

  /**
   * A disk image: the files of each subdirectory, and the states that the store may have when it is
   * opened on these files.
   */
  private record Image(Map<String, Map<String, byte[]>> directories, List<State> allowed) {}

  @TempDir Path directory;
  @TempDir Path copies;

  private final Set<Path> flushedFiles = new HashSet<>();
  private Map<String, byte[]> flushedPending = Map.of();
  private final Map<String, Map<String, byte[]>> durableFiles = new HashMap<>();
  private Set<String> durableNames = Set.of();

  private final List<Image> images = new ArrayList<>();
  private List<State> allowed = List.of(new State(null, List.of()));

  @Test
  void the_store_opens_at_the_confirmed_commit_or_the_one_in_progress() throws Exception {
    try (RocksStore store = RocksStore.open(directory, SMALL, new ReadWatch(), this::flush)) {
      putAll(store, entries(20, 1));
      commit(store, "first");
      store.deleteRange(bytes("n1000005"), bytes("n1000010"));
      commit(store, "second");
      store.purge(Stores.NO_COMMIT).toCompletableFuture().join();
      store.put(bytes("uncommitted"), bytes("value"));
      store.purge(Stores.NO_COMMIT).toCompletableFuture().join();
      recordImages();

      State empty = new State(null, List.of());
      allowed = List.of(allowed.get(0), empty);
      store.replaceAll(entries(30, 2));
      confirm(empty);
      commit(store, "restored");
    }

    assertThat(images).hasSizeGreaterThan(10);
    for (int i = 0; i < images.size(); i++) {
      Image image = images.get(i);
      try (RocksStore store =
          RocksStore.open(write(image, i), SMALL, new ReadWatch(), path -> {})) {
        assertThat(new State(text(store.rollback()), contents(store)))
            .as("with %s", image.directories().keySet())
            .isIn(image.allowed());
      }
    }
  }

  private void commit(RocksStore store, String place) throws IOException {
    State next = new State(place, contents(store));
    allowed = List.of(allowed.get(0), next);
    var prepared = store.prepareCommit(bytes(place));
    store.put(bytes("after " + place), bytes("value"));
    assertThat(contents(store)).isNotEqualTo(next.contents());
    prepared.complete();
    confirm(next);
  }

  private void confirm(State state) throws IOException {
    allowed = List.of(state);
    recordImages();
  }

  private void flush(Path path) throws IOException {
    if (!Files.isDirectory(path)) {
      flushedFiles.add(path); // the file appears in no image until its directory is flushed
      return;
    }
    recordImages();
    if (path.equals(directory)) {
      durableNames = presentNames();
      return;
    }
    flushedPending = new TreeMap<>();
    for (Path file : list(path)) {
      boolean whole = flushedFiles.remove(file) || file.toString().endsWith(".sst");
      flushedPending.put("" + file.getFileName(), whole ? Files.readAllBytes(file) : new byte[0]);
    }
  }

  private Set<String> presentNames() throws IOException {
    Set<String> names = new TreeSet<>();
    for (Path path : list(directory)) {
      String name = String.valueOf(path.getFileName());
      if (name.startsWith("commit-") && !durableFiles.containsKey(name)) {
        durableFiles.put(name, flushedPending);
        flushedPending = Map.of();
      }
      if (Files.isDirectory(path)) {
        names.add(name);
      }
    }
    return names;
  }

  private void recordImages() throws IOException {
    Set<String> present = presentNames();
    Set<String> all = new TreeSet<>(present);
    all.addAll(durableNames);
    List<String> uncertain =
        all.stream()
            .filter(name -> name.startsWith("commit-"))
            .filter(name -> present.contains(name) != durableNames.contains(name))
            .toList();
    for (int kept = 0; kept < 1 << uncertain.size(); kept++) {
      Map<String, Map<String, byte[]>> directories = new TreeMap<>();
      for (String name : all) {
        int bit = uncertain.indexOf(name);
        boolean isBeingDeleted = !present.contains(name);
        if (bit < 0 || (kept >> bit & 1) == 1) {
          directories.put(
              name,
              isBeingDeleted || !durableFiles.containsKey(name)
                  ? Map.of("CURRENT", bytes("torn"))
                  : Objects.requireNonNull(durableFiles.get(name)));
        }
      }
      images.add(new Image(directories, allowed));
    }
  }

  private Path write(Image image, int number) throws IOException {
    Path copy = Files.createDirectory(copies.resolve("image-" + number));
    Files.copy(directory.resolve("format"), copy.resolve("format"));
    for (var subdirectory : image.directories().entrySet()) {
      Path path = Files.createDirectory(copy.resolve(subdirectory.getKey()));
      for (var file : subdirectory.getValue().entrySet()) {
        Files.write(path.resolve(file.getKey()), file.getValue());
      }
    }
    return copy;
  }
}
