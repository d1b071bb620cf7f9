package io.pekkoraft.persistence.tool;

import static io.pekkoraft.persistence.tool.LogAction.DUMP;
import static io.pekkoraft.persistence.tool.LogAction.STATS;
import static io.pekkoraft.persistence.tool.LogAction.VERIFY;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.persistence.SampleMember;
import io.pekkoraft.persistence.file.DirectoryStorage;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.snapshot.ResultFile;
import io.pekkoraft.persistence.snapshot.StoredVerdict;
import io.pekkoraft.persistence.wal.store.SampleLogs;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that {@link LogTool} checks a real member's log, snapshot descriptors and snapshot files
 * against each other.
 */
@Tag("slow")
class LogToolSnapshotFilesTest {
  @TempDir static Path samples;
  private static String newest = "";

  @TempDir Path directory;
  private Path data = Path.of("");
  private Path snapshots = Path.of("");

  private record Result(int code, String out, String err) {}

  @BeforeAll
  static void writeTwoNodes() throws IOException, InterruptedException {
    newest = SampleMember.write(samples.resolve("a"), "a");
    SampleMember.write(samples.resolve("b"), "b");
  }

  @BeforeEach
  void copy() throws IOException {
    data = directory.resolve("data");
    copy(samples.resolve("a"), data);
    snapshots = data.resolve("group-orders/snapshots");
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file).toString()));
      }
    }
  }

  private static Result run(LogAction action, Path directory) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    int code =
        LogTool.run(
            action,
            directory,
            new PrintStream(out, true, UTF_8),
            new PrintStream(err, true, UTF_8));
    return new Result(code, out.toString(UTF_8), err.toString(UTF_8));
  }

  private static void flip(Path file, int at) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[at < 0 ? bytes.length + at : at] ^= 1;
    Files.write(file, bytes);
  }

  private static void cut(Path file, int length) throws IOException {
    Files.write(file, Arrays.copyOf(Files.readAllBytes(file), length));
  }

  private void assertRefused(Result result, String... texts) {
    assertThat(result.code()).isEqualTo(LogTool.DAMAGED);
    assertThat(result.err()).contains(texts);
    assertThat(result.err()).contains("the member cannot start", "Put it back from a copy");
  }

  @Test
  void the_snapshot_files_of_an_intact_member_are_inspected() {
    Result verified = run(VERIFY, data);
    assertThat(verified.err()).isEmpty();
    assertThat(verified.code()).isZero();
    assertThat(verified.out())
        .contains("snapshot files [" + snapshots + "]: 2, 0 of them damaged")
        .contains("[snapshot-0000000000000000003-")
        .contains("is not needed by any log");
    for (LogAction command : List.of(DUMP, STATS)) {
      Result shown = run(command, data);
      assertThat(shown.code()).isZero();
      assertThat(shown.out().lines()).allMatch(line -> line.startsWith("{") && line.endsWith("}"));
      assertThat(shown.out())
          .contains("{\"file\":\"" + newest, "\"snapshotIndex\":7,\"snapshotBytes\":600000");
    }
  }

  @Test
  void the_report_of_a_flipped_bit_names_the_chunk_and_the_member_that_cannot_start()
      throws IOException {
    flip(snapshots.resolve(newest), 300_000);
    for (LogAction command : List.of(VERIFY, DUMP, STATS)) {
      assertRefused(
          run(command, data),
          snapshots.resolve(newest) + "], offset 262144: its bytes 262144 to 524288",
          SampleMember.persistenceId("a"));
    }
    assertThat(run(DUMP, data).out()).contains("\"offset\":262144,\"damage\":\"its bytes");
  }

  @Test
  void a_corrupt_checksum_and_a_truncated_file_are_reported() throws IOException {
    flip(snapshots.resolve(newest), -30);
    assertRefused(run(VERIFY, data), newest, "the checksum trailer is corrupt");
    cut(snapshots.resolve(newest), 400_000);
    assertRefused(run(VERIFY, data), newest, "offset 0: it has no checksum trailer");
  }

  @Test
  void a_missing_file_is_reported_with_the_log_that_needs_it() throws IOException {
    Files.move(snapshots.resolve(newest), snapshots.resolve(newest + ".damaged"));
    assertRefused(
        run(VERIFY, data),
        snapshots.resolve(newest) + "] is missing (an earlier start has found it damaged",
        "[" + SampleMember.persistenceId("a") + "] depends on it (index 7)");
    Files.delete(snapshots.resolve(newest + ".damaged"));
    assertRefused(run(VERIFY, data), snapshots.resolve(newest) + "] is missing. The log");
    try (Stream<Path> files = Files.list(snapshots)) {
      for (Path file : files.toList()) {
        Files.delete(file);
      }
    }
    assertRefused(run(VERIFY, data), snapshots.resolve(newest) + "] is missing. The log");
    Files.delete(snapshots);
    assertRefused(run(VERIFY, data), snapshots.resolve(newest) + "] is missing. The log");
    Files.delete(data.resolve("group-orders/STARTED"));
    Files.deleteIfExists(data.resolve("group-orders/lock"));
    Files.delete(data.resolve("group-orders"));
    assertRefused(run(VERIFY, data), snapshots.resolve(newest) + "] is missing. The log");
  }

  @Test
  void a_snapshot_stored_under_the_wrong_name_is_detected() throws IOException {
    Path older;
    try (Stream<Path> files = Files.list(snapshots)) {
      older = files.filter(f -> f.toString().contains("0003-")).findFirst().orElseThrow();
    }
    Files.copy(older, snapshots.resolve(newest), java.nio.file.StandardCopyOption.REPLACE_EXISTING);
    assertRefused(run(VERIFY, data), newest, "its name does not match its content");
  }

  @Test
  void a_file_that_differs_from_its_descriptor_is_reported() throws IOException {
    Configuration one = new Configuration(List.of(new Member(NodeId.of("a"), 1, "")));
    SnapshotDescriptor other =
        new SnapshotDescriptor(new LogPosition(1, 7), 0, one, newest, 600_000, "ab");
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    try (Storage storage = DirectoryStorage.openExisting(snapshots)) {
      int code =
          new SnapshotFileCommands(
                  snapshots,
                  storage,
                  List.of(new NeededSnapshot("id", "orders", other)),
                  new PrintStream(new ByteArrayOutputStream(), true, UTF_8),
                  new PrintStream(err, true, UTF_8))
              .run(VERIFY);
      assertThat(code).isEqualTo(LogTool.DAMAGED);
    }
    assertThat(err.toString(UTF_8)).contains(newest, "its descriptor says 600000 and ab");
  }

  @Test
  void damage_in_an_unused_snapshot_does_not_block_the_member() throws IOException {
    try (Stream<Path> files = Files.list(snapshots)) {
      flip(files.filter(f -> f.toString().contains("0003-")).findFirst().orElseThrow(), 0);
    }
    Result result = run(VERIFY, data);
    assertThat(result.code()).isEqualTo(LogTool.DAMAGED);
    assertThat(result.err())
        .contains("offset 0: its bytes 0 to 262144", "the node starts without it")
        .doesNotContain("refuse", "the member cannot start");
  }

  @Test
  void leftover_and_foreign_files_are_listed_but_not_reported_as_damage() throws IOException {
    Files.write(snapshots.resolve("temporary-own-9"), new byte[5]);
    Files.write(snapshots.resolve("letter.txt"), new byte[5]);
    Result result = run(VERIFY, data);
    assertThat(result.code()).isZero();
    assertThat(result.out())
        .contains("[temporary-own-9] is a left-over of an unfinished snapshot")
        .contains("[letter.txt] is not a pekko-raft file");
    assertThat(run(DUMP, data).out())
        .contains("{\"file\":\"temporary-own-9\",\"size\":5,\"leftOver\":true}")
        .contains("{\"file\":\"letter.txt\",\"size\":5,\"foreign\":true}");
  }

  @ParameterizedTest
  @ValueSource(strings = {ResultFile.FILE, StoredVerdict.FILE})
  void a_group_without_a_snapshot_may_have_its_other_files(String name) throws IOException {
    Path young = Files.createDirectories(directory.resolve("snapshots"));
    Files.write(young.resolve(name), new byte[0]);
    assertThat(run(VERIFY, young).code()).isZero();
  }

  @Test
  void a_newer_format_is_not_reported_as_damage() throws IOException {
    Path file = snapshots.resolve(newest);
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length - 28 + 11] = 3;
    CRC32C crc = new CRC32C();
    int trailer = SampleMember.SNAPSHOT_BYTES;
    crc.update(bytes, trailer, bytes.length - 4 - trailer);
    ByteBuffer.wrap(bytes).putInt(bytes.length - 4, (int) crc.getValue());
    Files.write(file, bytes);
    Result result = run(VERIFY, data);
    assertThat(result.code()).isEqualTo(LogTool.NEWER_FORMAT);
    assertThat(result.err()).contains(newest, "format version 3", "use the version that wrote it");
  }

  @Test
  void a_snapshot_directory_can_be_inspected_on_its_own() throws IOException {
    assertThat(run(VERIFY, snapshots).code()).isZero();
    flip(snapshots.resolve(newest), 0);
    Result result = run(VERIFY, snapshots);
    assertThat(result.code()).isEqualTo(LogTool.DAMAGED);
    assertThat(result.err()).contains(newest, "verify the whole data directory");
  }

  @Test
  void a_compacted_log_without_its_descriptor_is_reported() throws IOException {
    Path descriptors = data.resolve("snapshot-descriptors");
    try (Stream<Path> files = Files.list(descriptors)) {
      for (Path file : files.toList()) {
        Files.delete(file);
      }
    }
    for (int i = 0; i < 2; i++) {
      Result result = run(VERIFY, data);
      assertThat(result.code()).isEqualTo(LogTool.DAMAGED);
      assertThat(result.err())
          .contains("will refuse to start the member [" + SampleMember.persistenceId("a"))
          .contains("neither the earlier events nor a snapshot in their place")
          .contains("move the directory snapshot-descriptors back", "pekko-raft.snapshot-plugin");
      Files.deleteIfExists(descriptors);
    }
  }

  /**
   * A node that has lost its write-ahead log creates an empty one at startup, before it notices the
   * loss and refuses to start the member. The tool must not mistake that new log for the one that
   * the member has written.
   */
  @Test
  void a_new_log_in_place_of_a_lost_one_is_reported_as_damage() throws IOException {
    try (Stream<Path> files = Files.list(data.resolve("journal"))) {
      for (Path file : files.toList()) {
        Files.delete(file);
      }
    }
    SampleLogs.writeTo(data.resolve("journal"));
    Result result = run(VERIFY, data);
    assertThat(result.code()).isEqualTo(LogTool.DAMAGED);
    assertThat(result.err())
        .contains("journal] holds no log of a group in which this node takes part (group-orders/ST")
        .contains("NEEDS_READMISSION");
  }

  /** The log and the STARTED marker are gone, so only the snapshots prove that a member existed. */
  @Test
  void snapshots_without_a_log_are_reported_as_damage() throws IOException {
    Files.delete(data.resolve("group-orders/STARTED"));
    Path log = data.resolve("journal");
    Files.move(log, directory.resolve("aside"));
    Path descriptors = data.resolve("snapshot-descriptors");
    Files.move(descriptors, directory.resolve("aside too"));
    for (int i = 0; i < 2; i++) {
      Result lost = run(VERIFY, data);
      assertThat(lost.code()).isEqualTo(LogTool.DAMAGED);
      assertThat(lost.err())
          .contains("holds no log of a group in which this node takes part (group-orders/snapshots")
          .contains("NEEDS_READMISSION");
      SampleLogs.writeTo(Files.createDirectories(log));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"journal", "snapshot-descriptors"})
  void a_subdirectory_from_another_node_is_detected(String part) throws IOException {
    Files.move(data.resolve(part), directory.resolve("aside"));
    copy(samples.resolve("b").resolve(part), data.resolve(part));
    String owner = part.equals("journal") ? "b" : "a";
    Result result = run(VERIFY, data);
    assertThat(result.code()).isEqualTo(LogTool.DAMAGED);
    assertThat(result.err())
        .contains("will refuse to start the member [" + SampleMember.persistenceId(owner))
        .contains("nor a snapshot in their place");
  }

  @Test
  void a_witness_needs_no_snapshot_file() throws IOException, InterruptedException {
    Path witness = directory.resolve("witness");
    SampleMember.writeWitness(witness, "a");

    Result verified = run(VERIFY, witness);

    assertThat(verified.err()).isEmpty();
    assertThat(verified.code()).isZero();
  }
}
