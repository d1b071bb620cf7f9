package io.pekkoraft.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.log.ChainHash;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.LogPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RaftLogTest {

  /**
   * At random, appends entries, truncates the log's end, drops its start, and unloads payloads from
   * the heap. The seed decides whether the batches are small or large, and whether the entries lack
   * their payloads, as they do on a witness.
   */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void the_log_behaves_like_a_plain_list_under_random_operations(long seed) {
    Random random = new Random(seed);
    int mostAppended = seed % 2 == 0 ? 20 : 2_000;
    RaftLog log = new RaftLog();
    List<LogEntry> model = new ArrayList<>();
    long term = 1;
    for (int step = 0; step < 60_000 / mostAppended; step++) {
      long base = log.base().index();
      switch (random.nextInt(5)) {
        case 0, 1 -> {
          term += random.nextInt(2);
          for (int i = random.nextInt(mostAppended); i > 0; i--) {
            LogEntry entry =
                LogEntry.following(
                    log.lastHash(),
                    log.lastIndex() + 1,
                    term,
                    LogEntry.Kind.of((byte) (random.nextInt(2_000) == 0 ? 2 : 1)),
                    new byte[random.nextInt(500) == 0 ? 60_000 : random.nextInt(5)]);
            LogEntry kept = seed % 3 == 0 ? entry.forWitness() : entry;
            log.append(List.of(kept));
            model.add(kept);
          }
        }
        case 2 -> {
          int keep = model.isEmpty() ? 0 : random.nextInt(model.size() + 1);
          log.truncateFrom(base + keep + 1);
          model.subList(keep, model.size()).clear();
        }
        case 3 -> log.unload(base + random.nextInt(model.size() + 1), 0);
        default -> {
          int drop = model.isEmpty() ? 0 : random.nextInt(model.size() + 1) / 2;
          log.dropTo(base + drop);
          model.subList(0, drop).clear();
        }
      }
      check(log, model);
    }
  }

  private static void check(RaftLog log, List<LogEntry> model) {
    assertThat(log.lastIndex() - log.base().index()).isEqualTo(model.size());
    long bytes = 0;
    int unloaded = (int) (log.unloadedIndex() - log.base().index());
    long unloadedBytes = 0;
    for (int i = 0; i < model.size(); i++) {
      LogEntry entry = log.entry(log.firstIndex() + i);
      boolean isGone = i < unloaded - LogPage.PLACES || (i < unloaded && entry.isUnloaded());
      assertThat(entry).isEqualTo(isGone ? model.get(i).unloaded() : model.get(i));
      assertThat(log.hashAt(log.firstIndex() + i)).isEqualTo(model.get(i).hash());
      bytes += model.get(i).heapBytes();
      unloadedBytes += i < unloaded ? model.get(i).payloadBytes() : 0;
    }
    assertThat(log.unloadedBytes()).isEqualTo(unloadedBytes);
    assertThat(log.retainedBytes()).isEqualTo(bytes - unloadedBytes);
    assertThat(log.slice(log.unloadedIndex(), 1 << 20, 1 << 30).entries())
        .isEqualTo(model.subList(unloaded, model.size()));
  }

  @Test
  void session_commands_are_stored_compactly_but_protocol_entries_keep_their_payload_in_memory() {
    RaftLog log = new RaftLog();
    List<LogEntry> model = new ArrayList<>();
    int control = 2 * LogPage.PLACES + 9;
    for (int index = 1; index <= 14 * LogPage.PLACES; index++) {
      var kind = index == control + LogPage.PLACES ? LogEntry.Kind.COMMAND : LogEntry.Kind.SESSION;
      byte[] payload = new byte[index == control ? 32 : 33];
      model.add(LogEntry.following(log.lastHash(), index, 1, kind, payload));
      log.append(model.subList(index - 1, index));
    }
    check(log, model);
    assertThat(log.entry(LogPage.PLACES + 9)).isNotSameAs(model.get(LogPage.PLACES + 8));

    log.unload(log.lastIndex(), 0);
    check(log, model);
    assertThat(log.entry(control).payload()).hasSize(32);
  }

  @Test
  void an_index_outside_the_retained_range_throws() {
    RaftLog log = new RaftLog();
    log.append(States.log(1, 1, 2));
    log.dropTo(2);

    assertThat(log.termAt(2)).isEqualTo(1);
    assertThatThrownBy(() -> log.termAt(1)).isInstanceOf(IndexOutOfBoundsException.class);
    assertThatThrownBy(() -> log.termAt(4)).isInstanceOf(IndexOutOfBoundsException.class);
    assertThatThrownBy(() -> log.slice(1, 9, 9)).isInstanceOf(IndexOutOfBoundsException.class);
  }

  @Test
  void a_log_continues_after_a_snapshot() {
    RaftLog log = new RaftLog();
    log.append(States.log(1, 1, 1));
    log.restartAt(new LogPosition(7, 20), 77);

    assertThat(log.last()).isEqualTo(new LogPosition(7, 20));
    assertThat(log.lastHash()).isEqualTo(77).isNotEqualTo(ChainHash.EMPTY);
    assertThat(log.retainedBytes()).isZero();
    assertThatThrownBy(() -> log.append(States.log(1)))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void a_slice_respects_its_limits_but_includes_at_least_one_entry() {
    RaftLog log = new RaftLog();
    log.append(States.log(1, 1, 1, 1));

    assertThat(log.slice(0, 10, 0).entries()).hasSize(1);
    assertThat(log.slice(0, 3, 100).entries()).hasSize(3);
    assertThat(log.slice(1, 10, 2).entries()).hasSize(2);
    assertThat(log.slice(4, 10, 2).entries()).isEmpty();
  }
}
