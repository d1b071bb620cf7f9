package io.pekkoraft.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.api.StateMachine;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** {@link Determinism} detects each kind of nondeterminism, and reports which kind it found. */
class DeterminismTest {
  private static final List<byte[]> COMMANDS = commands();

  private static List<byte[]> commands() {
    List<byte[]> commands = new ArrayList<>();
    for (int i = 0; i < 60; i++) {
      commands.add(("item " + i * 7 % 25).getBytes(UTF_8));
    }
    return commands;
  }

  /** Counts words in a sorted map. Each subclass adds a bug. */
  private static class Words implements StateMachine {
    Map<String, Long> counts = new TreeMap<>();

    @Override
    public byte[] apply(long index, byte[] command) {
      return Long.toString(counts.merge(new String(command, UTF_8), 1L, Long::sum)).getBytes(UTF_8);
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
      for (Map.Entry<String, Long> entry : counts.entrySet()) {
        out.write((entry.getKey() + "=" + entry.getValue() + "\n").getBytes(UTF_8));
      }
    }

    @Override
    public void restore(InputStream in) throws IOException {
      counts.clear();
      read(in);
    }

    void read(InputStream in) throws IOException {
      new String(in.readAllBytes(), UTF_8)
          .lines()
          .map(line -> line.split("="))
          .forEach(pair -> counts.put(pair[0], Long.parseLong(pair[1])));
    }
  }

  private static void assertDetects(Supplier<StateMachine> machine, String... words) {
    assertThatThrownBy(() -> Determinism.check(machine, COMMANDS))
        .isInstanceOf(DeterminismViolation.class)
        .hasMessageContainingAll(words);
  }

  @Test
  void a_deterministic_state_machine_passes() {
    Determinism.check(Words::new, COMMANDS);
    Determinism.checkInOtherProcess(Words.class, COMMANDS);
  }

  @Test
  void random_numbers_are_found() {
    assertDetects(
        () ->
            new Words() {
              private final Random random = new Random();

              @Override
              public byte[] apply(long index, byte[] command) {
                counts.put("lucky", random.nextLong());
                return super.apply(index, command);
              }
            },
        "at command 1 of 60, \"item 0\"",
        "the state of a second instance");
  }

  @Test
  void a_static_field_that_instances_share_is_found() {
    assertDetects(
        SharedTotal::new, "at command 1 of 60", "the result of a second instance", "\"2\"");
  }

  private static final class SharedTotal extends Words {
    private static long total;

    @Override
    public byte[] apply(long index, byte[] command) {
      super.apply(index, command);
      return Long.toString(++total).getBytes(UTF_8);
    }
  }

  @Test
  void use_of_a_coarse_clock_is_found() {
    assertDetects(
        () ->
            new Words() {
              @Override
              public byte[] apply(long index, byte[] command) {
                long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime()) / 2;
                counts.put("time", millis);
                return super.apply(index, command);
              }
            },
        "differs");
  }

  @Test
  void an_order_that_depends_on_identity_hashes_is_found() {
    assertDetects(ByIdentity::new, "the state of a second instance");
  }

  private static final class ByIdentity extends Words {
    private record Item(Object identity, String text) {
      @Override
      public boolean equals(Object other) {
        return this == other;
      }

      @Override
      public int hashCode() {
        return System.identityHashCode(this);
      }
    }

    private final Set<Item> items = new HashSet<>();

    @Override
    public byte[] apply(long index, byte[] command) {
      items.add(new Item(new Object(), new String(command, UTF_8)));
      return new byte[0];
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
      for (Item item : items) {
        out.write(item.text().getBytes(UTF_8));
      }
    }
  }

  @Test
  void a_hash_map_whose_order_changes_on_restore_is_found() {
    assertDetects(
        () -> {
          Words words =
              new Words() {
                @Override
                public void restore(InputStream in) throws IOException {
                  counts = new HashMap<>(); // a smaller table changes the iteration order
                  read(in);
                }
              };
          words.counts = new HashMap<>(1 << 12);
          return words;
        },
        "restored from the snapshot after command");
  }

  @Test
  void a_field_missing_from_the_snapshot_is_found() {
    assertDetects(
        () ->
            new Words() {
              private long all;

              @Override
              public byte[] apply(long index, byte[] command) {
                super.apply(index, command);
                return Long.toString(++all).getBytes(UTF_8);
              }
            },
        "at command 2 of 60",
        "the result of a new instance, restored from the snapshot after command 1");
  }

  @Test
  void a_restore_that_keeps_old_state_is_found() {
    assertDetects(
        () ->
            new Words() {
              @Override
              public void restore(InputStream in) throws IOException {
                read(in);
              }
            },
        "an instance that was in use, restored from the snapshot after command 1");
  }

  @Test
  void a_snapshot_that_changes_the_state_is_found() {
    assertDetects(
        () ->
            new Words() {
              @Override
              public void writeSnapshot(OutputStream out) throws IOException {
                counts.merge("snapshots", 1L, Long::sum);
                super.writeSnapshot(out);
              }
            },
        "a snapshot written twice differs");
  }

  @Test
  void a_restore_that_leaves_bytes_unread_is_found() {
    assertDetects(
        () ->
            new Words() {
              @Override
              public void restore(InputStream in) throws IOException {
                counts.clear();
                read(new ByteArrayInputStream(in.readNBytes(9)));
              }
            },
        "B of the snapshot unread");
  }

  @Test
  void use_of_the_default_locale_is_found_in_another_jvm() {
    Determinism.check(ByLocale::new, COMMANDS);
    assertThatThrownBy(() -> Determinism.checkInOtherProcess(ByLocale.class, COMMANDS))
        .isInstanceOf(DeterminismViolation.class)
        .hasMessageContaining("the result in another process");
  }

  /** Converts to upper case in the default locale. In Turkish, i becomes a dotted capital I. */
  private static final class ByLocale extends Words {
    @Override
    public byte[] apply(long index, byte[] command) {
      return new String(command, UTF_8).toUpperCase(Locale.getDefault()).getBytes(UTF_8);
    }
  }

  /**
   * A state machine that throws after it has applied two commands. Each test chooses the method
   * that throws.
   */
  private static class Throwing extends Words {
    void afterTwo() {
      if (counts.size() == 2) {
        throw new IllegalStateException("no room");
      }
    }
  }

  private static void assertReports(Supplier<StateMachine> machine, String report) {
    assertThatThrownBy(() -> Determinism.check(machine, COMMANDS.subList(0, 2)))
        .isInstanceOf(DeterminismViolation.class)
        .hasMessage(report)
        .cause()
        .hasMessage("no room");
  }

  @Test
  void an_exception_in_apply_is_reported_with_the_command() {
    assertReports(
        () ->
            new Throwing() {
              @Override
              public byte[] apply(long index, byte[] command) {
                byte[] result = super.apply(index, command);
                afterTwo();
                return result;
              }
            },
        "apply threw at command 2 of 2, \"item 7\" (6 B): "
            + "java.lang.IllegalStateException: no room");
  }

  @Test
  void an_exception_in_write_snapshot_is_reported_with_the_command() {
    assertReports(
        () ->
            new Throwing() {
              @Override
              public void writeSnapshot(OutputStream out) throws IOException {
                afterTwo();
                super.writeSnapshot(out);
              }
            },
        "writeSnapshot threw after command 2 of 2, \"item 7\" (6 B): "
            + "java.lang.IllegalStateException: no room");
  }

  @Test
  void an_exception_in_restore_is_reported_with_the_snapshot_and_the_instance() {
    assertReports(
        () ->
            new Throwing() {
              @Override
              public void restore(InputStream in) throws IOException {
                throw new IOException("no room");
              }
            },
        "restore threw in a new instance, given the snapshot after command 1 of 2, "
            + "\"item 0\" (6 B): java.io.IOException: no room");
  }

  @Test
  void a_null_result_is_reported_with_the_command() {
    assertDetects(
        () ->
            new Words() {
              @Override
              @SuppressWarnings("NullAway") // imitates an application without null checks
              public byte[] apply(long index, byte[] command) {
                return null;
              }
            },
        "apply returned null, not even an empty array, at command 1 of 60, \"item 0\"");
  }

  @Test
  void an_empty_list_of_commands_is_refused() {
    assertThatThrownBy(() -> Determinism.check(Words::new, List.of()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("without commands nothing is checked: give some hundreds");
    assertThatThrownBy(() -> Determinism.checkInOtherProcess(Words.class, List.of()))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void a_supplier_that_gives_one_instance_twice_is_refused() {
    Words one = new Words();
    assertThatThrownBy(() -> Determinism.check(() -> one, COMMANDS))
        .hasMessageContaining("must give a new state machine each time");
    assertThat(one.counts).isEmpty();
  }
}
