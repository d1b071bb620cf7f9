package io.pekkoraft.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testing.Program;
import io.pekkoraft.testing.RunningProgram;
import io.pekkoraft.testing.Waiting;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests {@code examples/carts}, whose journal has four partitions, in two disasters: all disks are
 * lost under load, or all disks become full. The test needs root to mount small volumes.
 *
 * <p>Run it with {@code mvn -Papplications -pl :system-tests -am verify -Dtest=None
 * -Dit.test=CartsDisastersIT}.
 */
@Tag("extended")
@Tag("applications")
@EnabledIfSystemProperty(named = "raft.applications", matches = ".+")
class CartsDisastersIT {
  private static final int RESTORES = Integer.getInteger("raft.carts.restores", 10);
  private static final List<String> NODES = List.of("a", "b", "c");

  /**
   * Dissimilar names, which spread the carts over the partitions. Names that differ only in their
   * last character would fall into the same partition.
   */
  private static final List<String> CARTS = List.of("ann", "bob", "carol", "dave", "erin", "frank");

  private static final List<String> PRODUCTS = List.of("tea", "milk", "bread", "apples", "coffee");
  private static final long VOLUME_BYTES = 2L << 30;

  /**
   * The free space left on a "full" volume. It is below the low-disk threshold of 1 GiB, but above
   * the reserve of 256 MiB.
   */
  private static final long LITTLE_ROOM = 400L << 20;

  private final Random random = new Random(1);
  private final List<Path> mounts = new ArrayList<>();
  private final List<Thread> writers = new ArrayList<>();
  private final AtomicInteger confirmed = new AtomicInteger();
  private volatile boolean isWriting;
  private final CartsMachines machines = new CartsMachines();
  private final CartsClient client = machines.client();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @BeforeEach
  void createDirectoryOfBackups() throws IOException {
    Files.createDirectory(backups());
  }

  @AfterEach
  void end() throws InterruptedException {
    machines.killAll();
    endLoad();
    mounts.forEach(mount -> Program.of("umount", mount).output());
  }

  @Test
  @Timeout(value = 40, unit = TimeUnit.MINUTES)
  void the_totals_agree_with_the_carts_after_each_restore() throws Exception {
    startAll(0);
    for (int generation = 1; generation <= RESTORES; generation++) {
      beginLoad();
      awaitWrites(50);
      long begun = newestSet();
      Waiting.until("a backup under load", () -> newestSet() > begun + 1, machines::logs);
      Waiting.letPass(Duration.ofMillis(random.nextInt(2_000)));
      machines.killAll();
      endLoad();

      ByteArrayOutputStream out = new ByteArrayOutputStream();
      String into = data("a", generation).toString();
      int code = Tools.raft(out, "restore", backups().toString(), "--into", into, "--id", "a");
      assertThat(code).as(out.toString(UTF_8)).isZero();
      startAll(generation);
      requireTotalsOfCarts();
    }
  }

  @Test
  void full_disks_stop_only_writes_and_writes_resume_without_a_restart() throws Exception {
    for (String id : NODES) {
      Path mount = Files.createDirectories(data(id, 0).getParent());
      Program.of("mount", "-t", "tmpfs", "-o", "size=" + VOLUME_BYTES, "tmpfs", mount).output();
      mounts.add(mount);
    }
    startAll(0);
    beginLoad();
    awaitWrites(50);

    for (Path mount : mounts) {
      long filler = Files.getFileStore(mount).getUsableSpace() - LITTLE_ROOM;
      Program.of("fallocate", "-l", filler, mount.resolve("filler")).output();
    }
    Waiting.until("a refusal", () -> machines.logs().contains("takes no new data"), machines::logs);
    endLoad();
    assertThat(client.put(0, "/carts/new/tea", 1)).startsWith("503");
    assertThat(client.get(1, "/carts/unused")).isEqualTo("200 {\"items\":{}}");
    CARTS.forEach(cart -> assertThat(read("/carts/" + cart)).contains("\"tea\""));

    for (Path mount : mounts) {
      Files.delete(mount.resolve("filler"));
    }
    beginLoad();
    awaitWrites(50);
    endLoad();
    requireTotalsOfCarts();
    assertThat(machines.processes()).allMatch(RunningProgram::isAlive);
  }

  private Path backups() {
    return directory.resolve("backups");
  }

  /** Each restore starts a new generation of data directories. */
  private Path data(String id, int generation) {
    return directory.resolve(id + generation).resolve("data");
  }

  private long newestSet() throws IOException {
    try (Stream<Path> sets = Files.list(backups())) {
      return sets.filter(set -> Files.exists(set.resolve("MANIFEST")))
          .mapToLong(set -> Long.parseLong(set.getFileName().toString().split("-", -1)[1]))
          .max()
          .orElse(0);
    }
  }

  private void startAll(int generation) {
    for (String id : NODES) {
      machines.start(
          id,
          data(id, generation),
          List.of(
              "-Dconfig.resource=local.conf",
              "-Dpekko-raft.spread-leaders.enabled=on",
              "-Dpekko-raft.backup.every=2s",
              "-Dpekko-raft.backup.directory=" + backups(),
              "-Dpekko-raft.node.join=" + (generation > 0)));
    }
    machines.awaitReady();
  }

  private void beginLoad() {
    isWriting = true;
    for (String cart : CARTS) {
      Random own = new Random(random.nextLong());
      Thread writer = new Thread(() -> write(cart, own));
      writers.add(writer);
      writer.start();
    }
  }

  private void write(String cart, Random own) {
    for (int n = 0; isWriting; n++) {
      String path = "/carts/" + cart + "/" + PRODUCTS.get(n % PRODUCTS.size());
      if (client.put(own.nextInt(NODES.size()), path, 1 + own.nextInt(1_000)).startsWith("200")) {
        confirmed.incrementAndGet();
      }
      Waiting.letPass(Duration.ofMillis(20));
    }
  }

  private void awaitWrites(int more) {
    int wanted = confirmed.get() + more;
    Waiting.until("further writes", () -> confirmed.get() >= wanted, machines::logs);
  }

  private void endLoad() throws InterruptedException {
    isWriting = false;
    for (Thread writer : writers) {
      writer.join();
    }
    writers.clear();
  }

  private String read(String path) {
    return Waiting.await(path).until(() -> client.get(0, path), it -> it.startsWith("200"));
  }

  private void requireTotalsOfCarts() {
    for (String product : PRODUCTS) {
      Waiting.until(
          "the total of " + product,
          () -> total(product) == inCarts(product),
          () -> total(product) + " instead of " + inCarts(product) + "\n" + machines.logs());
      assertThat(total(product)).isPositive();
    }
  }

  private int total(String product) {
    return number("inCarts", read("/products/" + product));
  }

  private int inCarts(String product) {
    return Stream.concat(CARTS.stream(), Stream.of("new"))
        .mapToInt(cart -> number(product, read("/carts/" + cart)))
        .sum();
  }

  private static int number(String field, String answer) {
    Matcher found = Pattern.compile("\"" + field + "\":(-?\\d+)").matcher(answer);
    return found.find() ? Integer.parseInt(found.group(1)) : 0;
  }
}
