package io.pekkoraft.journal.store;

import static io.pekkoraft.journal.store.Stores.SMALL;
import static io.pekkoraft.journal.store.Stores.bytes;
import static io.pekkoraft.journal.store.Stores.contents;
import static io.pekkoraft.journal.store.Stores.entries;
import static io.pekkoraft.journal.store.Stores.noise;
import static io.pekkoraft.journal.store.Stores.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testing.Program;
import io.pekkoraft.testing.RunningProgram;
import io.pekkoraft.testing.Waiting;
import io.pekkoraft.testkit.fullstack.storage.SimulatedDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * A process that writes, commits, purges and restores until it is killed. It works in numbered
 * rounds. The writes of a round depend only on the round's number, so a test can compute what each
 * commit holds.
 */
final class WritingProcess {
  private static final String[] STEPS = {"writing", "committing", "restoring", "committing"};

  /** A fault that is injected just before the process is killed. */
  interface Fault {
    void happen() throws Exception;
  }

  private final Path directory;
  private final Path unpacked;
  private final SplittableRandom random = new SplittableRandom(1);
  private final List<String> steps = new ArrayList<>();
  private int runs;

  /**
   * The process unpacks RocksDB's native library into {@code unpacked}, and may leave it there if
   * it is killed.
   */
  WritingProcess(Path directory, Path unpacked) {
    this.directory = directory;
    this.unpacked = unpacked;
  }

  /** Starts the process, and kills it soon after it has begun to write, commit or restore. */
  void runAndKill(Fault fault) throws Exception {
    Program program =
        Program.java(WritingProcess.class, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx64m")
            .with(directory)
            .variable("ROCKSDB_SHAREDLIB_DIR", unpacked);
    String step = STEPS[runs++ % STEPS.length];
    int skipped = 2 + random.nextInt(6);
    List<String> output = new ArrayList<>();
    boolean killed = false;
    steps.clear();
    try (RunningProgram process = program.start()) {
      for (Optional<String> next = process.nextLine();
          next.isPresent();
          next = process.nextLine()) {
        String line = next.get();
        output.add(line);
        if (line.matches("[a-z]+ \\d+")) {
          steps.add(line);
        }
        if (!killed && steps.size() > skipped && line.startsWith(step)) {
          Waiting.letPass(Duration.ofNanos(random.nextLong(15_000_000))); // a random kill point
          fault.happen();
          process.kill();
          killed = true;
        }
      }
    }
    assertThat(killed).as("the process ran until it was killed: %s", output).isTrue();
  }

  /** The store must be exactly at the last confirmed commit, or at the one that was in progress. */
  void checkStore() throws IOException {
    String[] last = steps.get(steps.size() - 1).split(" ", -1);
    int begun = Integer.parseInt(last[1]);
    int confirmed = isRestore(begun) && !last[0].equals("restoring") ? 0 : begun - 1;
    int inProgress =
        switch (last[0]) {
          case "restoring" -> 0;
          case "committing" -> begun;
          default -> confirmed;
        };
    try (RocksStore store = RocksStore.open(directory, SMALL)) {
      int round = lastRound(store);
      assertThat(round).as("after %s", steps).isIn(confirmed, inProgress);
      assertThat(contents(store)).as("after %s", steps).isEqualTo(expectedAfter(round));
    }
  }

  private static List<String> expectedAfter(int last) throws IOException {
    try (MemoryStore model = Stores.inMemory(new SimulatedDirectory())) {
      for (int round = 1; round <= last; round++) {
        if (isRestore(round)) {
          model.replaceAll(entries(1500, round));
        }
        write(model, round);
      }
      return contents(model);
    }
  }

  private static int lastRound(OrderedStore store) throws IOException {
    String place = text(store.rollback());
    return place == null ? 0 : Integer.parseInt(place);
  }

  private static boolean isRestore(int round) {
    return round % 5 == 0;
  }

  /** Writes more than the write buffers hold. */
  private static void write(OrderedStore store, int round) {
    SplittableRandom random = new SplittableRandom(round);
    for (int i = 0; i < 1500; i++) {
      int number = 1_000_000 + random.nextInt(3000);
      if (i % 100 == 0) {
        store.deleteRange(bytes("n" + number), bytes("n" + (number + 20)));
      } else {
        store.put(bytes("n" + number), noise(random, 1024));
      }
    }
  }

  @SuppressWarnings("FutureReturnValueIgnored") // purges only add more kill points
  public static void main(String[] arguments) throws IOException {
    try (RocksStore store = RocksStore.open(Path.of(arguments[0]), SMALL)) {
      // Writing to stdout fails once the test has ended, which stops this loop.
      for (int round = lastRound(store) + 1; !System.out.checkError(); round++) {
        if (isRestore(round)) {
          System.out.println("restoring " + round);
          store.replaceAll(entries(1500, round));
        }
        System.out.println("writing " + round);
        write(store, round);
        System.out.println("committing " + round);
        store.commit(bytes("" + round));
        if (round % 2 == 0) {
          store.purge(Stores.NO_COMMIT);
        }
      }
    }
  }
}
