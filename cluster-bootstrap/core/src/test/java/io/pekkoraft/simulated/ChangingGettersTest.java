package io.pekkoraft.simulated;

import static io.pekkoraft.simulated.ThreeMembers.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.replicated.Command;
import io.pekkoraft.replicated.Handlers;
import io.pekkoraft.replicated.Query;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedRef;
import io.pekkoraft.replicated.Update;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Jackson calls getters that change the state, at moments that differ between members. */
@ExtendWith(QuietLog.class)
@Tag("slow")
final class ChangingGettersTest {
  private static final String CHANGED = "is changed by serializing it";

  /** Each shape counts the letters of the items that were added. */
  interface Order extends Ledger.Json {
    void add(String item);

    int letters();
  }

  static final class Line {
    String item = "";
    private @Nullable Integer memo;

    int letters() {
      if (memo == null) {
        memo = item.length();
      }
      return memo;
    }
  }

  static final class WithMemos implements Order {
    final List<Line> lines = new ArrayList<>();

    public int getTotal() {
      return lines.stream().mapToInt(Line::letters).sum();
    }

    @Override
    public void add(String item) {
      lines.add(new Line());
      lines.getLast().item = item;
    }

    @Override
    public int letters() {
      return lines.stream().mapToInt(line -> line.item.length()).sum();
    }
  }

  static class Items implements Order {
    final ArrayDeque<String> items = new ArrayDeque<>();

    @Override
    public void add(String item) {
      items.add(item);
    }

    @Override
    public int letters() {
      return items.stream().mapToInt(String::length).sum();
    }
  }

  static final class WithFlag extends Items {
    private boolean stale;
    private transient int sum;

    public int getTotal() {
      if (stale) {
        sum = letters();
        stale = false;
      }
      return sum;
    }

    @Override
    public void add(String item) {
      super.add(item);
      stale = true;
    }
  }

  static final class WithTable extends Items {
    private final Map<String, Integer> lengths = new HashMap<>();

    public int getTotal() {
      return items.stream().mapToInt(item -> lengths.computeIfAbsent(item, String::length)).sum();
    }
  }

  static final class Draining extends Items {
    public @Nullable String getNext() {
      return items.poll();
    }
  }

  static final class Counting extends Items {
    private int calls;

    public int getCalls() {
      return ++calls;
    }
  }

  /** The getter reads another field, so members take the counter for a cache. */
  static final class Stepping extends Items {
    private int step = 2;
    private int last;

    public int getLast() {
      last += step;
      return last;
    }
  }

  static final class Clearing extends Items {
    private boolean changed;

    public boolean isChanged() {
      boolean was = changed;
      changed = false;
      return was;
    }

    @Override
    public void add(String item) {
      super.add(item);
      changed = true;
    }
  }

  /** Each write moves the cursor, but only until it has reached the end. */
  static final class WithCursor extends Items {
    private int next;

    public int getNext() {
      next = Math.min(next + 1, items.size());
      return next;
    }

    @Override
    public void add(String item) {
      super.add(item);
      super.add("");
      next++;
    }
  }

  static final class Rotating extends Items {
    private final LinkedHashSet<String> workers = new LinkedHashSet<>();

    public @Nullable String getNextWorker() {
      if (workers.isEmpty()) {
        return null;
      }
      workers.add(workers.removeFirst());
      return workers.getLast();
    }

    @Override
    public void add(String item) {
      super.add(item);
      workers.addAll(List.of("a", "b", "c"));
    }
  }

  /** A member that has read this from a snapshot would never compute the sum. */
  static final class WithLostFlag extends Items {
    private transient boolean stale;
    private transient int sum;

    public int getTotal() {
      if (stale) {
        sum = letters();
        stale = false;
      }
      return sum;
    }

    @Override
    public void add(String item) {
      super.add(item);
      stale = true;
    }
  }

  static final class WithIgnoredFlag extends Items {
    @JsonIgnore private boolean stale;
    @JsonIgnore private int sum;

    public int getTotal() {
      if (stale) {
        sum = letters();
        stale = false;
      }
      return sum;
    }

    @Override
    public void add(String item) {
      super.add(item);
      stale = true;
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof WithIgnoredFlag order && order.letters() == letters();
    }

    @Override
    public int hashCode() {
      return letters();
    }
  }

  static final class AsInTheManual extends Items {
    // docs: begin cache
    private transient @Nullable List<String> sorted; // each change of the items sets it to null

    @JsonIgnore
    public List<String> getSorted() {
      if (sorted == null) {
        sorted = items.stream().sorted().toList();
      }
      return sorted;
    }

    // docs: end

    @Override
    public void add(String item) {
      super.add(item);
      sorted = null;
    }

    @Override
    public int letters() {
      return String.join("", getSorted()).length();
    }
  }

  static class WithTransientCache extends Items {
    final Set<String> kinds = new HashSet<>(1024);
    private transient @Nullable Integer sum;

    public int getTotal() {
      if (sum == null) {
        sum = letters();
      }
      return sum;
    }

    @Override
    public void add(String item) {
      super.add(item);
      kinds.addAll(List.of("coffee", "tea", "water", "milk"));
      sum = null;
    }
  }

  /** The static counter stands for a clock. */
  static final class WithAge extends WithTransientCache {
    private static long now;

    public long getAge() {
      return now++;
    }
  }

  static final class WithStoredCache extends Items {
    private @Nullable Integer total;

    public int getTotal() {
      if (total == null) {
        total = letters();
      }
      return total;
    }

    @Override
    public void add(String item) {
      super.add(item);
      total = null;
    }
  }

  /** Drains only when the test says so, which is never during a command. */
  static final class DrainingLater extends Items {
    static boolean drains;

    public @Nullable String getNext() {
      return drains ? items.poll() : null;
    }
  }

  /** Fills the definition's empty state once, and never changes a member's state. */
  static final class WithDefault extends Items {
    private final Map<String, Integer> limits = new HashMap<>();

    public Map<String, Integer> getLimits() {
      limits.putIfAbsent("tea", 5);
      return limits;
    }
  }

  record Add(String item) implements Command<Integer>, Ledger.Json {}

  record Letters() implements Query<Integer>, Ledger.Json {}

  private static final class Orders extends Replicated<Order> {
    private final Supplier<Order> empty;

    Orders(Supplier<Order> empty) {
      super(ThreeMembers.GROUP);
      this.empty = empty;
    }

    @Override
    protected Order emptyState() {
      return empty.get();
    }

    @Override
    protected Handlers<Order> handlers() {
      return newHandlers()
          .onQuery(Letters.class, (order, letters) -> order.letters())
          .onCommand(
              Add.class,
              (order, add) -> {
                order.add(add.item());
                return Update.of(order, order.letters());
              });
    }
  }

  private final Map<String, ReplicatedRef<Order>> refs = new HashMap<>();

  private ApplicationTestKit kit(Supplier<Order> empty) {
    return ApplicationTestKit.of(system ->
            refs.put(
                system.settings().config().getString("pekko-raft.node.id"),
                PekkoRaft.get(system).start(new Orders(empty))))
        .config(Ledger.BINDING);
  }

  private ReplicatedRef<Order> ref(String at) {
    return Objects.requireNonNull(refs.get(at));
  }

  private int add(ThreeMembers group, String item) {
    return group.ask("a", any -> ref("a").ask(new Add(item)));
  }

  private void assertAllAreReadyWith(ThreeMembers group, int letters) {
    group.cluster.elapse(Duration.ofSeconds(5));
    for (String at : group.cluster.names()) {
      assertThat(RaftHealth.of(group.status(at)).ready()).as(group.status(at).reason()).isTrue();
      int found = group.ask(at, any -> ref(at).read(new Letters(), ReadConsistency.local()));
      assertThat(found).as(at).isEqualTo(letters);
    }
  }

  static Stream<Arguments> shapes() {
    return Stream.of(
        Arguments.of("Line.memo", (Supplier<Order>) WithMemos::new),
        Arguments.of("WithFlag.stale", (Supplier<Order>) WithFlag::new),
        Arguments.of("WithTable.lengths", (Supplier<Order>) WithTable::new),
        Arguments.of("Counting.calls", (Supplier<Order>) Counting::new),
        Arguments.of("Stepping.last", (Supplier<Order>) Stepping::new),
        Arguments.of("Rotating.workers", (Supplier<Order>) Rotating::new),
        Arguments.of("Clearing.changed", (Supplier<Order>) Clearing::new),
        Arguments.of("WithCursor.next", (Supplier<Order>) WithCursor::new),
        Arguments.of("Items.items", (Supplier<Order>) Draining::new));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("shapes")
  void a_test_fails_at_the_first_command_and_names_the_field(String field, Supplier<Order> empty) {
    assertThatThrownBy(
            () -> {
              try (ThreeMembers group = new ThreeMembers(kit(empty))) {
                add(group, "tea");
              }
            })
        .hasMessageContainingAll(CHANGED, field, "transient");
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("shapes")
  void all_members_answer_correctly_and_name_the_field(String field, Supplier<Order> empty) {
    try (ThreeMembers group = new ThreeMembers(kit(empty).toleratingLossyStates())) {
      group.cluster.expectError(IllegalStateException.class);
      assertThat(group.ask("b", any -> ref("b").state()).letters()).isZero();
      assertThat(add(group, "tea")).isEqualTo(3);
      assertAllAreReadyWith(group, 3);
      assertThat(add(group, "cake")).isEqualTo(7);
      assertAllAreReadyWith(group, 7);
      assertThat(group.status("b").reason()).contains("no snapshot", CHANGED, field);

      group.restartAll();
      assertAllAreReadyWith(group, 7);
      assertThat(add(group, "milk")).isEqualTo(11);
      assertAllAreReadyWith(group, 11);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"check", "snapshot", "whole state"})
  void a_member_rebuilds_the_state_that_it_has_changed_between_commands(String cause) {
    try (ThreeMembers group = new ThreeMembers(kit(DrainingLater::new).toleratingLossyStates())) {
      group.cluster.expectError(RuntimeException.class);
      add(group, "tea");
      group.ask("b", member -> member.snapshot(TIMEOUT));
      add(group, "cake");
      group.cluster.elapse(Duration.ofMillis(cause.equals("check") ? 200 : 3_000));

      DrainingLater.drains = true;
      switch (cause) {
        case "snapshot" -> group.ask("b", member -> member.snapshot(TIMEOUT).handle((s, e) -> 0));
        case "whole state" -> assertThat(failureOfWholeRead(group)).hasMessageContaining(CHANGED);
        default -> {}
      }
      assertAllAreReadyWith(group, 7);
      DrainingLater.drains = false;

      assertThat(group.status("b").reason()).contains(CHANGED, "Items.items");
      assertThat(failureOfWholeRead(group)).hasMessageContaining(CHANGED);
      assertThat(add(group, "milk")).isEqualTo(11);
      group.restartAll();
      assertAllAreReadyWith(group, 11);
      assertThat(group.status("b").reason()).isEmpty();
    } finally {
      DrainingLater.drains = false;
    }
  }

  private Throwable failureOfWholeRead(ThreeMembers group) {
    return group.ask("b", any -> ref("b").state(ReadConsistency.local()).handle((s, e) -> e));
  }

  /** Pekko compresses the JSON of the larger state. */
  @ParameterizedTest
  @CsvSource({"3, false", "50000, false", "3, true"})
  void no_snapshot_is_written_of_a_state_whose_getter_needs_a_lost_field(
      int letters, boolean isIgnored) {
    Supplier<Order> empty = isIgnored ? WithIgnoredFlag::new : WithLostFlag::new;
    try (ThreeMembers group = new ThreeMembers(kit(empty).toleratingLossyStates())) {
      add(group, "x".repeat(letters));
      Throwable failure = group.ask("b", member -> member.snapshot(TIMEOUT).handle((s, e) -> e));
      assertThat(failure).hasMessageContaining("Flag.sum");
      group.restartAll();
      assertAllAreReadyWith(group, letters);
      assertThat(group.status("b").reason()).contains("no snapshot", "whenever it is null");
    }
  }

  static Stream<Supplier<Order>> harmlessShapes() {
    return Stream.of(
        AsInTheManual::new,
        WithDefault::new,
        WithTransientCache::new,
        WithAge::new,
        WithStoredCache::new);
  }

  @ParameterizedTest
  @MethodSource("harmlessShapes")
  void a_default_and_a_cache_that_is_computed_when_it_is_null_are_no_change(Supplier<Order> empty) {
    try (ThreeMembers group = new ThreeMembers(kit(empty))) {
      add(group, "tea");
      add(group, "x".repeat(50_000));
      group.ask("b", member -> member.snapshot(TIMEOUT));
      assertAllAreReadyWith(group, 50_003);
      assertThat(group.status("b").reason()).isEmpty();
    }
  }
}
