package io.pekkoraft.journal.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.pekkoraft.testkit.fullstack.storage.SimulatedDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Helpers for the store tests. */
final class Stores {
  /** The smallest memory budgets, so that RocksDB flushes by itself between two commits. */
  static final RocksStore.Settings SMALL =
      new RocksStore.Settings(1 << 20, 1 << 20, Duration.ofDays(7));

  /** Skips the commit during a purge, so the last commit may keep its old files. */
  static final OrderedStore.Committer NO_COMMIT = () -> CompletableFuture.completedFuture(true);

  static final byte[] FIRST = {};
  static final byte[] BEYOND = {-1, -1, -1, -1, -1, -1};

  private Stores() {}

  static MemoryStore inMemory(SimulatedDirectory directory) throws IOException {
    return MemoryStore.open(directory.opened("/store", SimulatedDirectory.Guard.NONE));
  }

  static OrderedStore.Committer committing(OrderedStore store, byte[] place) {
    return () -> {
      try {
        store.commit(place);
        return CompletableFuture.completedFuture(true);
      } catch (IOException e) {
        return CompletableFuture.failedFuture(e);
      }
    };
  }

  static byte[] bytes(String text) {
    return text.getBytes(ISO_8859_1);
  }

  static @Nullable String text(byte @Nullable [] bytes) {
    return bytes == null ? null : new String(bytes, ISO_8859_1);
  }

  /** Random bytes do not compress, so they appear in the files as they are. */
  static byte[] noise(SplittableRandom random, int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  /** Returns entries with ascending keys and values of 1 KiB. */
  static OrderedStore.Entries entries(int count, long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    Iterator<Integer> numbers = IntStream.range(0, count).iterator();
    return () ->
        numbers.hasNext()
            ? Map.entry(bytes("n" + (1_000_000 + numbers.next())), noise(random, 1024))
            : null;
  }

  static void putAll(OrderedStore store, OrderedStore.Entries entries) throws IOException {
    for (var entry = entries.next(); entry != null; entry = entries.next()) {
      store.put(entry.getKey(), entry.getValue());
    }
  }

  static List<String> contents(StoreView view) {
    return scan(view, FIRST, BEYOND, false, Integer.MAX_VALUE);
  }

  /** Returns a short line for each entry. */
  static List<String> scan(StoreView view, byte[] from, byte[] to, boolean backward, int limit) {
    List<String> lines = new ArrayList<>();
    StoreView.Visitor visitor =
        (key, value) -> {
          lines.add(
              HexFormat.of().formatHex(key) + "=" + value.length + "#" + Arrays.hashCode(value));
          return lines.size() < limit;
        };
    if (backward) {
      view.scanBackward(from, to, visitor);
    } else {
      view.scan(from, to, visitor);
    }
    return lines;
  }

  static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      return all.sorted().toList();
    }
  }
}
