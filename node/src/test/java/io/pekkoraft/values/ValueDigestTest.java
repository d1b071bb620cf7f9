package io.pekkoraft.values;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZonedDateTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.pekko.pattern.StatusReply;
import org.apache.pekko.protobufv3.internal.Int64Value;
import org.apache.pekko.protobufv3.internal.Struct;
import org.apache.pekko.protobufv3.internal.Value;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import scala.Option;
import scala.Tuple2;
import scala.concurrent.duration.FiniteDuration;
import scala.jdk.javaapi.CollectionConverters;

class ValueDigestTest {
  enum Size {
    SMALL,
    LARGE
  }

  enum Reordered {
    LARGE,
    SMALL
  }

  record Move(int from, int to) {}

  record Renamed(long to, long from) {}

  record Extended(int from, int to, @Nullable Long at, List<String> notes, boolean isLate) {}

  record Owned(String ownerName) {}

  record Stored(String owner_name) {}

  record Granted() {}

  record Denied() {}

  static final class Name {
    final String text;
    private @Nullable String upper;
    int hash;

    Name(String text) {
      this.text = text;
    }

    String upper() {
      if (upper == null) {
        upper = text.toUpperCase(Locale.ROOT);
      }
      return upper;
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Name name && name.text.equals(text);
    }

    @Override
    public int hashCode() {
      return text.hashCode();
    }
  }

  static final class Person {
    final List<Person> friends = new ArrayList<>();
    int age;
  }

  @Test
  void a_time_has_one_digest_whichever_name_its_fixed_zone_has() {
    assertThat(ValueDigest.of(ZonedDateTime.parse("2027-03-01T10:00Z[UTC]")))
        .isEqualTo(ValueDigest.of(ZonedDateTime.parse("2027-03-01T10:00Z")));
  }

  @Test
  void values_that_differ_have_different_digests() {
    List<Long> digests =
        Stream.of(
                0,
                12,
                21,
                -12,
                1.5,
                Long.MAX_VALUE,
                Long.MAX_VALUE - 1,
                true,
                "12",
                "21",
                new BigDecimal("1.2"),
                new BigDecimal("1e999999999"),
                Size.SMALL,
                Size.LARGE,
                new Move(1, 2),
                new Move(2, 1),
                new Move(0, 1),
                new Move(1, 0),
                new Granted(),
                new Denied(),
                List.of(0),
                List.of(0, 0),
                List.of(1, 2),
                List.of(2, 1),
                List.of(List.of(1), List.of(2)),
                Set.of(1, 4),
                Set.of(2, 3),
                Map.of("a", 1, "b", 2),
                Map.of("a", 2, "b", 1),
                Map.of(1, 2),
                Map.of(2, 1),
                new byte[] {1, 2},
                new byte[] {2, 1},
                new int[] {3, 4},
                Optional.of(0),
                new Tuple2<>(1, 2),
                new Tuple2<>(2, 1),
                Instant.EPOCH,
                LocalDate.of(2027, 3, 1),
                LocalDate.of(2027, 1, 3),
                new UUID(1, 2),
                StatusReply.success(34),
                StatusReply.success(43),
                StatusReply.error("no"),
                FiniteDuration.create(1, TimeUnit.SECONDS),
                FiniteDuration.create(2, TimeUnit.SECONDS),
                scala.math.BigDecimal.RoundingMode$.MODULE$.UP(),
                scala.math.BigDecimal.RoundingMode$.MODULE$.DOWN(),
                new Name("a"),
                new Name("b"))
            .map(ValueDigest::of)
            .toList();

    assertThat(digests).doesNotHaveDuplicates();
  }

  @Test
  void replies_differ_by_their_class_also_inside_an_optional_or_a_status() {
    assertThat(
            List.of(
                new Granted(),
                new Denied(),
                Optional.empty(),
                Optional.of(0),
                Optional.of(new Granted()),
                Optional.of(new Denied()),
                Optional.of(new Move(1, 2)),
                Optional.of(new Renamed(2, 1)),
                StatusReply.success(new Move(1, 2)),
                StatusReply.success(new Renamed(2, 1))))
        .map(ValueDigest::ofReply)
        .doesNotHaveDuplicates();
  }

  @Test
  void the_order_of_sets_and_maps_and_the_sharing_of_references_do_not_count() {
    Move move = new Move(1, 2);

    assertThat(digest(List.of(move, move))).isEqualTo(digest(List.of(move, new Move(1, 2))));
    assertThat(digest(new LinkedHashSet<>(List.of(1, 2))))
        .isEqualTo(digest(new LinkedHashSet<>(List.of(2, 1))));
    assertThat(digest(new TreeMap<>(Map.of(1, 2, 3, 4)).descendingMap()))
        .isEqualTo(digest(Map.of(1, 2, 3, 4)));
    assertThat(digest(CollectionConverters.asScala(List.of(1, 2)).toList()))
        .isEqualTo(digest(List.of(1L, 2L)));
    assertThat(digest(Option.apply("a"))).isEqualTo(digest(Optional.of("a")));
  }

  @Test
  void edits_that_keep_stored_data_valid_keep_the_digest() {
    assertThat(digest(new Move(1, 2)))
        .isEqualTo(digest(new Renamed(2, 1)))
        .isEqualTo(digest(new Extended(1, 2, null, List.of(), false)))
        .isNotEqualTo(digest(new Extended(1, 2, null, List.of(), true)));
    assertThat(digest(Size.SMALL)).isEqualTo(digest(Reordered.SMALL));
    assertThat(digest(new Owned("Ann"))).isEqualTo(digest(new Stored("Ann")));
  }

  @Test
  void caches_and_unknown_objects_of_libraries_do_not_count() {
    Name used = new Name("a");
    used.hash = 97;

    assertThat(used.upper()).isEqualTo("A");
    assertThat(digest(used)).isEqualTo(digest(new Name("a")));
    assertThat(digest(new Object())).isEqualTo(digest(new Object()));
  }

  /** Equals any other seat with its number. */
  static final class Seat {
    final int number = 1;
    boolean hasHold;
    @Nullable String note;
    private @Nullable String owner;
    private @Nullable String payer;

    @Nullable String getOwner() {
      return owner;
    }

    @Nullable String payer() {
      return payer;
    }

    void setPayer(String payer) {
      this.payer = payer;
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
  void the_variables_of_an_entity_count_although_its_equals_ignores_them() {
    List<Seat> seats = Stream.generate(Seat::new).limit(5).toList();
    seats.get(1).note = "Ann";
    seats.get(2).owner = "Ann";
    seats.get(3).setPayer("Ann");
    seats.get(4).hasHold = true;

    assertThat(seats).map(ValueDigest::of).doesNotHaveDuplicates();
    assertThat(seats).map(Seat::getOwner).containsExactly(null, null, "Ann", null, null);
    assertThat(seats).map(Seat::payer).containsExactly(null, null, null, "Ann", null);
  }

  /** Has neither a {@code get} nor a {@code set} method. */
  static class Ticket {
    final int number = 1;
    private @Nullable String owner;

    Ticket soldTo(String buyer) {
      owner = buyer;
      return this;
    }

    Optional<String> owner() {
      return Optional.ofNullable(owner);
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Ticket ticket && ticket.number == number;
    }

    @Override
    public int hashCode() {
      return number;
    }
  }

  record SoldTicket(int number, String owner) {}

  @Test
  void a_variable_counts_if_the_method_with_its_name_only_reads_it() {
    Ticket ticket = new Ticket().soldTo("Ann");

    assertThat(digest(ticket))
        .isNotEqualTo(digest(new Ticket().soldTo("Bob")))
        .isEqualTo(digest(new SoldTicket(1, ticket.owner().orElseThrow())));
  }

  /** Like a collection of another library, whose array can have room to spare. */
  static class Digits implements Iterable<Integer> {
    private final int[] digits;

    Digits(int room) {
      digits = Arrays.copyOf(new int[] {1, 2}, 2 + room);
    }

    @Override
    public Iterator<Integer> iterator() {
      return Arrays.stream(digits, 0, 2).iterator();
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Digits;
    }

    @Override
    public int hashCode() {
      return 1;
    }
  }

  static final class NotedDigits extends Digits {
    final List<String> notes;

    NotedDigits(String note) {
      super(0);
      notes = List.of(note);
    }
  }

  @Test
  void an_iterable_counts_by_its_fields_only_if_it_wraps_a_collection() {
    assertThat(digest(new Digits(0))).isEqualTo(digest(new Digits(8)));
    assertThat(digest(new NotedDigits("a"))).isNotEqualTo(digest(new NotedDigits("b")));
  }

  static final class Cart {
    final List<Integer> prices = new ArrayList<>(List.of(1, 2, 3));
    private @Nullable Integer cachedTotal;

    public int getTotal() {
      if (cachedTotal == null) {
        cachedTotal = prices.stream().mapToInt(price -> price).sum();
      }
      return cachedTotal;
    }
  }

  @Test
  void a_lazy_field_counts_the_same_before_its_first_use_and_is_left_empty() {
    Cart used = new Cart();
    Cart unused = new Cart();

    assertThat(used.getTotal()).isEqualTo(6);
    assertThat(digest(unused)).isEqualTo(digest(used));
    assertThat(unused.cachedTotal).isNull();
  }

  /** Computes both ends at once. */
  static final class Bids {
    final List<Integer> all = List.of(10, 30, 20);
    private @Nullable Integer lowest;
    private @Nullable Integer highest;

    public @Nullable Integer getLowest() {
      compute();
      return lowest;
    }

    public @Nullable Integer getHighest() {
      compute();
      return highest;
    }

    private void compute() {
      if (highest == null) {
        lowest = Collections.min(all);
        highest = Collections.max(all);
      }
    }
  }

  /** Knows by a flag whether its total is up to date. */
  static final class Invoice {
    private @Nullable Integer total;
    private transient boolean isStale = true;

    public @Nullable Integer getTotal() {
      if (isStale) {
        total = 6;
        isStale = false;
      }
      return total;
    }
  }

  @Test
  void a_getter_that_sets_further_fields_answers_the_same_after_a_digest() {
    Bids bids = new Bids();
    Invoice invoice = new Invoice();
    long unused = digest(List.of(bids, invoice));

    assertThat(Arrays.asList(bids.getLowest(), bids.getHighest(), invoice.getTotal()))
        .containsExactly(10, 30, 6);
    assertThat(digest(List.of(bids, invoice))).isEqualTo(unused);
  }

  static final class Desk {
    final Deque<String> waiting = new ArrayDeque<>(List.of("Ann", "Bob"));
    private @Nullable String current;
    private @Nullable List<String> sorted;

    @Nullable String getCurrent() {
      if (current == null) {
        current = waiting.poll();
      }
      return current;
    }

    List<String> getSorted() {
      if (sorted == null) {
        sorted = waiting.stream().sorted().toList();
      }
      return sorted;
    }
  }

  @Test
  void a_digest_calls_no_getter_of_the_value() {
    Desk desk = new Desk();
    long unused = digest(desk);

    assertThat(desk.getSorted()).containsExactly("Ann", "Bob");
    assertThat(digest(desk)).isEqualTo(unused);
    assertThat(desk.getCurrent()).isEqualTo("Ann");
  }

  static final class Line {
    BigDecimal price = BigDecimal.TEN;
    private @Nullable BigDecimal total;
    private @Nullable Size size;

    BigDecimal getTotal() {
      if (total == null) {
        total = price.add(price);
      }
      return total;
    }

    String getSize() {
      return Objects.requireNonNull(size).name();
    }
  }

  @Test
  void a_getter_that_fails_on_a_blank_instance_does_not_make_its_field_a_cache() {
    Line small = new Line();
    small.size = Size.SMALL;
    long unused = digest(small);

    assertThat(small.getTotal() + " " + small.getSize()).isEqualTo("20 SMALL");
    assertThat(digest(small)).isEqualTo(unused).isNotEqualTo(digest(new Line()));
  }

  static final class Basket {
    private List<String> items = new ArrayList<>();
    private @Nullable List<String> notes;
    private @Nullable String currency;

    List<String> getItems() {
      return List.copyOf(items);
    }

    List<String> getNotes() {
      if (notes == null) {
        notes = new ArrayList<>();
      }
      return notes;
    }

    String getCurrency() {
      return currency == null ? "EUR" : currency;
    }
  }

  @Test
  void a_field_counts_if_its_getter_copies_it_creates_it_empty_or_has_a_default() {
    List<Basket> baskets = Stream.generate(Basket::new).limit(4).toList();
    baskets.get(1).items = List.of("tea");
    baskets.get(2).getNotes().add("tea");
    baskets.get(3).currency = "GBP";
    Basket stored = new Basket();
    stored.items = stored.getItems();
    stored.notes = stored.getNotes();
    stored.currency = stored.getCurrency();

    assertThat(baskets).map(ValueDigest::of).doesNotHaveDuplicates();
    assertThat(digest(stored)).isEqualTo(digest(new Basket()));
  }

  @Test
  void messages_of_protocol_buffers_count_without_the_order_of_their_maps() {
    assertThat(ValueDigest.ofReply(Int64Value.of(12)))
        .isNotEqualTo(ValueDigest.ofReply(Int64Value.of(21)));
    assertThat(digest(struct("a", "b"))).isEqualTo(digest(struct("b", "a")));
  }

  private static Struct struct(String first, String second) {
    Value any = Value.newBuilder().setBoolValue(true).build();
    return Struct.newBuilder().putFields(first, any).putFields(second, any).build();
  }

  @Test
  void a_graph_with_cycles_is_hashed() {
    assertThat(digest(couple(30))).isEqualTo(digest(couple(30))).isNotEqualTo(digest(couple(31)));
  }

  private static long digest(Object value) {
    return ValueDigest.of(value);
  }

  private static Person couple(int age) {
    Person one = new Person();
    Person other = new Person();
    other.age = age;
    one.friends.add(other);
    other.friends.add(one);
    return one;
  }

  @Test
  void a_value_that_is_too_large_or_too_deep_is_given_up() {
    Object nested = 1;
    for (int i = 0; i < 100_000; i++) {
      nested = List.of(nested);
    }

    assertThat(digest(nested)).isEqualTo(ValueDigest.UNKNOWN);
    assertThat(new ValueDigest(3).digest(List.of(1, 2, 3))).isEqualTo(digest(List.of(1, 2, 3)));
    assertThat(new ValueDigest(2).digest(List.of(1, 2, 3))).isEqualTo(ValueDigest.UNKNOWN);
    assertThat(digest(Collections.nCopies(Integer.MAX_VALUE, 1))).isEqualTo(ValueDigest.UNKNOWN);
  }

  @Test
  void digests_are_the_same_in_every_release() {
    assertThat(digest(List.of(new Move(1, 2), Map.of("a", 1.5), Size.LARGE, new Granted(), true)))
        .isEqualTo(-3917087215970528998L);
  }
}
