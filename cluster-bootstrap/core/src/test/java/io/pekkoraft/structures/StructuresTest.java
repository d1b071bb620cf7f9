package io.pekkoraft.structures;

import static io.pekkoraft.structures.Log.SECOND;
import static io.pekkoraft.structures.Log.change;
import static io.pekkoraft.structures.Log.revision;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.layout.UnsupportedVersionException;
import io.pekkoraft.structures.Answer.Item;
import io.pekkoraft.structures.Answer.Status;
import io.pekkoraft.structures.Command.Acquire;
import io.pekkoraft.structures.Command.Change;
import io.pekkoraft.structures.Command.Condition;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class StructuresTest {
  private final Log log = new Log();

  @Test
  void several_keys_change_together_or_not_at_all() {
    log.put("m/a", "1");
    Change a = change(Change.Kind.PUT, "m/a", "2", 0, false);
    Change b = change(Change.Kind.PUT, "m/b", "2", 0, false);

    Answer refused = log.update(List.of(revision("m/a", 1), revision("m/b", 1)), a, b);
    assertThat(refused.status()).isEqualTo(Status.NOT_MET);
    assertThat(refused.items()).extracting(Item::key).containsExactly("m/a", "m/b");
    assertThat(refused.items()).extracting(Item::revision).containsExactly(1L, 0L);
    assertThat(log.value("m/a")).isEqualTo("1");

    assertThat(log.update(List.of(revision("m/a", 1), revision("m/b", 0)), a, b).numbers())
        .containsExactly(1L, 0L);
    assertThat(log.value("m/a") + log.value("m/b")).isEqualTo("22");
    Condition isTwo = new Condition("m/a", Condition.Test.VALUE, 0, Log.bytes("2"));
    assertThat(log.update(List.of(isTwo), change(Change.Kind.REMOVE, "m/a", "", 0, false)).status())
        .isEqualTo(Status.DONE);
    assertThat(log.value("m/a")).isNull();
  }

  @Test
  void adding_to_a_counter_rejects_overflow_and_non_numeric_values() {
    Change five = new Change(Change.Kind.ADD, "n", new byte[0], 5, 0, false);
    log.update(List.of(), five);
    assertThat(log.update(List.of(), five).numbers()).containsExactly(10L);
    Change most = new Change(Change.Kind.ADD, "n", new byte[0], Long.MAX_VALUE, 0, false);
    assertThat(log.update(List.of(), most).reason()).contains("more than 64 bits");
    log.put("n", "ten");
    assertThat(log.update(List.of(), five).reason()).isEqualTo("what 'n' has is no number");
    assertThat(log.value("n")).isEqualTo("ten");
  }

  @Test
  void keys_expire_with_their_time_to_live_or_their_session() {
    log.update(List.of(), change(Change.Kind.PUT, "short", "", SECOND.toNanos(), false));
    log.update(List.of(), change(Change.Kind.PUT, "long", "", 5 * SECOND.toNanos(), false));
    Change mine = change(Change.Kind.PUT, "mine", "", 0, true);
    log.apply(7, new Command.Update(List.of(), List.of(mine)));
    assertThat(log.update(List.of(), mine).reason()).contains("comes by no session");

    log.elapse(SECOND);
    assertThat(log.value("short")).isNull();
    log.update(List.of(), change(Change.Kind.RENEW, "long", "", 5 * SECOND.toNanos(), false));
    log.elapse(SECOND.multipliedBy(4));
    assertThat(log.value("long")).isNotNull();
    log.elapse(SECOND);
    assertThat(log.value("long")).isNull();
    assertThat(log.timers).isEmpty();

    assertThat(log.value("mine")).isNotNull();
    log.endSession(7);
    assertThat(log.value("mine")).isNull();
  }

  @Test
  void entries_are_listed_in_sorted_pages() {
    for (int i = 0; i < 2500; i++) {
      log.put("m/%04d".formatted(i), "v");
    }
    log.put("n/0", "v");
    String after = "";
    List<String> keys = new ArrayList<>();
    Answer part;
    do {
      part = log.ask(Query.Kind.ENTRIES, "m/", after, 0);
      part.items().forEach(item -> keys.add(item.key()));
      after = keys.get(keys.size() - 1);
    } while (part.numbers().get(0) > 0);
    assertThat(keys).hasSize(2500).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void a_watch_can_resume_from_any_revision_in_the_history() {
    log.put("m/a", "1"); // revision 1
    log.put("n/a", "1");
    log.put("m/b", "1");
    log.update(List.of(), change(Change.Kind.REMOVE, "m/a", "", 0, false)); // revision 4
    log.restart();
    Answer events = log.ask(Query.Kind.EVENTS, "m/", "", 1);
    assertThat(events.items()).extracting(Item::key).containsExactly("m/b", "m/a");
    assertThat(events.items().get(1).value()).isNull();
    assertThat(events.numbers()).containsExactly(0L, 4L);

    for (int i = 0; i < StructuresLimits.MAX_EVENTS; i++) {
      log.put("n/b", "1");
    }
    assertThat(log.ask(Query.Kind.EVENTS, "m/", "", 3).status()).isEqualTo(Status.FORGOTTEN);
    assertThat(log.ask(Query.Kind.EVENTS, "m/", "", 4).status()).isEqualTo(Status.DONE);
  }

  @Test
  void a_lock_is_granted_in_arrival_order_with_increasing_tokens() {
    Answer first = log.acquire(1, "a", 1, Duration.ZERO);
    assertThat(first.status()).isEqualTo(Status.HELD);
    assertThat(log.acquire(2, "b", 1, Duration.ZERO).status()).isEqualTo(Status.FREE);
    assertThat(log.acquire(2, "b", 1, SECOND).status()).isEqualTo(Status.QUEUED);
    assertThat(log.acquire(0, "c", 1, SECOND.multipliedBy(5)).status()).isEqualTo(Status.QUEUED);
    assertThat(log.acquire(1, "a", 1, SECOND).numbers().get(0)).isEqualTo(first.numbers().get(0));

    log.elapse(SECOND); // b's wait expires
    assertThat(log.ask(Query.Kind.LOCK, "lock", "b", 2).status()).isEqualTo(Status.FREE);
    log.restart();
    log.endSession(1);
    Answer second = log.ask(Query.Kind.LOCK, "lock", "c", 0);
    assertThat(second.status()).isEqualTo(Status.HELD);
    assertThat(second.numbers().get(0)).isGreaterThan(first.numbers().get(0));
    log.elapse(SECOND.multipliedBy(9));
    assertThat(log.ask(Query.Kind.LOCK, "lock", "c", 0).status()).isEqualTo(Status.HELD);
    log.elapse(SECOND);
    assertThat(log.ask(Query.Kind.LOCK, "lock", "c", 0).status()).isEqualTo(Status.FREE);
  }

  @Test
  void a_semaphore_has_as_many_holders_as_permits() {
    assertThat(log.acquire(1, "a", 2, SECOND).status()).isEqualTo(Status.HELD);
    assertThat(log.acquire(1, "b", 2, SECOND).status()).isEqualTo(Status.HELD);
    assertThat(log.acquire(1, "c", 2, SECOND).status()).isEqualTo(Status.QUEUED);
    log.release(1, "a");
    assertThat(log.ask(Query.Kind.LOCK, "lock", "c", 1).items())
        .extracting(Item::key)
        .containsExactly("b", "c");
  }

  /**
   * Using the wall clock keeps fencing tokens increasing when a group is formed again and its
   * indexes restart at 1.
   */
  @Test
  void a_token_is_at_least_the_wall_clock_time_of_its_request() {
    long micros = 1_700_000_000_000_000L;
    assertThat(log.apply(1, new Acquire("lock", "a", 1, 0, 0, micros)).numbers().get(0))
        .isEqualTo(micros);
    log.release(1, "a");
    assertThat(log.acquire(1, "a", 1, SECOND).numbers().get(0)).isEqualTo(micros + 1);
  }

  @Test
  void a_malformed_command_is_rejected_and_a_newer_format_throws() {
    byte[] command = Layout.command(new Command.Release("lock", "a", false));
    byte[] damaged = command.clone();
    damaged[command.length - 1] ^= 1;
    assertThat(Layout.answer(log.structures.apply(log, damaged)).status())
        .isEqualTo(Status.REFUSED);
    Change twice = change(Change.Kind.PUT, "k", "v", 0, false);
    assertThat(log.update(List.of(), twice, twice).reason()).contains("to change twice");
    command[1] = 2;
    assertThatThrownBy(() -> log.structures.apply(log, command))
        .isInstanceOf(UnsupportedVersionException.class);
    assertThatThrownBy(() -> new Structures().restore(new ByteArrayInputStream(new byte[10])))
        .isInstanceOf(IOException.class);
  }

  /** The encoding is stored in logs and must not change. */
  @Test
  void commands_have_the_bytes_of_version_1() {
    Command update =
        new Command.Update(
            List.of(revision("a", 3)), List.of(change(Change.Kind.PUT, "a", "v", 5, true)));
    assertThat(HexFormat.of().formatHex(Layout.command(update)))
        .isEqualTo("4401ef336e330101000161030100016101760501");
    assertThat(HexFormat.of().formatHex(Layout.command(new Acquire("l", "o", 2, 3, 4, 5))))
        .isEqualTo("4401a754833302016c016f02030405");
  }
}
