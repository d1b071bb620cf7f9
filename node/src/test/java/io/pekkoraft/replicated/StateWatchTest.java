package io.pekkoraft.replicated;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.replicated.StateWatch.Verdict;
import io.pekkoraft.values.ValueDigest;
import java.math.BigDecimal;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TimeZone;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class StateWatchTest {
  /** One millisecond. */
  private static final long STEP_NANOS = 1_000_000;

  private long nowNanos = Long.MAX_VALUE - 1000 * STEP_NANOS;
  private long spentNanos;
  private long digestNanos;
  private final StateWatch watch = new StateWatch(() -> nowNanos);

  /** A state whose digest takes {@link #digestNanos}. */
  private final Object state =
      new AbstractList<Integer>() {
        @Override
        public Integer get(int index) {
          nowNanos += digestNanos;
          spentNanos += digestNanos;
          return 1;
        }

        @Override
        public int size() {
          return 1;
        }
      };

  /** Returns how many of the requests were watched. */
  private int run(int requests, long pauseNanos) {
    int watched = 0;
    for (int i = 0; i < requests; i++) {
      nowNanos += pauseNanos;
      watched += watch.after(watch.before(state), state) == Verdict.UNCHANGED ? 1 : 0;
    }
    return watched;
  }

  @Test
  void every_request_to_a_small_state_is_watched_even_after_a_pause_of_the_process() {
    digestNanos = 200;
    assertThat(run(1000, 10_000)).isEqualTo(1000);
    digestNanos = 30_000 * STEP_NANOS;
    watch.before(state);
    digestNanos = 200;
    assertThat(run(1000, 10_000)).isEqualTo(1000);
  }

  @Test
  void digests_of_a_large_state_take_a_twentieth_of_the_time_and_a_light_load_is_watched_again() {
    digestNanos = STEP_NANOS;
    assertThat(run(100_000, STEP_NANOS)).isBetween(2000, 3000);
    assertThat(spentNanos).isLessThan(5500 * STEP_NANOS);
    run(1, 1000 * STEP_NANOS);
    assertThat(run(100, 50 * STEP_NANOS)).isEqualTo(100);
  }

  @Test
  void commands_that_were_never_refused_take_a_tenth_of_the_time_and_leave_the_rest_to_others() {
    digestNanos = STEP_NANOS;
    assertThat(watch.afterRefusal(String.class, watch.beforeCommand(String.class, state), state))
        .isEqualTo(Verdict.UNCHANGED);
    int watched = 0;
    for (int i = 1; i <= 100_000; i++) {
      nowNanos += STEP_NANOS;
      watched += watch.beforeCommand(Long.class, state) == null ? 0 : 1;
      if (i % 50 == 0) {
        assertThat(watch.beforeCommand(String.class, state)).isNotNull();
      }
    }
    assertThat(watched).isBetween(500, 550);
  }

  @Test
  void many_classes_of_commands_together_take_a_twentieth_of_the_time() {
    digestNanos = STEP_NANOS;
    List<Class<?>> classes =
        Stream.<Class<?>>iterate(Long.class, Class::arrayType).limit(30).toList();
    for (int i = 0; i < 100_000; i++) {
      nowNanos += STEP_NANOS;
      watch.beforeCommand(classes.get(i % classes.size()), state);
    }
    assertThat(spentNanos).isLessThan(5500 * STEP_NANOS);
  }

  @Test
  void the_first_refusal_of_a_rare_command_is_watched_in_a_small_state() {
    digestNanos = 10_000;
    for (int i = 0; i < 10_000; i++) { // A thousand commands per second, for ten seconds.
      nowNanos += STEP_NANOS;
      watch.beforeCommand(Long.class, state);
    }
    assertThat(watch.afterRefusal(String.class, watch.beforeCommand(String.class, state), state))
        .isEqualTo(Verdict.UNCHANGED);
  }

  @Test
  void a_new_order_and_a_change_inside_an_object_of_the_jdk_are_changes() {
    Set<Integer> queue = new LinkedHashSet<>(List.of(1, 2));
    Calendar day = Calendar.getInstance(TimeZone.getTimeZone("UTC"));
    Object both = List.of(queue, day);
    var before = watch.before(both);
    assertThat(watch.after(before, both)).isEqualTo(Verdict.UNCHANGED);
    queue.remove(1);
    queue.add(1);
    assertThat(watch.after(before, both)).isEqualTo(Verdict.CHANGED);

    before = watch.before(both);
    day.add(Calendar.DATE, 1);
    assertThat(watch.after(before, both)).isEqualTo(Verdict.CHANGED);
  }

  /** The usual entity, whose variable fields look like caches beside its final id. */
  private static final class Account {
    final String id = "ann";
    BigDecimal balance = BigDecimal.TEN;
    @Nullable Boolean isApproved;
    int hash;

    @Override
    public boolean equals(Object other) {
      return other instanceof Account account && id.equals(account.id);
    }

    @Override
    public int hashCode() {
      return id.hashCode();
    }

    @Override
    public String toString() {
      return id + balance + isApproved + hash;
    }
  }

  /** Has only transient fields, like the multimaps of Guava. */
  private static final class Bag {
    final transient List<String> items = new ArrayList<>();

    @Override
    public boolean equals(Object other) {
      return other instanceof Bag bag && items.equals(bag.items);
    }

    @Override
    public int hashCode() {
      return items.hashCode();
    }
  }

  private <T> Verdict verdict(T state, Consumer<T> handler) {
    var before = watch.before(state);
    handler.accept(state);
    return watch.after(before, state);
  }

  @Test
  void no_change_that_the_digest_of_the_members_ignores_counts_as_unchanged() {
    assertThat(
            List.of(
                verdict(new Account(), it -> it.balance = BigDecimal.ONE),
                verdict(new Bag(), it -> it.items.add("pen")),
                verdict(new AtomicReference<>("ann"), it -> it.set("bob"))))
        .containsOnly(Verdict.CHANGED);
    assertThat(verdict(new Account(), it -> it.balance = BigDecimal.valueOf(10)))
        .isEqualTo(Verdict.UNCHANGED);
  }

  @Test
  void a_change_that_may_only_have_filled_a_cache_is_told_from_both_other_cases() {
    assertThat(
            List.of(
                verdict(new Account(), it -> it.isApproved = false),
                verdict(new Account(), it -> it.hash = 97),
                verdict(new AtomicLongArray(1), it -> it.set(0, 1)),
                verdict(new AtomicReference<String>(), it -> it.set("lazy"))))
        .containsOnly(Verdict.FILLED);
  }

  /** Has caches and defaults of every kind, in a class where each of them may be filled. */
  private static final class Catalog {
    final List<String> names = List.of("pen", "ink");
    @Nullable List<String> sorted;
    private @Nullable Account hidden;
    private @Nullable List<Account> owners;
    private @Nullable List<String> offers;
    private @Nullable String currency;

    void sort() {
      sorted = names.stream().sorted().toList();
    }

    void prepare() {
      hidden = new Account();
    }

    List<Account> getOwners() {
      if (owners == null) {
        owners = names.stream().map(any -> new Account()).toList();
      }
      return owners;
    }

    List<String> getOffers() {
      if (offers == null) {
        offers = new ArrayList<>();
      }
      return offers;
    }

    String getCurrency() {
      if (currency == null) {
        currency = "EUR";
      }
      return currency;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Catalog catalog && names.equals(catalog.names);
    }

    @Override
    public int hashCode() {
      return names.hashCode();
    }

    @Override
    public String toString() {
      return names + " " + sorted + " " + hidden;
    }
  }

  @Test
  void a_query_may_fill_exactly_those_fields_that_members_do_not_compare() {
    List<Consumer<Catalog>> queries =
        List.of(
            Catalog::sort,
            catalog -> catalog.getOffers().add("pen"),
            Catalog::prepare,
            Catalog::getOwners,
            Catalog::getOffers,
            Catalog::getCurrency);
    List<Boolean> changes = new ArrayList<>();
    for (Consumer<Catalog> query : queries) {
      Catalog catalog = new Catalog();
      var before = watch.before(catalog);
      query.accept(catalog);
      changes.add(watch.hasQueryChanged(before, catalog));
      assertThat(ValueDigest.of(catalog) != ValueDigest.of(new Catalog()))
          .isEqualTo(changes.getLast());
    }
    assertThat(changes).containsExactly(true, true, false, false, false, false);
  }

  @Test
  void digests_that_delay_a_request_noticeably_are_rare() {
    digestNanos = 250 * STEP_NANOS;
    assertThat(run(1000, 1000 * STEP_NANOS)).isBetween(2, 4);
  }
}
