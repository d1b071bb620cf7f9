package io.pekkoraft.journal.store;

import static io.pekkoraft.journal.store.Stores.SMALL;
import static io.pekkoraft.journal.store.Stores.bytes;
import static io.pekkoraft.journal.store.Stores.contents;
import static io.pekkoraft.journal.store.Stores.entries;
import static io.pekkoraft.journal.store.Stores.noise;
import static io.pekkoraft.journal.store.Stores.text;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testkit.fullstack.storage.SimulatedDirectory;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills a process that writes, commits, purges and restores. The writes of a round depend only on
 * its number, so the test can compute what each commit holds.
 */
@Tag("slow")
class RocksStoreKillTest {
  private static final int KILLS = Integer.getInteger("raft.store.kills", 12);
  private static final String[] STEPS = {"writing", "committing", "restoring", "committing"};

  @TempDir Path directory;
  @TempDir Path unpacked;

  @Test
  void a_killed_process_leaves_the_confirmed_commit_or_the_one_in_progress() throws Exception {
    SplittableRandom random = new SplittableRandom(1);
    for (int kill = 0; kill < KILLS; kill++) {
      List<String> output = runAndKill(STEPS[kill % STEPS.length], random);
      // The last step that began tells which commits may be on the disk.
      String[] last = output.get(output.size() - 1).split(" ", -1);
      int begun = Integer.parseInt(last[1]);
      List<Integer> allowed = new ArrayList<>();
      if (last[0].equals("restoring")) {
        allowed.addAll(List.of(begun - 1, 0));
      } else {
        allowed.add(isRestore(begun) ? 0 : begun - 1);
      }
      if (last[0].equals("committing")) {
        allowed.add(begun);
      }

      try (RocksStore store = RocksStore.open(directory, SMALL)) {
        int round = lastRound(store);
        assertThat(round).as("after %s", output).isIn(allowed);
        assertThat(contents(store)).as("after %s", output).isEqualTo(expectedAfter(round));
      }
    }
  }

  /** Returns the steps that the writer began. It is killed soon after the given kind of step. */
  private List<String> runAndKill(String step, SplittableRandom random) throws Exception {
    ProcessBuilder builder =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xmx64m",
                "-cp",
                System.getProperty("java.class.path"),
                Writer.class.getName(),
                directory.toString())
            .redirectErrorStream(true);
    builder.environment().put("ROCKSDB_SHAREDLIB_DIR", unpacked.toString());
    Process process = builder.start();
    List<String> steps = new ArrayList<>();
    List<String> all = new ArrayList<>();
    int skipped = 2 + random.nextInt(6);
    long delayNanos = random.nextLong(15_000_000);
    try (BufferedReader output = process.inputReader(UTF_8)) {
      for (String line = output.readLine(); line != null; line = output.readLine()) {
        all.add(line);
        if (line.matches("[a-z]+ \\d+")) {
          steps.add(line);
        }
        if (steps.size() > skipped && line.startsWith(step)) {
          LockSupport.parkNanos(delayNanos); // varies the moment; any moment must pass
          process.toHandle().destroyForcibly(); // unlike the Process, it leaves the output open
        }
      }
      assertThat(process.waitFor()).as("the exit code after %s", all).isEqualTo(128 + 9);
    } finally {
      process.destroyForcibly();
    }
    return steps;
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

  static final class Writer {
    private Writer() {}

    @SuppressWarnings("FutureReturnValueIgnored") // purges only add moments to be killed at
    public static void main(String[] arguments) throws IOException {
      try (RocksStore store = RocksStore.open(Path.of(arguments[0]), SMALL)) {
        // The output fails when the test has ended.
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
            store.purge();
          }
        }
      }
    }
  }
}
