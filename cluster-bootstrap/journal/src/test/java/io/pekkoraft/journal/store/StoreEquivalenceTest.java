package io.pekkoraft.journal.store;

import static io.pekkoraft.journal.store.Stores.SMALL;
import static io.pekkoraft.journal.store.Stores.contents;
import static io.pekkoraft.journal.store.Stores.entries;
import static io.pekkoraft.journal.store.Stores.noise;
import static io.pekkoraft.journal.store.Stores.scan;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.testkit.fullstack.storage.SimulatedDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random operations give the same results on RocksDB as on the model, which is the in-memory store
 * that the simulators use.
 */
@Tag("slow")
class StoreEquivalenceTest {
  /** A small alphabet, so that keys repeat. It includes bytes that sort differently when signed. */
  private static final byte[] ALPHABET = {0, 1, 0x7f, (byte) 0x80, (byte) 0xff};

  private record Views(StoreView real, StoreView model, List<String> contents) {}

  @TempDir Path directory;
  private final SimulatedDirectory simulated = new SimulatedDirectory();
  private final List<Views> views = new ArrayList<>();
  private final List<CompletableFuture<Void>> purges = new ArrayList<>();
  private OrderedStore real;
  private OrderedStore model;

  @BeforeEach
  void open() throws IOException {
    real = RocksStore.open(directory, SMALL);
    model = Stores.inMemory(simulated);
  }

  @AfterEach
  void close() {
    real.close();
    model.close();
  }

  @Test
  void both_stores_give_the_same_results() throws IOException {
    run(new SplittableRandom(0));
  }

  static LongStream seeds() {
    return LongStream.rangeClosed(1, 15);
  }

  @Tag("sweep")
  @ParameterizedTest
  @MethodSource("seeds")
  void both_stores_give_the_same_results_for_many_seeds(long seed) throws IOException {
    run(new SplittableRandom(seed));
  }

  private void run(SplittableRandom random) throws IOException {
    for (int step = 0; step < 4000; step++) {
      int choice = random.nextInt(1000);
      if (choice < 550) {
        write(random);
      } else if (choice < 970) {
        compareReads(real, model, random);
      } else if (choice < 988) {
        useViews(random);
      } else {
        changeTransaction(random);
      }
    }
    assertThat(contents(real)).isEqualTo(contents(model));
    views.forEach(pair -> pair.real().close());
    purges.forEach(CompletableFuture::join);
    assertThat(real.rollback()).isEqualTo(model.rollback());
    assertThat(contents(real)).isEqualTo(contents(model));
  }

  private void write(SplittableRandom random) {
    byte[] key = key(random);
    int choice = random.nextInt(100);
    if (choice < 80) {
      // These lengths cover the different sizes of the length field in a write batch.
      int bound = choice < 5 ? 150_000 : choice < 15 ? 2 : 300;
      byte[] value = noise(random, random.nextInt(bound));
      real.put(key, value);
      model.put(key, value);
    } else if (choice < 96) {
      real.delete(key);
      model.delete(key);
    } else {
      byte[] to = key(random);
      real.deleteRange(key, to);
      model.deleteRange(key, to);
    }
  }

  private static void compareReads(StoreView real, StoreView model, SplittableRandom random) {
    byte[] key = key(random);
    if (random.nextInt(4) > 0) {
      assertThat(real.get(key)).isEqualTo(model.get(key));
      return;
    }
    byte[] to = key(random);
    boolean backward = random.nextBoolean();
    int limit = 1 + random.nextInt(30);
    assertThat(scan(real, key, to, backward, limit))
        .isEqualTo(scan(model, key, to, backward, limit));
  }

  private void useViews(SplittableRandom random) {
    if (views.isEmpty() || random.nextBoolean()) {
      views.add(new Views(real.capture(), model.capture(), contents(model)));
      return;
    }
    Views pair = views.remove(random.nextInt(views.size()));
    for (int i = 0; i < 10; i++) {
      compareReads(pair.real(), pair.model(), random);
    }
    for (StoreView view : List.of(pair.real(), pair.model())) {
      assertThat(contents(view)).isEqualTo(pair.contents());
      view.close();
      assertThatThrownBy(() -> contents(view)).isInstanceOf(StoreException.class);
    }
  }

  private void changeTransaction(SplittableRandom random) throws IOException {
    int choice = random.nextInt(12);
    if (choice < 5) {
      byte[] place = noise(random, random.nextInt(3));
      real.commit(place);
      model.commit(place);
      return;
    }
    if (choice < 7) {
      purges.add(real.purge(Stores.NO_COMMIT).toCompletableFuture());
      return;
    }
    if (choice < 10) {
      assertThat(real.rollback()).isEqualTo(model.rollback());
    } else if (choice < 11) {
      int count = random.nextInt(600);
      real.replaceAll(entries(count, count));
      model.replaceAll(entries(count, count));
    } else {
      close();
      purges.clear();
      open();
    }
    assertThat(contents(real)).isEqualTo(contents(model));
    for (Views pair : views) {
      assertThatThrownBy(() -> contents(pair.real())).isInstanceOf(StoreException.class);
      assertThatThrownBy(() -> contents(pair.model())).isInstanceOf(StoreException.class);
    }
    views.clear();
  }

  private static byte[] key(SplittableRandom random) {
    byte[] key = new byte[random.nextInt(5)];
    for (int i = 0; i < key.length; i++) {
      key[i] = ALPHABET[random.nextInt(ALPHABET.length)];
    }
    return key;
  }
}
