package io.pekkoraft.persistence.tool;

import static io.pekkoraft.persistence.tool.LogAction.DUMP;
import static io.pekkoraft.persistence.tool.LogAction.REPAIR;
import static io.pekkoraft.persistence.tool.LogAction.STATS;
import static io.pekkoraft.persistence.tool.LogAction.VERIFY;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.persistence.file.DirectoryStorage;
import io.pekkoraft.persistence.file.DurableText;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.StorageFile;
import io.pekkoraft.persistence.wal.store.SampleLogs;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the output and the exit codes of {@link LogTool}. */
class LogToolTest {
  @TempDir Path directory;

  private record Result(int code, String out, String err) {}

  private static Result run(LogAction action, String path) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    int code =
        LogTool.run(
            action,
            Path.of(path),
            new PrintStream(out, true, UTF_8),
            new PrintStream(err, true, UTF_8));
    return new Result(code, out.toString(UTF_8), err.toString(UTF_8));
  }

  private void writeFiles(Map<String, byte[]> files) throws IOException {
    for (Map.Entry<String, byte[]> file : files.entrySet()) {
      Files.write(directory.resolve(file.getKey()), file.getValue());
    }
  }

  private Map<String, Integer> hashes() throws IOException {
    Map<String, Integer> hashes = new HashMap<>();
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.toList()) {
        hashes.put(file.toString(), Arrays.hashCode(Files.readAllBytes(file)));
      }
    }
    return hashes;
  }

  @Test
  void an_intact_log_is_verified() throws IOException {
    writeFiles(SampleLogs.intact());
    Result result = run(VERIFY, directory.toString());
    assertThat(result.code()).isZero();
    assertThat(result.out()).contains("1 segments, 2 persistence ids, 2 live events, no damage");
  }

  @Test
  void damage_is_reported_with_file_offset_cause_and_advice() throws IOException {
    writeFiles(SampleLogs.damaged());
    Result result = run(VERIFY, directory.toString());
    assertThat(result.code()).isEqualTo(LogTool.DAMAGED);
    assertThat(result.err())
        .contains(
            directory.resolve(SampleLogs.SEGMENT) + "], offset 1536: the checksum",
            "refuses these ids, which may have lost events",
            "    [a]",
            "come back as new members",
            "log-tool dump " + directory);
  }

  @Test
  void losses_from_an_earlier_salvage_are_still_reported_as_damage() throws IOException {
    writeFiles(SampleLogs.salvaged());
    Result result = run(VERIFY, directory.toString());
    assertThat(result.code()).isEqualTo(LogTool.DAMAGED);
    assertThat(result.out())
        .contains("earlier damage may have destroyed events of [", "NEEDS_REPAIR");
    Result dump = run(DUMP, directory.toString());
    assertThat(dump.out()).contains("\"type\":\"lost\",\"persistenceId\":", "\"from\":");
  }

  @Test
  void a_torn_tail_is_distinguished_from_damage_and_can_be_repaired() throws IOException {
    writeFiles(SampleLogs.torn());
    Map<String, Integer> before = hashes();
    Result verified = run(VERIFY, directory.toString());
    assertThat(verified.code()).isEqualTo(LogTool.TORN);
    assertThat(verified.out()).contains("never acknowledged", "repair --torn-tail");
    assertThat(hashes()).isEqualTo(before);

    assertThat(run(REPAIR, directory.toString()).code()).isZero();
    assertThat(run(VERIFY, directory.toString()).code()).isZero();
    Result again = run(REPAIR, directory.toString());
    assertThat(again.code()).isZero();
    assertThat(again.out()).contains("nothing to repair");
  }

  @Test
  void the_repair_of_a_torn_tail_leaves_a_damaged_log_unchanged() throws IOException {
    writeFiles(SampleLogs.damaged());
    Map<String, Integer> before = hashes();
    assertThat(run(REPAIR, directory.toString()).code()).isEqualTo(LogTool.DAMAGED);
    assertThat(hashes()).isEqualTo(before);
  }

  @Test
  void a_dump_prints_one_json_object_per_line() throws IOException {
    writeFiles(SampleLogs.intact());
    Result result = run(DUMP, directory.toString());
    assertThat(result.code()).isZero();
    assertThat(result.out().lines()).allMatch(line -> line.startsWith("{") && line.endsWith("}"));
    assertThat(result.out())
        .contains("\"kind\":\"opening\"", "\"kind\":\"mark\"")
        .contains("\"type\":\"deletion\",\"persistenceId\":\"a\",\"deletedTo\":1")
        .contains("\"type\":\"event\",\"persistenceId\":\"b\",\"sequenceNr\":1");
  }

  @Test
  void a_dump_shows_the_records_before_the_damage() throws IOException {
    writeFiles(SampleLogs.damaged());
    Result result = run(DUMP, directory.toString());
    assertThat(result.code()).isEqualTo(LogTool.DAMAGED);
    assertThat(result.out()).contains("\"kind\":\"opening\"", "{\"damage\":");
  }

  @Test
  void stats_are_reported_per_segment_and_per_id() throws IOException {
    writeFiles(SampleLogs.intact());
    Result result = run(STATS, directory.toString());
    assertThat(result.code()).isZero();
    assertThat(result.out())
        .contains("\"segment\":\"" + SampleLogs.SEGMENT + "\"")
        .contains("\"persistenceId\":\"a\",\"highest\":2,\"deletedTo\":1,\"events\":1");
  }

  @Test
  void a_directory_in_use_is_refused() throws IOException {
    writeFiles(SampleLogs.intact());
    try (DirectoryStorage open = DirectoryStorage.open(directory)) {
      Result result = run(VERIFY, open.describe());
      assertThat(result.code()).isEqualTo(LogTool.IN_USE);
      assertThat(result.err()).contains("in use", "copy");
    }
  }

  @Test
  void a_newer_format_is_reported_with_its_version() throws IOException {
    writeFiles(SampleLogs.newer());
    Result result = run(VERIFY, directory.toString());
    assertThat(result.code()).isEqualTo(LogTool.NEWER_FORMAT);
    assertThat(result.err()).contains("version 3");
  }

  @Test
  void a_missing_store_file_is_reported_with_advice() throws IOException {
    Map<String, byte[]> files = SampleLogs.intact();
    files.remove("store");
    writeFiles(files);
    Result result = run(VERIFY, directory.toString());
    assertThat(result.code()).isEqualTo(LogTool.DAMAGED);
    assertThat(result.err())
        .contains("/store], offset 0: the store file is missing", "put back from a copy")
        .contains("Such a log is not opened")
        .doesNotContain("The next start serves");
  }

  @Test
  void missing_and_truncated_segments_are_reported() throws IOException {
    Map<String, byte[]> files = SampleLogs.intact();
    byte[] whole = Objects.requireNonNull(files.get(SampleLogs.SEGMENT));
    files.put(SampleLogs.SEGMENT, Arrays.copyOf(whole, whole.length / 2));
    writeFiles(files);
    Result shortened = run(VERIFY, directory.toString());
    assertThat(shortened.code()).isEqualTo(LogTool.DAMAGED);
    assertThat(shortened.err())
        .contains(SampleLogs.SEGMENT, whole.length / 2 + " bytes instead of " + whole.length);
    Files.delete(directory.resolve(SampleLogs.SEGMENT));
    Result missing = run(VERIFY, directory.toString());
    assertThat(missing.code()).isEqualTo(LogTool.DAMAGED);
    assertThat(missing.err())
        .contains(SampleLogs.SEGMENT, "all segments are missing", "Such a log is not opened");
  }

  @Test
  void a_directory_with_unrelated_files_is_refused() throws IOException {
    writeFiles(Map.of("letter.txt", new byte[] {1}));
    Result result = run(DUMP, directory.toString());
    assertThat(result.code()).isEqualTo(LogTool.USAGE);
    assertThat(result.err()).contains("letter.txt", "journal");
  }

  @Test
  void an_empty_directory_is_refused() {
    Result result = run(VERIFY, directory.toString());
    assertThat(result.code()).isEqualTo(LogTool.USAGE);
    assertThat(result.err()).contains("holds no files", "data directory");
  }

  @Test
  void the_tool_lists_the_data_directories_when_it_is_given_their_parent() throws IOException {
    for (String node : List.of("b", "a")) {
      Files.createDirectories(directory.resolve(node).resolve("journal"));
    }
    Result result = run(VERIFY, directory.toString());
    assertThat(result.code()).isEqualTo(LogTool.USAGE);
    assertThat(result.err())
        .contains("Data directories below it: " + directory.resolve("a") + ", ")
        .contains(directory.resolve("b").toString());
  }

  @Test
  void a_missing_path_or_plain_file_is_a_usage_error() throws IOException {
    Result nothing = run(VERIFY, directory.resolve("nothing").toString());
    assertThat(nothing.code()).isEqualTo(LogTool.USAGE);
    assertThat(nothing.err()).contains("nothing] does not exist");
    writeFiles(SampleLogs.intact());
    Result file = run(VERIFY, directory.resolve(SampleLogs.SEGMENT).toString());
    assertThat(file.code()).isEqualTo(LogTool.USAGE);
    assertThat(file.err()).contains("is a file", "log-tool verify " + directory);
  }

  @Test
  void a_symlinked_segment_is_reported_as_a_link_and_not_as_missing() throws IOException {
    writeFiles(SampleLogs.intact());
    Path segment = directory.resolve(SampleLogs.SEGMENT);
    Path elsewhere = directory.resolveSibling(directory.getFileName() + "-elsewhere.wal");
    Files.move(segment, elsewhere);
    try {
      Files.createSymbolicLink(segment, elsewhere);
      for (LogAction command : List.of(VERIFY, DUMP, STATS)) {
        Result result = run(command, directory.toString());
        assertThat(result.code()).as(command.name()).isEqualTo(LogTool.IO_ERROR);
        assertThat(result.err())
            .contains(
                segment + "] is a symbolic link to [" + elsewhere,
                "A node cannot start with this link")
            .doesNotContain("missing");
      }
    } finally {
      Files.delete(elsewhere);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"journal", "snapshot-descriptors", ""})
  void a_symlinked_directory_is_refused(String name) throws IOException {
    Path data = dataDirectory();
    Path linked = data.resolve(name);
    Path real = directory.resolve("real");
    Files.move(linked, real);
    Files.createSymbolicLink(linked, real);
    Result result = run(VERIFY, data.toString());
    assertThat(result.code()).isEqualTo(LogTool.IO_ERROR);
    assertThat(result.err())
        .contains(
            linked + "] is a symbolic link to [" + real, "A node cannot start with this link");
    assertThat(run(VERIFY, real.toString()).code()).isNotEqualTo(LogTool.IO_ERROR);
  }

  @Test
  void a_plain_file_in_place_of_the_journal_directory_is_an_error() throws IOException {
    Path data = Files.createDirectories(directory.resolve("data"));
    Files.writeString(data.resolve("journal"), "letter");
    Result result = run(VERIFY, data.toString());
    assertThat(result.code()).isEqualTo(LogTool.IO_ERROR);
    assertThat(result.err()).contains("journal] is not a directory");
  }

  private static void identify(Path data) throws IOException {
    try (Storage files = DirectoryStorage.open(data)) {
      DurableText.replace(files, "IDENTITY", "pekko-raft data directory, format 1\n");
    }
  }

  @Test
  void a_missing_or_corrupt_identity_file_is_reported() throws IOException {
    Path data = dataDirectory();
    Path identity = data.resolve("IDENTITY");
    Result without = run(VERIFY, data.toString());
    assertThat(without.out()).contains(identity + "] is not there", "come back as new ones");
    identify(data);
    Result whole = run(VERIFY, data.toString());
    assertThat(whole.code()).isZero();
    assertThat(whole.out()).doesNotContain("IDENTITY");
    byte[] bytes = Files.readAllBytes(identity);
    bytes[3] ^= 1;
    Files.write(identity, bytes);
    Result damaged = run(VERIFY, data.toString());
    assertThat(damaged.code()).isEqualTo(LogTool.DAMAGED);
    assertThat(damaged.err()).contains(identity + "] is damaged: its checksum does not match");
  }

  @Test
  void a_corrupt_incarnations_file_is_reported() throws IOException {
    Path data = dataDirectory();
    identify(data);
    Path file = Files.writeString(data.resolve("INCARNATIONS"), "pekko-raft incarn");
    Result damaged = run(VERIFY, data.toString());
    assertThat(damaged.code()).isEqualTo(LogTool.DAMAGED);
    assertThat(damaged.err()).contains(file + "] is damaged");
  }

  @Test
  void a_missing_journal_is_reported_as_damage_once_a_group_has_been_started() throws IOException {
    Path data = Files.createDirectories(directory.resolve("data"));
    identify(data);
    Result fresh = run(VERIFY, data.toString());
    assertThat(fresh.code()).isZero();
    assertThat(fresh.out()).contains("no group was started here");
    assertThat(run(DUMP, data.toString()).out()).isEmpty();
    Files.createDirectories(data.resolve("group-kv"));
    assertThat(run(VERIFY, data.toString()).out())
        .contains("there is a directory for [kv]", "before you start the node");
    Files.createFile(data.resolve("group-kv/STARTED"));
    for (int i = 0; i < 2; i++) {
      Result lost = run(VERIFY, data.toString());
      assertThat(lost.code()).isEqualTo(LogTool.DAMAGED);
      assertThat(lost.err())
          .contains("journal] holds no log of a group", "group-kv/STARTED", "NEEDS_READMISSION");
      Files.createDirectories(data.resolve("journal"));
    }
  }

  @Test
  void stats_and_dump_also_report_torn_tails_and_lost_events() throws IOException {
    writeFiles(SampleLogs.torn());
    for (LogAction command : List.of(STATS, DUMP)) {
      Result torn = run(command, directory.toString());
      assertThat(torn.code()).isEqualTo(LogTool.TORN);
      assertThat(torn.out().lines()).allMatch(line -> line.startsWith("{"));
      assertThat(torn.err()).contains("never acknowledged", "repair --torn-tail " + directory);
    }
    Files.delete(directory.resolve(SampleLogs.SEGMENT));
    writeFiles(SampleLogs.salvaged());
    for (LogAction command : List.of(STATS, DUMP)) {
      Result lost = run(command, directory.toString());
      assertThat(lost.code()).isEqualTo(LogTool.DAMAGED);
      assertThat(lost.err()).contains("earlier damage may have destroyed events");
    }
  }

  @Test
  void a_dump_shows_the_readable_part_of_a_truncated_segment() throws IOException {
    Map<String, byte[]> files = SampleLogs.intact();
    byte[] whole = Objects.requireNonNull(files.get(SampleLogs.SEGMENT));
    files.put(SampleLogs.SEGMENT, Arrays.copyOf(whole, 2560));
    writeFiles(files);
    Result result = run(DUMP, directory.toString());
    assertThat(result.code()).isEqualTo(LogTool.DAMAGED);
    assertThat(result.out()).contains("\"persistenceId\":\"a\",\"sequenceNr\":1");
    assertThat(result.err())
        .contains(
            "2560 bytes instead of " + whole.length,
            "    [b]",
            "    ids that the log does not know")
        .doesNotContain("log-tool dump");
  }

  @Test
  void the_report_says_that_no_events_are_lost_if_only_a_segment_header_is_damaged()
      throws IOException {
    Map<String, byte[]> files = SampleLogs.intact();
    Objects.requireNonNull(files.get(SampleLogs.SEGMENT))[511] = 1;
    writeFiles(files);
    Result result = run(VERIFY, directory.toString());
    assertThat(result.code()).isEqualTo(LogTool.DAMAGED);
    assertThat(result.err()).contains("offset 0: the segment header", "No events are lost");
  }

  private Path dataDirectory() throws IOException {
    Path data = directory.resolve("data");
    Files.createDirectories(data.resolve("snapshot-descriptors"));
    Files.createDirectories(data.resolve("journal"));
    for (Map.Entry<String, byte[]> file : SampleLogs.intact().entrySet()) {
      Files.write(data.resolve("journal").resolve(file.getKey()), file.getValue());
    }
    return data;
  }

  @Test
  void all_parts_of_a_data_directory_are_inspected() throws IOException {
    Path data = dataDirectory();
    String name = "0".repeat(32) + "-" + "0".repeat(16) + "-" + "0".repeat(16) + ".snapshot";
    Files.write(data.resolve("snapshot-descriptors").resolve(name), new byte[50]);
    Result result = run(VERIFY, data.toString());
    assertThat(result.code()).isEqualTo(LogTool.DAMAGED);
    assertThat(result.out()).contains("no damage", "1 of them damaged");
    assertThat(result.err()).contains(name, "header is not valid", "an older snapshot");
  }

  @Test
  void inspecting_a_directory_changes_nothing() throws IOException {
    writeFiles(SampleLogs.intact());
    Map<String, Integer> before = hashes();
    for (LogAction command : List.of(VERIFY, DUMP, STATS)) {
      assertThat(run(command, directory.toString()).code()).isZero();
    }
    assertThat(hashes()).isEqualTo(before);
    try (Storage storage = DirectoryStorage.openExisting(directory);
        StorageFile file = storage.openForReading(SampleLogs.SEGMENT)) {
      assertThat(file.size()).isPositive();
    }
  }
}
