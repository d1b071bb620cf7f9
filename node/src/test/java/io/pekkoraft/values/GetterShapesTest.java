package io.pekkoraft.values;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A getter's cache never counts, and the data behind a getter always does. */
class GetterShapesTest {
  private static <T> void assertIgnored(Supplier<T> create, Consumer<T> use) {
    T used = create.get();
    use.accept(used);
    assertThat(ValueDigest.of(used)).isEqualTo(ValueDigest.of(create.get()));
  }

  private static <T> void assertCounts(Supplier<T> create, Consumer<T> change) {
    T changed = create.get();
    change.accept(changed);
    assertThat(ValueDigest.of(changed)).isNotEqualTo(ValueDigest.of(create.get()));
  }

  static class Prices {
    final List<Integer> prices = List.of(3, 1, 2);

    int sum() {
      return prices.stream().mapToInt(price -> price).sum();
    }
  }

  static final class WithLambda extends Prices {
    private @Nullable Integer total;

    Integer getTotal() {
      return Optional.ofNullable(total).orElseGet(() -> total = sum());
    }
  }

  @Test
  void a_cache_that_a_lambda_fills_does_not_count() {
    assertIgnored(WithLambda::new, WithLambda::getTotal);
  }

  static final class WithReference extends Prices {
    private @Nullable Integer total;

    Integer getTotal() {
      return Optional.ofNullable(total).orElseGet(this::compute);
    }

    private Integer compute() {
      total = sum();
      return total;
    }
  }

  @Test
  void a_cache_that_a_method_reference_fills_does_not_count() {
    assertIgnored(WithReference::new, WithReference::getTotal);
  }

  abstract static class Refreshed extends Prices {
    private transient boolean isFresh;

    final void refreshOnce() {
      if (!isFresh) {
        refresh();
        isFresh = true;
      }
    }

    abstract void refresh();
  }

  static final class WithSuperclass extends Refreshed {
    private @Nullable Integer total;

    @Nullable Integer getTotal() {
      refreshOnce();
      return total;
    }

    @Override
    void refresh() {
      total = sum();
    }
  }

  @Test
  void a_cache_that_is_filled_through_a_superclass_does_not_count() {
    assertIgnored(WithSuperclass::new, WithSuperclass::getTotal);
  }

  static final class WithNestedHelper extends Prices {
    private @Nullable Integer total;

    @Nullable Integer getTotal() {
      if (total == null) {
        Totals.fill(this);
      }
      return total;
    }

    private static final class Totals {
      static void fill(WithNestedHelper cart) {
        cart.total = cart.sum();
      }
    }
  }

  @Test
  void a_cache_that_a_nested_class_fills_does_not_count() {
    assertIgnored(WithNestedHelper::new, WithNestedHelper::getTotal);
  }

  static final class WithPrimitive extends Prices {
    private int total = -1;

    int getTotal() {
      if (total < 0) {
        total = sum();
      }
      return total;
    }
  }

  @Test
  void a_primitive_field_that_its_getter_assigns_does_not_count() {
    assertIgnored(WithPrimitive::new, WithPrimitive::getTotal);
  }

  static final class WithSum extends Prices {
    private int total;

    int getTotal() {
      if (total == 0) {
        for (int price : prices) {
          total += price;
        }
      }
      return total;
    }
  }

  @Test
  void a_primitive_field_in_which_its_getter_adds_up_other_fields_does_not_count() {
    assertIgnored(WithSum::new, WithSum::getTotal);
  }

  static final class WithNullCheck {
    @Nullable List<Integer> prices = List.of(3, 1, 2);
    private @Nullable List<Integer> sorted;

    List<Integer> getSorted() {
      if (sorted == null) {
        sorted = prices == null ? List.of() : prices.stream().sorted().toList();
      }
      return sorted;
    }
  }

  @Test
  void a_computed_list_does_not_count_although_it_is_empty_on_a_blank_instance() {
    assertIgnored(WithNullCheck::new, WithNullCheck::getSorted);
  }

  static final class DoubleChecked extends Prices {
    private volatile @Nullable Integer total;

    // The form of Lombok's @Getter(lazy = true).
    private final AtomicReference<@Nullable Object> count = new AtomicReference<>();

    @Nullable Integer getTotal() {
      if (total == null) {
        synchronized (this) {
          if (total == null) {
            total = sum();
          }
        }
      }
      return total;
    }

    @Nullable Object getCount() {
      count.compareAndSet(null, prices.size());
      return count.get();
    }
  }

  @Test
  void double_checked_and_atomic_caches_do_not_count() {
    assertIgnored(DoubleChecked::new, DoubleChecked::getTotal);
    assertIgnored(DoubleChecked::new, DoubleChecked::getCount);
  }

  static final class WithCapacity {
    final List<String> seats = List.of("1a", "1b");
    private @Nullable List<String> guests;

    List<String> getGuests() {
      if (guests == null) {
        guests = new ArrayList<>(seats.size());
      }
      return guests;
    }
  }

  @Test
  void a_list_that_its_getter_creates_empty_counts_although_the_getter_reads_another_field() {
    assertCounts(WithCapacity::new, table -> table.getGuests().add("Ann"));
  }

  static final class WithDefault {
    private @Nullable Long balance;

    Long getBalance() {
      if (balance == null) {
        balance = 0L;
      }
      return balance;
    }

    void setBalance(Long balance) {
      this.balance = balance;
    }
  }

  @Test
  void a_field_with_a_setter_counts_although_its_getter_assigns_a_default() {
    assertCounts(WithDefault::new, account -> account.setBalance(100L));
    assertIgnored(WithDefault::new, WithDefault::getBalance);
  }

  static final class WithRepair {
    private List<String> guests = new ArrayList<>();

    List<String> getGuests() {
      if (!(guests instanceof ArrayList)) {
        guests = new ArrayList<>(guests);
      }
      return guests;
    }
  }

  @Test
  void a_list_counts_although_its_getter_can_replace_it_with_a_mutable_copy() {
    assertCounts(WithRepair::new, table -> table.getGuests().add("Ann"));
  }

  static final class Counters {
    private int nextId;
    private long nextEven;

    int getNextId() {
      return ++nextId;
    }

    long getNextEven() {
      nextEven = nextEven + 2;
      return nextEven;
    }
  }

  @Test
  void a_counter_that_its_getter_advances_counts() {
    assertCounts(Counters::new, Counters::getNextId);
    assertCounts(Counters::new, Counters::getNextEven);
  }

  static final class InSteps extends Prices {
    private int total;
    private @Nullable List<Integer> doubled;

    int getTotal() {
      total = 0;
      for (int price : prices) {
        total += price;
      }
      return total;
    }

    List<Integer> getDoubled() {
      if (doubled == null) {
        doubled = new ArrayList<>(prices.size());
        for (int price : prices) {
          doubled.add(2 * price);
        }
      }
      return doubled;
    }

    void setDoubled(List<Integer> doubled) {
      this.doubled = doubled;
    }
  }

  @Test
  void a_cache_that_starts_empty_and_is_then_filled_does_not_count() {
    assertIgnored(InSteps::new, InSteps::getTotal);
    assertIgnored(InSteps::new, InSteps::getDoubled);
  }

  @Test
  void a_cache_does_not_count_although_a_snapshot_restores_it_through_a_setter() {
    assertIgnored(InSteps::new, restored -> restored.setDoubled(List.of(6, 2, 4)));
  }

  static final class WithOutsideHelp extends Prices {
    private @Nullable String text;
    private @Nullable UUID id;
    private @Nullable Integer total;

    String getText() {
      if (text == null) {
        text = Objects.toString(this);
      }
      return text;
    }

    UUID getId() {
      if (id == null) {
        id = UUID.randomUUID();
      }
      return id;
    }

    @Nullable Integer getTotal() {
      new Runnable() {
        @Override
        public void run() {
          total = sum();
        }
      }.run();
      return total;
    }

    @Override
    public String toString() {
      return prices.toString();
    }
  }

  @Test
  void a_field_that_is_filled_by_a_library_by_chance_or_by_an_anonymous_class_does_not_count() {
    assertIgnored(WithOutsideHelp::new, WithOutsideHelp::getText);
    assertIgnored(WithOutsideHelp::new, WithOutsideHelp::getId);
    assertIgnored(WithOutsideHelp::new, WithOutsideHelp::getTotal);
  }

  static final class WithSummary {
    private @Nullable List<String> guests;

    public List<String> getGuests() {
      if (guests == null) {
        guests = new ArrayList<>();
      }
      return guests;
    }

    public boolean isEmpty() {
      return getGuests().isEmpty();
    }
  }

  @Test
  void a_list_that_its_getter_creates_counts_although_another_getter_uses_it() {
    assertCounts(WithSummary::new, table -> table.getGuests().add("Ann"));
  }

  static final class WithDefaults {
    private @Nullable String currency;
    private int limit;

    Optional<String> getCurrency() {
      fillCurrency();
      return Optional.ofNullable(currency);
    }

    private void fillCurrency() {
      synchronized (this) {
        if (currency == null) {
          currency = "EUR";
        }
      }
    }

    int getLimit() {
      if (limit == 0) {
        limit = 10;
      }
      return limit;
    }
  }

  @Test
  void a_default_counts_the_same_before_its_getter_has_assigned_it() {
    assertIgnored(WithDefaults::new, WithDefaults::getCurrency);
    assertIgnored(WithDefaults::new, WithDefaults::getLimit);
    assertCounts(WithDefaults::new, account -> account.currency = "GBP");
  }
}
