package io.pekkoraft.structures;

import static io.pekkoraft.structures.Log.SECOND;
import static io.pekkoraft.structures.Log.change;
import static io.pekkoraft.structures.Log.revision;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.structures.Answer.Item;
import io.pekkoraft.structures.Answer.Status;
import io.pekkoraft.structures.Command.Acquire;
import io.pekkoraft.structures.Command.Change;
import io.pekkoraft.structures.Command.Condition;
import io.pekkoraft.structures.Command.Release;
import io.pekkoraft.structures.Command.Renew;
import io.pekkoraft.structures.Command.Update;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that no command to the structures can crash a member. A command that crashed one member
 * would crash them all, and would do so again after each restart.
 */
@Tag("slow")
class ExtremeCommandsTest {
  private static final long LARGEST = (1L << 62) - 1;
  private static final int MIB = 1 << 20;
  private static final byte[] LARGE = new byte[MIB];

  private static final List<Long> DURATIONS =
      List.of(0L, 1L, SECOND.toNanos(), LARGEST / 2, LARGEST - 1, LARGEST);
  private static final List<Long> DELTAS = List.of(0L, 1L, -1L, Long.MAX_VALUE, Long.MIN_VALUE);
  private static final List<String> NAMES =
      List.of("a", "b", "\0", "k".repeat(1024), "\uD83D\uDE00".repeat(256));
  private static final List<byte[]> VALUES =
      List.of(
          new byte[0],
          Log.bytes("" + Long.MAX_VALUE),
          Log.bytes("" + Long.MIN_VALUE),
          new byte[] {-1},
          new byte[30_000]);

  private static Update failsOn(String key, int conditions) {
    return new Update(Collections.nCopies(conditions, revision(key, LARGEST)), List.of());
  }

  private static Log withLargeKey(int version) {
    Log log = new Log().inVersion(version);
    log.update(List.of(), new Change(Change.Kind.PUT, "large", LARGE, 0, 0, false));
    return log;
  }

  @Test
  void a_failed_update_returns_the_current_value_only_if_it_has_one_condition_and_a_session() {
    Log log = withLargeKey(2);
    assertThat(log.apply(7, Layout.command(failsOn("large", 100))).length).isLessThan(2_000);
    assertThat(log.apply(0, Layout.command(failsOn("large", 1))).length).isLessThan(100);
    assertThat(log.apply(7, failsOn("large", 2)).items())
        .extracting(Item::revision)
        .containsExactly(1L, 1L);
    assertThat(log.apply(7, failsOn("large", 1)).items().get(0).value()).hasSize(MIB);
  }

  @Test
  void a_failed_update_returns_up_to_16_mib_of_values_in_version_1() {
    Log log = withLargeKey(1);
    assertThat(log.apply(0, failsOn("large", 16)).items())
        .hasSize(16)
        .allSatisfy(item -> assertThat(item.value()).hasSize(MIB));
    byte[] answer = log.apply(0, Layout.command(failsOn("large", 100)));
    assertThat(answer.length).isBetween(16 * MIB, 17 * MIB);
    assertThat(Layout.answer(answer).items()).hasSize(100).allMatch(item -> item.revision() == 1);
  }

  @Test
  void the_answer_to_a_command_lists_only_the_first_ten_holders_of_a_semaphore() {
    Log log = new Log().inVersion(2);
    for (int i = 0; i < 100; i++) {
      log.acquire(0, "owner " + i, 100, SECOND);
    }
    assertThat(log.acquire(0, "late", 100, SECOND).items()).hasSize(10);
    assertThat(log.ask(Query.Kind.LOCK, "lock", "", 0).items()).hasSize(100);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void the_longest_durations_survive_a_snapshot(int version) {
    Log log = new Log().inVersion(version);
    log.elapse(SECOND);
    log.update(List.of(), change(Change.Kind.PUT, "k", "v", LARGEST, false));
    log.apply(0, new Acquire("lock", "a", 1, LARGEST, 0, 0));
    log.apply(0, new Acquire("lock", "b", 1, LARGEST, LARGEST, 0));
    log.restart();
    log.elapse(Duration.ofDays(36_500));
    assertThat(log.value("k")).isEqualTo("v");
    assertThat(log.ask(Query.Kind.LOCK, "lock", "a", 0).status()).isEqualTo(Status.HELD);
    assertThat(log.ask(Query.Kind.LOCK, "lock", "b", 0).status()).isEqualTo(Status.QUEUED);
  }

  /** One member restores its own snapshot again and again; the other one never does. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void a_restored_state_behaves_like_the_original_under_extreme_commands(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    Log original = new Log();
    Log restored = new Log();
    List<Log> both = List.of(original, restored);
    for (int step = 0; step < 400; step++) {
      int version = step < 200 ? 1 : 2;
      both.forEach(log -> log.inVersion(version));
      long session = random.nextInt(3);
      byte[] command = Layout.command(command(random));
      byte[] answer = original.apply(session, command);
      assertThat(Arrays.mismatch(restored.apply(session, command), answer))
          .as("the answers of step %d", step)
          .isEqualTo(-1);
      assertThat(answer.length).isLessThan(version == 1 ? 18 * MIB : command.length + 50_000);
      if (random.nextInt(10) == 0) {
        Duration passes = pick(random, List.of(Duration.ofNanos(1), SECOND, Duration.ofDays(365)));
        both.forEach(log -> log.elapse(passes));
      }
      if (random.nextInt(30) == 0) {
        both.forEach(log -> log.endSession(1));
      }
      if (step % 20 == 19) {
        restored.restart();
        assertThat(Arrays.mismatch(restored.snapshot(), original.snapshot()))
            .as("the snapshots after step %d", step)
            .isEqualTo(-1);
      }
    }
  }

  private static Command command(SplittableRandom random) {
    String name = pick(random, NAMES);
    String owner = pick(random, NAMES);
    return switch (random.nextInt(8)) {
      case 0, 1, 2 ->
          new Acquire(
              name,
              owner,
              pick(random, List.of(1, 1, 1, 2, Integer.MAX_VALUE)),
              pick(random, DURATIONS),
              pick(random, DURATIONS),
              pick(random, List.of(0L, (1L << 52) - 1, 1L << 52, LARGEST)));
      case 3 -> new Renew(name, owner, pick(random, DURATIONS));
      case 4 ->
          new Release(name, owner, random.nextBoolean(), pick(random, List.of(0L, 1L, LARGEST)));
      default -> update(random);
    };
  }

  private static Update update(SplittableRandom random) {
    Condition condition =
        new Condition(
            pick(random, NAMES),
            pick(random, List.of(Condition.Test.values())),
            pick(random, List.of(0L, 1L, LARGEST)),
            new byte[0]);
    int conditions = random.nextInt(40) == 0 ? StructuresLimits.MAX_PARTS : random.nextInt(3) / 2;
    List<Change> changes = new ArrayList<>();
    for (int i = random.nextInt(3); i >= 0; i--) {
      changes.add(
          new Change(
              pick(random, List.of(Change.Kind.values())),
              pick(random, NAMES),
              pick(random, VALUES),
              pick(random, DELTAS),
              pick(random, DURATIONS),
              random.nextBoolean()));
    }
    return new Update(Collections.nCopies(conditions, condition), changes);
  }

  private static <T> T pick(SplittableRandom random, List<T> values) {
    return values.get(random.nextInt(values.size()));
  }
}
