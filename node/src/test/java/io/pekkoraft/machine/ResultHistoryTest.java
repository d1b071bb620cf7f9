package io.pekkoraft.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.log.ChainHash;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.persistence.file.DirectoryStorage;
import io.pekkoraft.persistence.snapshot.ResultFile;
import io.pekkoraft.persistence.snapshot.SnapshotFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ResultHistoryTest {
  @TempDir Path directory;

  private static long chain(long index) {
    return index == 0 ? ChainHash.EMPTY : index * 2;
  }

  private static LogEntry entry(long index) {
    return LogEntry.again(
        chain(index - 1), chain(index), index, 1, LogEntry.Kind.COMMAND, new byte[0]);
  }

  private static void add(ResultHistory history, long from, long to) {
    for (long index = from; index <= to; index++) {
      assertThat(history.add(entry(index), index, true)).isTrue();
    }
  }

  /** Runs one process of a member, which writes its changes at the end. */
  private ResultHistory run(int revision, Consumer<ResultHistory> work) throws IOException {
    try (SnapshotFiles files = SnapshotFiles.open(DirectoryStorage.open(directory))) {
      ResultHistory history = new ResultHistory(revision, files.results().takeRecords());
      history.holdToPast(true);
      work.accept(history);
      ResultFile.Change change = history.takeUnwritten();
      if (change != null) {
        files.results().add(change);
      }
      files.results().write();
      return history;
    }
  }

  @Test
  void one_different_result_stays_visible_however_many_equal_ones_follow() {
    ResultHistory one = new ResultHistory();
    ResultHistory other = new ResultHistory();
    one.add(entry(1), 12, true);
    other.add(entry(1), 21, true);
    for (long index = 2; index <= 10_000; index++) {
      one.add(entry(index), 5, true);
      other.add(entry(index), 5, true);
      one.keepFrom(index - 10);
    }

    assertThat(one.hashAt(10_000)).isNotZero().isNotEqualTo(other.hashAt(10_000));
    assertThat(one.hashAt(9_000)).isEqualTo(ResultHistory.UNKNOWN);
  }

  @Test
  void a_replay_from_a_snapshot_must_repeat_the_past_of_its_revision() throws IOException {
    int hash = run(0, history -> add(history, 1, 9)).hashAt(9);

    run(0, history -> assertThat(history.add(entry(5), 0, true)).isFalse());
    assertThat(run(0, history -> add(history, 5, 9)).hashAt(9)).isEqualTo(hash);
    run(1, history -> assertThat(history.add(entry(5), 0, true)).isTrue());
    run(1, history -> assertThat(history.add(entry(5), 5, true)).isFalse());
  }

  @Test
  void a_skip_and_another_log_replace_the_past() throws IOException {
    run(0, history -> add(history, 1, 9));
    LogEntry ofOtherLog = LogEntry.again(chain(2), 77, 3, 2, LogEntry.Kind.COMMAND, new byte[0]);

    run(
        0,
        history -> {
          assertThat(history.add(entry(5), 0, false)).isTrue();
          assertThat(history.add(entry(6), 0, true)).isTrue();
          assertThat(history.hashAt(5)).isEqualTo(ResultHistory.UNKNOWN);
          assertThat(history.knownFrom(5)).isEqualTo(6);
        });
    run(0, history -> assertThat(history.add(entry(7), 0, true)).isTrue());
    run(0, history -> assertThat(history.add(ofOtherLog, 0, true)).isTrue());
  }

  @Test
  void an_adopted_origin_outlasts_a_restart_and_ends_with_a_foreign_state() throws IOException {
    ResultHistory leader = new ResultHistory();
    add(leader, 1, 9);
    run(
        0,
        history -> {
          add(history, 5, 7);
          assertThat(history.adopt(leader.origin(), 4, leader.hashAt(4))).isTrue();
        });

    ResultHistory restarted = run(0, history -> add(history, 7, 9));
    assertThat(restarted.origin()).isZero();
    assertThat(restarted.hashAt(9)).isEqualTo(leader.hashAt(9));

    restarted.expectForeignState(8);
    restarted.restored(8, chain(8));
    assertThat(restarted.origin()).isEqualTo(8);
    assertThat(Objects.requireNonNull(restarted.takeUnwritten()).replaces()).isTrue();
  }

  @Test
  void a_cut_or_damaged_file_never_contradicts_the_same_results() throws IOException {
    run(0, history -> add(history, 1, 2));
    run(0, history -> add(history, 1, 4));
    Path file = directory.resolve(ResultFile.FILE);
    byte[] whole = Files.readAllBytes(file);

    for (int at = 0; at < whole.length; at += 3) {
      byte[] flipped = whole.clone();
      flipped[at] ^= 1;
      for (byte[] bytes : new byte[][] {flipped, Arrays.copyOf(whole, at)}) {
        Files.write(file, bytes);
        run(0, history -> add(history, 1, 5));
        run(0, history -> assertThat(history.add(entry(5), 0, true)).isFalse());
      }
    }
  }
}
