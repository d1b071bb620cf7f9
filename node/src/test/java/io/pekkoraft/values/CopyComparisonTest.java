package io.pekkoraft.values;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import scala.Option;
import scala.Some;
import scala.math.Ordering;

/**
 * Tests which differences between a state and its copy are reported, and how they are described.
 */
class CopyComparisonTest {
  private record Box(Object item) {}

  private record Two(Object left, Object right) {}

  static final class Account {
    long balance;
    transient long cache;
    @Nullable Account next;

    Account(long balance, long cache) {
      this.balance = balance;
      this.cache = cache;
    }
  }

  private final ChangesInPlace changes = new ChangesInPlace();

  private static Set<String> differences(
      Object value, Object copy, @Nullable ChangesInPlace changes) {
    return CopyComparison.differences(value, copy, changes, new HashSet<>());
  }

  private String found(Object state, Object copy) {
    Set<String> found = differences(new Box(state), new Box(copy), changes);
    changes.finishCheck();
    return String.join("\n", found);
  }

  static final class Part {
    final transient Object owner =
        new Object() {
          @Override
          public boolean equals(@Nullable Object other) {
            throw new AssertionError("each part would compare the whole state again");
          }

          @Override
          public int hashCode() {
            return 0;
          }
        };
  }

  @Test
  void the_content_of_a_transient_field_is_not_compared() {
    assertThat(found(new Part(), new Part())).isEmpty();
  }

  /** Equals any other seat with its number. */
  static final class Seat {
    final int number = 1;
    int price;
    int hash;
    @Nullable String owner;

    Seat(int price, int hash, @Nullable String owner) {
      this.price = price;
      this.hash = hash;
      this.owner = owner;
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Seat seat && seat.number == number;
    }

    @Override
    public int hashCode() {
      return number;
    }
  }

  @Test
  void a_field_that_members_compare_is_no_cache_although_equals_ignores_it() {
    Seat seat = new Seat(0, 7, null);

    assertThat(found(seat, new Seat(0, 0, null))).isEmpty();
    assertThat(found(seat, new Seat(0, 0, ""))).startsWith("Box.item.owner is null");
    assertThat(found(seat, new Seat(10, 0, null))).startsWith("Box.item.price comes back");
    assertThat(found(seat, new Seat(0, 0, "Ann"))).startsWith("Box.item.owner is null");
    assertThat(found(new Seat(0, 0, "Ann"), seat)).startsWith("Box.item.owner comes back");
  }

  /** Equals any other order, and each of its getters has a fallback. */
  static final class Order {
    LocalDate issued = LocalDate.EPOCH;
    List<String> buyers = List.of();
    @Nullable LocalDate due;
    @Nullable String currency;
    @Nullable List<String> payers;
    @Nullable List<String> notes;

    LocalDate getDue() {
      return due == null ? issued.plusDays(30) : due;
    }

    String getCurrency() {
      return currency == null ? "EUR" : currency;
    }

    List<String> getPayers() {
      return payers == null ? buyers : payers;
    }

    List<String> getNotes() {
      return notes == null ? List.of() : notes;
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Order;
    }

    @Override
    public int hashCode() {
      return 1;
    }
  }

  @Test
  void a_null_may_come_back_only_as_a_constant_default_and_in_a_state_only_as_an_empty_one() {
    Order stored = new Order();
    stored.due = stored.getDue();
    stored.currency = stored.getCurrency();
    stored.payers = stored.getPayers();
    stored.notes = stored.getNotes();

    assertThat(differences(new Order(), stored, null))
        .map(difference -> difference.substring(0, difference.indexOf(',')))
        .containsExactly("Order.due is null", "Order.payers is null");
    assertThat(found(new Order(), stored))
        .contains("due is null", "currency is null", "payers is null")
        .doesNotContain("notes");
  }

  @Test
  void a_lost_value_is_named_by_its_path() {
    assertThat(found(Map.of("secret", new Account(1, 0)), Map.of("secret", new Account(0, 0))))
        .startsWith("Box.item[*].balance comes back with another value")
        .doesNotContain("secret");
    assertThat(found(Set.of(new Box(1L)), Set.of(new Box(1))))
        .startsWith("Box.item{*}.item is a java.lang.Long, and comes back as a java.lang.Integer");
    assertThat(found(Optional.of("a"), Optional.empty())).startsWith("Box.item is lost");
    assertThat(found(List.of(1), List.of())).contains("other elements");
    assertThat(found(Set.of(1, 2), Set.of())).contains("other elements");
    assertThat(found(Set.of(1), List.of(1))).contains("comes back as a");
    assertThat(found(new AtomicLong(1), new AtomicLong(0))).contains("another value");
    assertThat(found(new byte[] {1}, new byte[] {2})).contains("another value");
  }

  @Test
  void a_lost_iteration_order_is_reported_although_the_copy_is_equal() {
    Set<Integer> linked = new LinkedHashSet<>(List.of(2, 1));
    assertThat(found(linked, new HashSet<>(linked))).contains("loses its order");
    assertThat(found(Collections.unmodifiableSet(linked), Set.of(1, 2))).contains("its order");
    assertThat(found(linked, new LinkedHashSet<>(List.of(1, 2)))).contains("another order");
    assertThat(found(new TreeSet<Integer>(Comparator.reverseOrder()), new TreeSet<>()))
        .contains("comparator");
  }

  @Test
  void a_state_is_reported_if_its_copy_would_treat_new_elements_otherwise() {
    assertThat(found(new PriorityQueue<Long>(Comparator.reverseOrder()), new PriorityQueue<>()))
        .contains("comparator");
    assertThat(found(new LinkedHashMap<>(4, 1, true), new LinkedHashMap<>()))
        .contains("access order");
    assertThat(found(new Newest(), new LinkedHashMap<>())).contains("evicts nothing");
  }

  private static final class Newest extends LinkedHashMap<String, String> {
    private static final long serialVersionUID = 1;

    @Override
    protected boolean removeEldestEntry(Map.Entry<String, String> eldest) {
      return size() > 1;
    }
  }

  @Test
  void a_message_needs_only_the_order_that_it_has() {
    Set<Integer> one = new LinkedHashSet<>(List.of(1));
    assertThat(differences(one, new HashSet<>(one), null)).isEmpty();
    Map<String, Integer> anyCase = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    anyCase.put("a", 1);
    assertThat(differences(anyCase, new LinkedHashMap<>(anyCase), null)).hasSize(1);

    Set<Integer> two = new LinkedHashSet<>(List.of(2, 1));
    Two copy = new Two(new LinkedHashSet<>(two), new HashSet<>(two));
    assertThat(differences(new Two(two, two), copy, null).toString())
        .contains("Two.right", "loses its order");
  }

  @Test
  void keys_without_equals_are_matched_by_their_content() {
    assertThat(found(accounts(20_000, 0), accounts(20_000, 0))).isEmpty();
    assertThat(found(accounts(20_000, 0), accounts(20_000, 1))).startsWith("Box.item{*}.balance");
  }

  private static Set<Account> accounts(int count, int first) {
    return IntStream.range(first, first + count)
        .mapToObj(balance -> new Account(balance, 0))
        .collect(Collectors.toSet());
  }

  @Test
  void a_value_is_refused_if_a_large_stack_might_not_hold_it() {
    UnchangedValues.requireSameState(nested(5_000), nested(5_000), changes);
    assertThatThrownBy(
            () -> UnchangedValues.requireSameState(nested(5_001), nested(5_001), changes))
        .hasMessageContaining("nested too deeply");
  }

  private static Object nested(int levels) {
    Object value = new Object();
    for (int level = 0; level < levels; level++) {
      value = new Box(value);
    }
    return value;
  }

  @Test
  void harmless_differences_are_not_reported() {
    assertThat(found(List.of(1, 2), new ArrayList<>(List.of(1, 2)))).isEmpty();
    assertThat(found(Set.of(1, 2), new HashSet<>(Set.of(1, 2)))).isEmpty();
    assertThat(found(Collections.singleton(1), new HashSet<>(Set.of(1)))).isEmpty();
    assertThat(found(new HashMap<>(Map.of(1, 2)), new LinkedHashMap<>(Map.of(1, 2)))).isEmpty();
    assertThat(found(new Account(1, 5), new Account(1, 0))).isEmpty();
    assertThat(found(new Object(), new Object())).isEmpty();
    List<Integer> shared = List.of(1);
    assertThat(found(new Two(shared, shared), new Two(List.of(1), List.of(1)))).isEmpty();

    Account ring = new Account(1, 0);
    Account copy = new Account(1, 0);
    ring.next = ring;
    copy.next = copy;
    assertThat(found(ring, copy)).isEmpty();
  }

  @Test
  void a_shared_mutable_object_is_reported_if_the_copy_duplicates_it() {
    Account shared = new Account(1, 0);
    List<Account> copies = List.of(new Account(1, 0), new Account(1, 0));
    assertThat(found(List.of(shared, shared), copies))
        .startsWith("Box.item[*] is the same mutable object as Box.item[*]");
  }

  @Test
  void a_shared_object_in_a_copy_on_write_state_is_reported_only_after_it_changes() {
    changes.stateIsReplaced();
    Account shared = new Account(1, 0);
    Two state = new Two(shared, shared);
    assertThat(found(state, new Two(new Account(1, 0), new Account(1, 0)))).isEmpty();
    shared.balance++;
    assertThat(found(state, new Two(new Account(2, 0), new Account(2, 0))))
        .startsWith("Box.item.right is the same mutable object as Box.item.left");
  }

  @Test
  void scala_values_are_compared_by_their_parts() {
    assertThat(found(new Some<>(1L), new Some<>(1)))
        .startsWith("Box.item.value is a java.lang.Long");
    assertThat(found(new Some<>(1L), Option.empty())).contains("comes back as a scala.None");
    var linked = new scala.collection.mutable.LinkedHashSet<String>().addOne("a");
    assertThat(found(linked, linked.toSet())).contains("loses its order");
    assertThat(found(linked.toList(), linked.toVector())).isEmpty();
    assertThat(found(linked.toSet(), linked.toList())).contains("comes back as a");
  }

  @Test
  void a_reordered_scala_collection_is_reported() {
    Ordering<String> natural = Ordering.String$.MODULE$;
    var rising = new scala.collection.immutable.TreeSet<>(natural).incl("a").incl("b");
    var falling = new scala.collection.immutable.TreeSet<>(natural.reverse()).incl("a").incl("b");
    assertThat(found(falling, rising)).contains("another order");
    assertThat(found(rising, rising.incl("c").excl("c"))).isEmpty();

    var bids = new scala.collection.immutable.TreeMap<String, Integer>(natural.reverse());
    var copy = new scala.collection.immutable.TreeMap<String, Integer>(natural);
    assertThat(found(bids.updated("a", 1).updated("b", 2), copy.updated("a", 1).updated("b", 2)))
        .contains("another order");
  }

  @Test
  void a_difference_is_found_even_if_the_state_has_a_cycle_of_final_fields() {
    assertThat(found(new Two(parentOfOne(), 1L), new Two(parentOfOne(), 1)))
        .startsWith("Box.item.right is a java.lang.Long");
  }

  /** Returns a parent whose only child refers back to it. */
  private static Box parentOfOne() {
    Object[] children = new Object[1];
    Box parent = new Box(children);
    children[0] = new Box(parent);
    return parent;
  }

  @Test
  void a_shared_value_is_not_compared_again_for_each_path_to_it() {
    Object state = 1;
    Object copy = 1;
    for (int i = 0; i < 60; i++) {
      state = new Two(state, state);
      copy = new Two(copy, copy);
    }
    assertThat(found(state, copy)).isEmpty();
  }

  @Test
  void a_list_in_a_shared_record_is_reported_once_it_is_changed() {
    List<Integer> list = new ArrayList<>();
    Box shared = new Box(list);
    Two state = new Two(shared, shared);
    assertThat(found(state, new Two(new Box(List.of()), new Box(new ArrayList<>())))).isEmpty();
    list.add(1);
    assertThat(found(state, new Two(new Box(List.of(1)), new Box(List.of(1))))).contains("as two");
  }

  @Test
  void a_sorted_map_copied_as_a_linked_hash_map_is_reported_only_if_it_changes_in_place() {
    Map<Integer, Integer> sorted = new TreeMap<>(Map.of(2, 0));
    assertThat(found(sorted, new LinkedHashMap<>(sorted))).contains("does not sort");

    changes.stateIsReplaced();
    assertThat(found(sorted, new LinkedHashMap<>(sorted))).isEmpty();
    sorted.put(1, 0);
    assertThat(found(sorted, new LinkedHashMap<>(sorted))).contains("does not sort");
    assertThat(found(sorted, new LinkedHashMap<>(sorted))).contains("does not sort");
    assertThat(found(new TreeMap<>(sorted), new LinkedHashMap<>(sorted))).isEmpty();
  }
}
