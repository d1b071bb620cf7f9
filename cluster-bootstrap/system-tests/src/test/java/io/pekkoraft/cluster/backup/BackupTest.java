package io.pekkoraft.cluster.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.cli.Tools;
import io.pekkoraft.cluster.BackedUpGroups;
import io.pekkoraft.cluster.Counter;
import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.Systems;
import io.pekkoraft.cluster.directory.DirectoryRewrite;
import io.pekkoraft.cluster.recovery.FormedGroups;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.observe.GroupLogs;
import io.pekkoraft.persistence.snapshot.BackupFile;
import io.pekkoraft.testing.Page;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Backs up a running group, and restores a new group from the backup. */
@Tag("slow")
class BackupTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final Instant NOW = Instant.parse("2027-01-01T00:00:00Z");

  @TempDir Path directory;

  private static RaftGroup start(Systems systems, String id, String more) {
    return PekkoRaft.get(systems.start(id, more)).start("counter", new Counter());
  }

  /**
   * Proposes a command with a fixed idempotency key, and returns the index at which it took effect.
   */
  private static long once(RaftGroup group) {
    Outcome outcome =
        group
            .proposeOnce("order 7", Duration.ofMinutes(10), "seven".getBytes(UTF_8), TIMEOUT)
            .toCompletableFuture()
            .join();
    assertThat(outcome).isInstanceOf(Outcome.Committed.class);
    return ((Outcome.Committed) outcome).index();
  }

  private static String restore(int code, Object... arguments) {
    ByteArrayOutputStream said = new ByteArrayOutputStream();
    String[] words = Stream.of(arguments).map(Object::toString).toArray(String[]::new);
    assertThat(Tools.restore(said, words)).as(said.toString(UTF_8)).isEqualTo(code);
    return said.toString(UTF_8);
  }

  @Test
  void a_restored_group_continues_from_the_backup_and_rejects_old_members() throws Exception {
    Path file = directory.resolve("counter.backup");
    try (Systems systems = new Systems(directory, "a", "b")) {
      RaftGroup a = start(systems, "a", "");
      RaftGroup b = start(systems, "b", "");
      assertThat(Systems.count(a, "order 1")).isEqualTo(1);
      long first = once(a);
      assertThat(Systems.count(b, "order 3")).isEqualTo(3);

      Systems.await(
          "both members have applied the same entries",
          () -> status(a).appliedIndex() == status(b).appliedIndex());
      long index = b.backup(file, TIMEOUT).toCompletableFuture().join();
      assertThat(BackupFile.verify(file).last().index()).isEqualTo(index);
      assertThatThrownBy(() -> b.backup(file, TIMEOUT).toCompletableFuture().join())
          .hasMessageContaining("exists already");
      assertThat(Systems.count(a, "order 4")).isEqualTo(4);
      assertThat(restore(1, file, "--into", systems.data("a"), "--id", "a", "--replace"))
          .contains("is in use: stop that process first");
      assertThat(restore(1, file, "--into", directory.resolve("none/../a"), "--id", "a"))
          .contains("is not empty");
      Path link = Files.createSymbolicLink(directory.resolve("link"), systems.data("b"));
      assertThat(restore(2, file, "--into", link.resolve("../a"), "--id", "a", "--replace"))
          .contains("behind a symbolic link");
      List.of("a", "b").forEach(systems::kill);

      assertThat(restore(1, file, "--into", systems.data("a"), "--id", "a"))
          .contains("is not empty. With --replace", "a.kept-1");
      assertThat(restore(0, file, "--into", systems.data("a"), "--id", "a", "--replace"))
          .contains("group 'counter' of 20", "entries to " + index, "done: start 'a'")
          .contains("is kept as " + directory.resolve("a.kept-1"));
      assertThat(directory.resolve("a.kept-1")).isDirectory();

      RaftGroup again = start(systems, "a", "");
      assertThat(Systems.count(again, "order 5"))
          .as("the count, which lacks order 4 because that came after the backup")
          .isEqualTo(4);
      assertThat(once(again)).as("the deduplicated command").isEqualTo(first);

      RaftGroup old = start(systems, "b", "");
      Systems.await("b takes no part", () -> status(old).role() == RaftStatus.Role.FAILED);
      assertThat(status(old).reason()).contains("was recovered without this member");
      systems.kill("b");
      Files.move(systems.data("b"), directory.resolve("old"));
      RaftGroup joined = start(systems, "b", "pekko-raft.node.join = true");
      Systems.awaitVoter(again, "b");
      assertThat(Systems.count(joined, "order 6")).isEqualTo(5);
      assertThat(Objects.requireNonNull(status(joined).configuration().member(NodeId.of("a"))))
          .extracting(member -> member.address())
          .isEqualTo("pekko://" + Systems.NAME + "@127.0.0.1:" + systems.port("a"));
    }
  }

  @Test
  void a_backup_rewrites_a_damaged_snapshot_even_without_new_entries() throws Exception {
    try (Systems systems = new Systems(directory, "a")) {
      RaftGroup a = start(systems, "a", "");
      Systems.count(a, "order 1");
      long index = a.snapshot(TIMEOUT).toCompletableFuture().join();
      Path snapshot;
      try (Stream<Path> all = Files.walk(systems.data("a"))) {
        snapshot =
            all.filter(one -> one.getFileName().toString().startsWith("snapshot-"))
                .findAny()
                .orElseThrow();
      }
      byte[] bytes = Files.readAllBytes(snapshot);
      bytes[0] ^= 1;
      Files.write(snapshot, bytes);

      Path file = directory.resolve("counter.backup");
      assertThat(a.backup(file, TIMEOUT).toCompletableFuture().join()).isEqualTo(index);
      assertThat(BackupFile.verify(file).last().index()).isEqualTo(index);
      systems.kill("a");
      assertThat(Systems.count(start(systems, "a", ""), "order 2")).isEqualTo(2);
    }
  }

  @Test
  void a_leader_reports_failing_scheduled_backups_until_one_succeeds() throws Exception {
    Path backups = directory.resolve("backups");
    try (Systems systems = new Systems(directory, "a")) {
      String schedule = "pekko-raft.backup { every = 1 s, directory = \"%s\" }".formatted(backups);
      RaftGroup a = start(systems, "a", schedule);
      Systems.await(
          "the failure is reported", () -> status(a).reason().contains("no backup was written"));
      assertThat(status(a).reason()).contains("there is no such directory");

      Files.createDirectory(backups);
      Systems.await("the report is cleared", () -> status(a).reason().isEmpty());
      assertThat(files(backups)).isNotEmpty();
    }
  }

  private static RaftStatus status(RaftGroup group) {
    return group.status().toCompletableFuture().join();
  }

  private static List<Path> files(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.sorted().toList();
    }
  }

  @Test
  void a_schedule_rotates_backups_and_a_restore_uses_the_newest_intact_one() throws Exception {
    Path backups = Files.createDirectory(directory.resolve("backups"));
    AtomicLong micros = new AtomicLong(TimeUnit.DAYS.toMicros(20_000));
    try (Systems systems = new Systems(directory, "a");
        Systems others = new Systems(directory.resolve("others"), "a")) {
      RaftGroup a = start(systems, "a", "");
      Systems.count(a, "order 1");
      Systems.await("the member leads", () -> a.leadership() != null);
      BackupSchedule schedule =
          new BackupSchedule(
              GroupLogs.unlimited(),
              new BackupSchedule.Settings(Duration.ofHours(1), backups, 2),
              () -> Map.of("counter", a),
              (group, reason) -> {},
              micros::get,
              Runnable::run);
      Files.createFile(backups.resolve("counter-20241003T000000Z.backup.17.part"));
      List<Path> written = new ArrayList<>();
      for (int i = 0; i < 6; i++) {
        schedule.look().toCompletableFuture().join();
        written.addAll(files(backups));
        micros.addAndGet(TimeUnit.MINUTES.toMicros(30));
      }
      assertThat(written.stream().distinct())
          .extracting(file -> file.getFileName().toString())
          .containsExactly(
              "counter-20241004T000000Z.backup",
              "counter-20241004T010000Z.backup",
              "counter-20241004T020000Z.backup");
      assertThat(files(backups)).hasSize(2);
      Files.move(backups, directory.resolve("gone"));
      schedule.look().toCompletableFuture().join(); // The failure is logged and retried later.
      Files.move(directory.resolve("gone"), backups);

      BackedUpGroups.of(List.of(backups), why -> {})
          .restore(NodeId.of("a"), "trial", others.data("a"), false, new Random(1)::nextLong);
      RaftGroup trial = start(others, "a", "pekko-raft.node.cluster = trial");
      assertThat(Systems.count(trial, "order 2")).isEqualTo(2);
      assertThat(Systems.count(a, "order 3")).as("the original group's count").isEqualTo(2);

      List<Path> own = files(backups);
      Systems.await("the member leads", () -> trial.leadership() != null);
      var same = new BackupSchedule.Settings(Duration.ofHours(1), backups, 2);
      new BackupSchedule(
              GroupLogs.unlimited(),
              same,
              () -> Map.of("counter", trial),
              (group, reason) -> {},
              micros::get,
              Runnable::run)
          .look()
          .toCompletableFuture()
          .join();
      assertThat(files(backups))
          .as("the backups after another cluster's schedule has run")
          .isEqualTo(own);
    }

    Path newest = Collections.max(files(backups));
    assertThat(restore(1, backups, newest, "--into", directory.resolve("b"), "--id", "b"))
        .contains("are backups of the same group: name one of them");
    try (RandomAccessFile damaged = new RandomAccessFile(newest.toFile(), "rw")) {
      damaged.setLength(damaged.length() - 1);
    }
    assertThat(restore(1, newest, "--into", directory.resolve("b"), "--id", "b"))
        .contains("nothing was changed", "is cut off");
    assertThat(restore(0, backups, "--into", directory.resolve("b"), "--id", "b"))
        .contains("passed over: " + newest, "counter-20241004T010000Z.backup");
    assertThat(restore(1, directory.resolve("a"), "--into", directory.resolve("c"), "--id", "c"))
        .contains("there is no intact backup");
    assertThat(restore(2, backups, "--into", directory.resolve("c"))).contains("--id");
    assertThat(directory.resolve("c")).doesNotExist();
  }

  @Test
  void a_schedule_deletes_partial_files_first_and_retries_with_backoff() throws Exception {
    Path backups = Files.createDirectory(directory.resolve("backups"));
    Path left = Files.createFile(backups.resolve("counter-20241003T000000Z.backup.17.part"));
    AtomicLong minutes = new AtomicLong();
    List<Long> tried = new ArrayList<>();
    try (Systems systems = new Systems(directory, "a")) {
      RaftGroup a = start(systems, "a", "");
      Systems.await("the member leads", () -> a.leadership() != null);
      InvocationHandler fullDisk =
          (proxy, method, arguments) -> {
            if (!method.getName().equals("incrementalBackup")) {
              return method.invoke(a, arguments);
            }
            tried.add(minutes.get());
            return CompletableFuture.failedFuture(new IOException("No space left on device"));
          };
      RaftGroup failing =
          (RaftGroup)
              Proxy.newProxyInstance(
                  getClass().getClassLoader(), new Class<?>[] {RaftGroup.class}, fullDisk);
      BackupSchedule schedule =
          new BackupSchedule(
              GroupLogs.unlimited(),
              new BackupSchedule.Settings(Duration.ofMinutes(10), backups, 2),
              () -> Map.of("counter", failing),
              (group, reason) -> assertThat(reason).contains("No space left"),
              () -> TimeUnit.MINUTES.toMicros(minutes.get()),
              Runnable::run);
      for (; minutes.get() < 40; minutes.incrementAndGet()) {
        schedule.look().toCompletableFuture().join();
      }
    }
    assertThat(left).doesNotExist();
    assertThat(tried).containsExactly(0L, 1L, 3L, 7L, 15L, 25L, 35L);
  }

  /**
   * Runs an hourly schedule that keeps two backups. Returns the last problem that the schedule
   * reported, or an empty string if its last backup succeeded.
   */
  private static String schedule(RaftGroup group, Path backups, int firstHour, int lastHour) {
    Systems.await("the member leads", () -> group.leadership() != null);
    AtomicLong hours = new AtomicLong(firstHour);
    List<String> said = new ArrayList<>();
    BackupSchedule schedule =
        new BackupSchedule(
            GroupLogs.unlimited(),
            new BackupSchedule.Settings(Duration.ofHours(1), backups, 2),
            () -> Map.of("counter", group),
            (name, reason) -> said.add(reason),
            () -> TimeUnit.HOURS.toMicros(hours.get()),
            Runnable::run);
    for (; hours.get() <= lastHour; hours.incrementAndGet()) {
      schedule.look().toCompletableFuture().join();
    }
    return said.get(said.size() - 1);
  }

  @Test
  void a_new_group_preserves_the_backups_of_a_lost_group_with_the_same_name() throws Exception {
    Path backups = Files.createDirectory(directory.resolve("backups"));
    try (Systems systems = new Systems(directory, "a")) {
      RaftGroup lost = start(systems, "a", "");
      Systems.count(lost, "order 1");
      assertThat(schedule(lost, backups, 1, 2)).isEmpty();
      List<Path> good = files(backups);
      systems.kill("a");
      Files.move(systems.data("a"), directory.resolve("lost"));

      RaftGroup empty = start(systems, "a", "");
      assertThat(schedule(empty, backups, 3, 5))
          .contains("no backup was written", "another group of this name", "stop it and restore");
      assertThat(files(backups)).isEqualTo(good);

      empty.backup(backups.resolve("by-hand.backup"), TIMEOUT).toCompletableFuture().join();
      assertThat(restore(1, backups, "--into", directory.resolve("b"), "--id", "b"))
          .contains("different groups of one name", "Name the files", "by-hand.backup")
          .contains(good.get(1).toString());
    }
  }

  @Test
  void a_group_restored_from_an_older_backup_keeps_the_later_backups_of_its_predecessor()
      throws Exception {
    Path backups = Files.createDirectory(directory.resolve("backups"));
    try (Systems systems = new Systems(directory, "a")) {
      RaftGroup first = start(systems, "a", "");
      schedule(first, backups, 1, 1);
      Systems.count(first, "order 1");
      schedule(first, backups, 2, 2);
      List<Path> before = files(backups);
      systems.kill("a");
      restore(0, before.get(0), "--into", systems.data("a"), "--id", "a", "--replace");

      assertThat(schedule(start(systems, "a", ""), backups, 3, 6))
          .as("the schedule's report")
          .isEmpty();
      List<Path> all = files(backups);
      assertThat(all).hasSize(4).containsAll(before);
      assertThat(restore(0, backups, "--into", directory.resolve("b"), "--id", "b"))
          .contains("passed over: the backups from before", "bytes: " + all.get(3));

      // The operator goes back to the original group's data directory. That group's schedule writes
      // no backups, because a restore would ignore them and use the backups of the restored group.
      systems.kill("a");
      Files.move(systems.data("a"), directory.resolve("restored"));
      Files.move(directory.resolve("a.kept-1"), systems.data("a"));
      assertThat(schedule(start(systems, "a", ""), backups, 7, 9)).contains("no backup was");
      assertThat(files(backups)).isEqualTo(all);
    }
  }

  private Path backup() throws IOException {
    Path file = directory.resolve("counter.backup");
    try (Systems systems = new Systems(directory, "a")) {
      RaftGroup a = start(systems, "a", "");
      Systems.count(a, "order 1");
      a.backup(file, TIMEOUT).toCompletableFuture().join();
    }
    return file;
  }

  @Test
  void a_volume_with_only_lost_and_found_counts_as_empty() throws Exception {
    Path file = backup();
    try (Systems others = new Systems(directory.resolve("others"), "a")) {
      Files.createDirectories(others.data("a").resolve("lost+found"));
      restore(0, file, "--into", others.data("a"), "--id", "a");
      assertThat(Systems.count(start(others, "a", ""), "order 2")).isEqualTo(2);
    }
  }

  @Test
  void a_restore_reports_a_file_in_place_of_a_directory_and_a_directory_in_place_of_a_file()
      throws Exception {
    Path file = backup();
    assertThat(restore(1, file, "--into", file, "--id", "b", "--replace"))
        .contains(file + " is a file: name a directory");
    Path odd = Files.createDirectory(directory.resolve("odd.backup"));
    assertThat(restore(0, directory, "--into", directory.resolve("b"), "--id", "b"))
        .contains("passed over: " + odd + " is a directory");
  }

  @Test
  void a_second_restore_supersedes_the_first_even_if_the_clock_went_back() throws Exception {
    BackedUpGroups backup = BackedUpGroups.of(List.of(backup()), why -> {});
    Path into = directory.resolve("a");
    backup.restore(NodeId.of("a"), "", into, true, () -> 1000, NOW);
    GroupIdentity between = FormedGroups.in(into).get(0);
    backup.restore(NodeId.of("a"), "", into, true, () -> 1, NOW.minusSeconds(60));
    assertThat(FormedGroups.in(into)).isNotEmpty().allMatch(between::isReplacedBy);
  }

  /**
   * Each restore draws a random number. If two restores happen in the same second, the one with the
   * greater number counts as the later one.
   */
  @ParameterizedTest
  @CsvSource({"1, 1", "0, 2000"})
  void a_member_from_an_earlier_restore_stops_when_it_meets_a_later_restore(
      int seconds, long random) throws Exception {
    BackedUpGroups backup = BackedUpGroups.of(List.of(backup()), why -> {});
    try (Systems systems = new Systems(directory.resolve("later"), "a", "c")) {
      backup.restore(NodeId.of("c"), "", systems.data("c"), false, () -> 1000L << 32, NOW);
      backup.restore(
          NodeId.of("a"),
          "",
          systems.data("a"),
          false,
          () -> random << 32,
          NOW.plusSeconds(seconds));
      RaftGroup c = start(systems, "c", "");
      Systems.await("c leads", () -> c.leadership() != null);
      RaftGroup a = start(systems, "a", "");
      Systems.await(
          "one of them stops",
          () -> Stream.of(a, c).anyMatch(one -> status(one).role() == RaftStatus.Role.FAILED));
      assertThat(status(c).reason()).contains("was recovered without this member");
      assertThat(Systems.count(a, "order 2")).isEqualTo(2);
    }
  }

  @Test
  void a_restore_can_replace_a_corrupt_directory() throws Exception {
    Path file = backup();
    Path into = directory.resolve("a");
    for (Path ofLog : files(into.resolve("journal"))) {
      Files.writeString(ofLog, "ruined");
    }
    restore(0, file, "--into", into, "--id", "a", "--replace");
    Files.move(into.resolve("journal"), directory.resolve("gone"));
    restore(0, file, "--into", into, "--id", "a", "--replace");
  }

  @Test
  void a_restore_that_failed_because_of_an_invalid_cluster_name_can_be_retried() throws Exception {
    Path file = backup();
    Path into = directory.resolve("b");
    assertThat(restore(2, file, "--into", into, "--id", "b", "--cluster", "my trial"))
        .contains("cluster name may use only");
    restore(0, file, "--into", into, "--id", "b", "--cluster", "my-trial");
  }

  @Test
  void the_error_for_an_unfinished_restore_says_to_delete_the_directory() throws Exception {
    Path file = backup();
    Path into = directory.resolve("b");
    DirectoryRewrite.Content full =
        (data, log) -> {
          throw new IOException("No space left on device");
        };
    assertThatThrownBy(() -> DirectoryRewrite.write(into, "shop", NodeId.of("b"), () -> 1, full))
        .isInstanceOf(IOException.class);
    assertThat(restore(2, file, "--into", into, "--id", "b"))
        .contains(into + " is unfinished", "delete it")
        .doesNotContain("--replace");
  }

  @Test
  void an_invalid_schedule_is_rejected_at_startup() throws IOException {
    String wanted = Page.of("docs/operations/backup.md").blocks("hocon").get(0);
    assertThat(BackupSchedule.Settings.of(ConfigFactory.parseString(wanted)).every())
        .isEqualTo(Duration.ofHours(1));
    for (String wrong : List.of("every = 1 s", "every = 1 ms, directory = x", "keep = 0")) {
      assertThatThrownBy(() ->
              BackupSchedule.Settings.of(
                  ConfigFactory.parseString("pekko-raft.backup { " + wrong + " }")
                      .withFallback(ConfigFactory.defaultReference())))
          .isInstanceOf(OperatorException.class)
          .hasMessageStartingWith("pekko-raft.backup.");
    }
  }
}
