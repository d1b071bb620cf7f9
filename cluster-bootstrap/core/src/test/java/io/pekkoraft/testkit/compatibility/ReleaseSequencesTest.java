package io.pekkoraft.testkit.compatibility;

import static io.pekkoraft.testkit.compatibility.Releases.names;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import io.pekkoraft.replicated.Command;
import io.pekkoraft.replicated.Handlers;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.Update;
import io.pekkoraft.testkit.compatibility.Releases.Cbor;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.LongFunction;
import java.util.function.LongUnaryOperator;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.serialization.JSerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Edits that come together, or one after the other. */
@Tag("pekko-internals")
@SuppressWarnings("SameNameButDifferent") // the releases have the same classes
class ReleaseSequencesTest {
  private static final Releases RELEASES =
      new Releases(
          """
          pekko.actor.serializers.pair = "%s"
          pekko.actor.serialization-bindings { "%s" = pair }
          """
              .formatted(PairSerializer.class.getName(), Pair.class.getName()));

  @AfterAll
  static void terminate() {
    RELEASES.close();
  }

  private static BuildVerdict check(
      @Nullable String recorded, Replicated<?> definition, Object... examples) {
    return RELEASES.check(recorded, definition, examples);
  }

  private static String forNext(BuildVerdict release) {
    return RELEASES.forNext(release);
  }

  private static <C> Replicated<Long> sum(Class<C> type, BiFunction<Long, C, Long> handler) {
    return Replicated.of("sum", 0L, type, handler);
  }

  record Put(long value) implements Command<Object>, Cbor {}

  /** Makes a state and a reply of the value of each command. */
  private abstract static class Cell<S> extends Replicated<S> {
    private final LongFunction<S> state;
    private final LongFunction<Object> reply;

    Cell(LongFunction<S> state, LongFunction<Object> reply) {
      super("cell");
      this.state = state;
      this.reply = reply;
    }

    @Override
    protected S emptyState() {
      return state.apply(0);
    }

    @Override
    protected Handlers<S> handlers() {
      return newHandlers()
          .onCommand(Put.class, (s, c) -> Update.of(state.apply(c.value), reply.apply(c.value)));
    }
  }

  private static <S> Replicated<S> cell(LongFunction<S> state, LongFunction<Object> reply) {
    return new Cell<>(state, reply) {};
  }

  private static <S> Replicated<S> withVersion2(LongFunction<S> state, LongFunction<Object> reply) {
    return new Cell<>(state, reply) {
      @Override
      protected Handlers<S> handlers() {
        return super.handlers().fromVersion(2);
      }
    };
  }

  interface Order1 {
    enum Way {
      CASH
    }

    record Pay(long amount, Way way, Instant time) implements Cbor {}
  }

  interface Order2 {
    enum Way {
      CASH,
      CARD
    }

    record Pay(
        long amount, Way way, @JsonFormat(shape = JsonFormat.Shape.NUMBER) Instant time, long tip)
        implements Cbor {}
  }

  @Test
  void an_accepted_change_hides_no_other_change_of_its_class() {
    Instant time = Instant.ofEpochSecond(5);
    var first =
        check(
            null,
            sum(Order1.Pay.class, (sum, c) -> sum + c.amount()),
            new Order1.Pay(3, Order1.Way.CASH, time));

    var second =
        check(
            forNext(first),
            sum(Order2.Pay.class, (sum, c) -> sum + c.amount() + c.tip()),
            new Order2.Pay(3, Order2.Way.CASH, time, 1));

    assertThat(names(second)).containsExactly("Way.CARD", "Pay.tip", "Pay");
  }

  interface Alias1 {
    record Add(@JsonAlias("amount") Long count) implements Cbor {}
  }

  interface Alias2 {
    record Add(@JsonAlias("count") Long amount) implements Cbor {
      public Add {
        Objects.requireNonNull(amount);
      }
    }
  }

  interface Alias3 {
    record Add(Long amount) implements Cbor {}
  }

  @Test
  void a_field_can_be_renamed_with_an_alias_which_then_has_to_stay() {
    var first = check(null, sum(Alias1.Add.class, (sum, c) -> c.count()), new Alias1.Add(3L));
    var renamed = sum(Alias2.Add.class, (sum, c) -> c.amount());

    var second = check(forNext(first), renamed, new Alias2.Add(3L));
    var third =
        check(forNext(second), sum(Alias3.Add.class, (sum, c) -> c.amount()), new Alias3.Add(3L));

    assertThat(names(second)).containsExactly("Add.count", "Add.amount");
    assertThat(check(second.text(), renamed, new Alias2.Add(3L)))
        .isEqualTo(new BuildVerdict(List.of(), second.text(), List.of()));
    assertThat(names(third)).singleElement().asString().contains("The reply to the command Add");
  }

  @Test
  void a_later_example_protects_the_handlers_of_earlier_versions_too() {
    var first = check(null, twoVersions(amount -> amount), 1L);
    var second = check(first.text(), twoVersions(amount -> amount), 1L, -1L);

    assertThat(names(check(second.text(), twoVersions(Math::abs), 1L, -1L)))
        .singleElement()
        .asString()
        .contains("the command -1 in version 1");
    assertThat(check(second.text(), twoVersions(amount -> amount), 1L, -1L).additions()).isEmpty();
  }

  private static Replicated<Long> twoVersions(LongUnaryOperator first) {
    return Replicated.of("sum", 0L, Long.class, (sum, c) -> sum + first.applyAsLong(c))
        .fromVersion(2, Long.class, (sum, c) -> sum + 2 * c);
  }

  interface Grade1 {
    enum Level {
      LOW
    }

    record State(List<Level> levels, Map<Level, Long> counts) implements Cbor {}

    record Done(long value) implements Cbor {}
  }

  interface Grade2 {
    enum Level {
      LOW,
      HIGH
    }

    record State(List<Level> levels, Map<Level, Long> counts, long large) implements Cbor {}

    record Done(long value, @JsonInclude(Include.NON_NULL) @Nullable String note) implements Cbor {}

    record TooLarge() implements Cbor {}
  }

  @Test
  void a_new_example_must_not_make_the_recorded_version_write_anything_new() {
    String first =
        forNext(
            check(
                null,
                cell(
                    n -> new Grade1.State(List.of(), Map.of()),
                    n -> Optional.of(new Grade1.Done(n))),
                new Put(1)));
    var edited =
        withVersion2(
            n ->
                new Grade2.State(
                    n == 2 ? List.of(Grade2.Level.HIGH) : List.of(),
                    n == 3 ? Map.of(Grade2.Level.HIGH, 1L) : Map.of(),
                    n == 4 ? 1 : 0),
            n ->
                n == 5
                    ? new Grade2.TooLarge()
                    : Optional.of(new Grade2.Done(n, n == 6 ? "large" : null)));

    List<String> used = List.of("Level.HIGH", "Level.HIGH", "State.large", "TooLarge", "Done.note");
    for (int i = 0; i < used.size(); i++) {
      assertThat(check(first, edited, new Put(1), new Put(i + 2)).findings())
          .singleElement()
          .asString()
          .contains(used.get(i), "Version 1 writes");
    }
    assertThat(check(first, edited, new Put(1), new Put(7)).findings()).isEmpty();
  }

  interface Door1 {
    sealed interface State extends Cbor {}

    record Open(long width) implements State {}

    record Locked(String key) implements State {}
  }

  interface Door2 {
    sealed interface State extends Cbor {}

    record Open(long width) implements State {}
  }

  @Test
  void a_case_of_a_sealed_state_must_stay_even_if_no_example_reaches_it() {
    var first = check(null, new Cell<Door1.State>(Door1.Open::new, n -> n) {}, new Put(1));

    var second =
        check(forNext(first), new Cell<Door2.State>(Door2.Open::new, n -> n) {}, new Put(1));

    assertThat(names(second)).containsExactly("Locked");
  }

  interface Tags1 {
    record State(List<String> tags, @Nullable String note) implements Cbor {}
  }

  interface Tags2 {
    @JsonInclude(Include.NON_EMPTY)
    record State(List<String> tags, @Nullable String note) implements Cbor {
      public State {
        tags = tags == null ? List.of() : tags;
      }
    }
  }

  interface Tags3 {
    @JsonInclude(Include.NON_NULL)
    record State(List<String> tags, @Nullable String note) implements Cbor {}
  }

  @Test
  void a_field_may_be_left_out_only_if_old_code_then_reads_the_same_value() {
    var first = check(null, cell(n -> new Tags1.State(List.of(), null), n -> n), new Put(1));
    String twiceRenamed = forNext(new BuildVerdict(List.of(), forNext(first), List.of()));

    assertThat(
            names(
                check(
                    forNext(first),
                    cell(n -> new Tags2.State(List.of(), null), n -> n),
                    new Put(1))))
        .containsExactly("State");
    assertThat(
            names(
                check(
                    twiceRenamed, cell(n -> new Tags3.State(List.of(), null), n -> n), new Put(1))))
        .isEmpty();
  }

  interface Steps1 {
    sealed interface Step extends Cbor {}

    enum Unit {
      ONE
    }

    record Up(Unit unit) implements Step {}

    record Reset() implements Step {}
  }

  interface Steps2 {
    sealed interface Step extends Cbor {}

    enum Unit {
      ONE,
      TEN
    }

    record Up(Unit unit, long times) implements Step {}

    record Reset() implements Step {}
  }

  @Test
  void a_command_may_grow_if_it_waits_for_the_new_version() {
    var first =
        check(
            null,
            sum(Steps1.Step.class, (sum, c) -> sum + 1),
            new Steps1.Up(Steps1.Unit.ONE),
            new Steps1.Reset());
    var next =
        Replicated.of("sum", 0L, Steps2.Step.class, (sum, c) -> sum + 1)
            .fromVersion(2, Steps2.Up.class, (sum, c) -> sum + c.times());

    var second = check(forNext(first), next, new Steps2.Up(Steps2.Unit.TEN, 3), new Steps2.Reset());

    assertThat(second.findings()).isEmpty();
  }

  /** Has no {@code equals}. */
  static final class Pair {
    final byte[] both;

    Pair(byte... both) {
      this.both = both;
    }
  }

  public static final class PairSerializer extends JSerializer {
    @Override
    public int identifier() {
      return 7701;
    }

    @Override
    public boolean includeManifest() {
      return false;
    }

    @Override
    public byte[] toBinary(Object pair) {
      return ((Pair) pair).both;
    }

    @Override
    public Object fromBinaryJava(byte[] bytes, Class<?> manifest) {
      return new Pair(bytes);
    }
  }

  static final class Plain implements Cbor {
    public Map<String, Long> amounts = Map.of();

    static Optional<Plain> of(String first, long one, String second, long other) {
      Plain plain = new Plain();
      plain.amounts = new LinkedHashMap<>();
      plain.amounts.put(first, one);
      plain.amounts.put(second, other);
      return Optional.of(plain);
    }
  }

  @Test
  void values_that_change_places_are_noticed_in_a_class_without_equals() {
    String pairs = check(null, cell(n -> new Pair((byte) n, (byte) 0), n -> n), new Put(1)).text();
    String plain = check(null, cell(n -> n, n -> Plain.of("a", n, "b", 0)), new Put(1)).text();

    assertThat(names(check(pairs, cell(n -> new Pair((byte) 0, (byte) n), n -> n), new Put(1))))
        .hasSize(1);
    assertThat(names(check(plain, cell(n -> n, n -> Plain.of("a", 0, "b", n)), new Put(1))))
        .hasSize(1);
    assertThat(names(check(plain, cell(n -> n, n -> Plain.of("b", 0, "a", n)), new Put(1))))
        .isEmpty();
  }

  @Test
  void a_class_that_jackson_does_not_write_has_to_be_accepted() {
    assertThat(names(check(null, cell(n -> new Pair((byte) n), n -> n), new Put(1))))
        .containsExactly("Pair");
  }

  record Subscribe(ActorRef<String> listener) implements Cbor {}

  @Test
  void an_example_may_have_an_actor_reference() {
    var definition = sum(Subscribe.class, (sum, c) -> sum + 1);
    Subscribe example = new Subscribe(RELEASES.system().deadLetters());

    String text = check(null, definition, example).text();

    assertThat(check(text, definition, example))
        .isEqualTo(new BuildVerdict(List.of(), text, List.of()));
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.CLASS)
  sealed interface Rule {}

  record Always() implements Rule {}

  record Not(Rule rule) implements Rule {}

  record All(List<Rule> rules) implements Rule {}

  record Any(List<Rule> rules) implements Rule {}

  record Once(Rule rule) implements Rule {}

  record Define(Rule rule) implements Cbor {}

  @Test
  void the_shape_of_a_recursive_type_has_each_subtype_once() {
    var verdict = check(null, sum(Define.class, (sum, c) -> sum), new Define(new Always()));

    assertThat(verdict.text()).containsOnlyOnce("$Once: ");
  }

  record Remind(OffsetDateTime time) implements Cbor {}

  @Test
  void an_example_that_would_come_back_changed_is_refused() {
    var definition = sum(Remind.class, (sum, c) -> c.time().toEpochSecond());
    Remind example = new Remind(OffsetDateTime.parse("2027-01-01T10:00+01:00"));

    assertThatThrownBy(() -> check(null, definition, example)).hasMessageContaining("Remind.time");
  }

  interface Parcel1 {
    enum Size implements Cbor {
      SMALL
    }

    @JsonDeserialize(as = Box.class)
    interface Content {}

    record Box(Size size) implements Content {}

    record Send(Content content) implements Cbor {}

    record SendAll(List<Size> sizes) implements Cbor {}
  }

  interface Parcel2 {
    enum Size implements Cbor {
      SMALL,
      LARGE
    }

    @JsonDeserialize(as = Box.class)
    interface Content {}

    record Box(Size size) implements Content {}

    record Send(Content content) implements Cbor {}

    record SendAll(Set<Size> sizes) implements Cbor {}
  }

  @Test
  void a_new_constant_is_found_alone_behind_an_interface_and_in_a_changed_collection() {
    assertThat(changes(Parcel1.Size.SMALL, Parcel2.Size.SMALL)).containsExactly("Size.LARGE");
    assertThat(
            changes(
                new Parcel1.Send(new Parcel1.Box(Parcel1.Size.SMALL)),
                new Parcel2.Send(new Parcel2.Box(Parcel2.Size.SMALL))))
        .containsExactly("Size.LARGE");
    assertThat(changes(new Parcel1.SendAll(List.of()), new Parcel2.SendAll(Set.of())))
        .containsExactly("SendAll.sizes", "Size.LARGE");
  }

  private static List<String> changes(Object before, Object now) {
    var first = check(null, sum(before.getClass(), (sum, c) -> sum), before);
    return names(check(forNext(first), sum(now.getClass(), (sum, c) -> sum), now));
  }

  interface Twins1 {
    record Order(Status status) {
      enum Status {
        OPEN
      }
    }

    record Payment(Status status) {
      enum Status {
        OPEN,
        FAILED
      }
    }

    record Both(Order order, Payment payment) implements Cbor {}
  }

  interface Twins2 {
    record Order(Status status) {
      enum Status {
        OPEN,
        FAILED,
        VOID
      }
    }

    record Payment(Status status) {
      enum Status {
        OPEN,
        FAILED,
        VOID
      }
    }

    record Both(Order order, Payment payment) implements Cbor {}
  }

  private static final Twins1.Both TWINS_1 =
      new Twins1.Both(
          new Twins1.Order(Twins1.Order.Status.OPEN),
          new Twins1.Payment(Twins1.Payment.Status.FAILED));
  private static final Twins2.Both TWINS_2 =
      new Twins2.Both(
          new Twins2.Order(Twins2.Order.Status.OPEN),
          new Twins2.Payment(Twins2.Payment.Status.FAILED));

  @Test
  void two_types_with_one_simple_name_are_accepted_separately() {
    assertThat(changes(TWINS_1, TWINS_2))
        .containsExactly(
            "Status.FAILED",
            "Status.VOID",
            Twins2.Payment.Status.class.getCanonicalName() + ".VOID");
  }

  @Test
  void a_type_may_gain_a_constant_that_another_type_with_its_simple_name_uses() {
    var first = check(null, cell(n -> TWINS_1, n -> n), new Put(1));

    assertThat(names(check(forNext(first), withVersion2(n -> TWINS_2, n -> n), new Put(1))))
        .isEmpty();
  }

  interface Till1 {
    enum Way {
      CASH
    }

    record Pay(long amount, Way way) implements Cbor {}

    record State(Way last) implements Cbor {}

    record Rates(Map<Integer, Integer> rates) implements Cbor {}
  }

  interface Till2 {
    enum Way {
      CASH,
      CARD
    }

    record Pay(long amount, Way way) implements Cbor {}

    record State(Way last) implements Cbor {}

    record Rates(Map<Long, Long> rates) implements Cbor {}
  }

  @Test
  void every_change_with_one_name_is_shown_before_the_name_is_accepted() {
    var first =
        check(
            null,
            Replicated.of(
                "till",
                new Till1.State(Till1.Way.CASH),
                Till1.Pay.class,
                (s, c) -> new Till1.State(c.way())),
            new Till1.Pay(1, Till1.Way.CASH));
    var edited =
        Replicated.of(
            "till",
            new Till2.State(Till2.Way.CASH),
            Till2.Pay.class,
            (s, c) -> new Till2.State(c.amount() > 50 ? Till2.Way.CARD : c.way()));

    var second = check(forNext(first), edited, new Till2.Pay(100, Till2.Way.CASH));

    assertThat(second.findings())
        .extracting(Incompatibility::change)
        .anyMatch(change -> change.contains("Way.CARD is new, and the command"))
        .anyMatch(change -> change.contains("Version 1 writes a state with Way.CARD"));
  }

  @Test
  void the_keys_and_the_values_of_a_map_are_accepted_separately() {
    assertThat(changes(new Till1.Rates(Map.of()), new Till2.Rates(Map.of())))
        .containsExactly("Rates.rates", "Rates.rates.key");
  }

  @Test
  void an_example_at_the_end_of_the_list_does_not_repeat_the_others_in_the_file() {
    var definition = twoVersions(amount -> amount);
    String first = check(null, definition, 1L).text();

    String longer = check(first, definition, 1L, 2L).text();

    String upgrades = "one group in version 1";
    String fresh = check(null, definition, 1L, 2L).text();
    assertThat(longer)
        .isEqualTo(
            fresh.substring(0, fresh.indexOf(upgrades)) + first.substring(first.indexOf(upgrades)));
    assertThat(check(longer, definition, 1L).text()).contains("command 2");
    assertThat(check(longer, definition, 1L, 3L, 4L).text()).contains("command 2");
  }

  @Test
  void a_changed_reply_is_found_even_if_it_reads_as_before() {
    String text = check(null, cell(value -> value, value -> value), new Put(1)).text();

    assertThat(names(check(text, cell(value -> value, value -> value), new Put(1)))).isEmpty();
    assertThat(
            names(check(text, cell(value -> value, value -> Math.toIntExact(value)), new Put(1))))
        .hasSize(2) // the first finding is the new class
        .last()
        .asString()
        .contains("The reply to the command Put", "their bytes differ");
  }

  interface Waiting1 {
    record Line(List<String> names) implements Cbor {}

    record Guest(String name) {}

    record Guests(Set<Guest> guests) implements Cbor {}
  }

  interface Waiting2 {
    record Line(List<String> names) implements Cbor {
      public Line {
        names = names.stream().sorted().toList();
      }
    }

    record Guest(int age, String name) {
      public Guest {
        age = name.equals("ann") ? 2 : 1;
      }
    }

    record Guests(Set<Guest> guests) implements Cbor {}
  }

  @Test
  void a_state_that_loads_in_another_order_is_found() {
    List<String> arrived = List.of("bob", "ann");
    var first = check(null, cell(value -> new Waiting1.Line(arrived), value -> 0L), new Put(1));
    var sorting = cell(value -> new Waiting2.Line(arrived), value -> 0L);

    var second = check(forNext(first), sorting, new Put(1));

    assertThat(names(second)).containsExactly("Line.order");
    assertThat(names(check(second.text(), sorting, new Put(1)))).as("once accepted").isEmpty();
  }

  @Test
  void an_added_field_that_moves_the_elements_of_a_set_is_no_change_of_order() {
    var before = new Waiting1.Guests(Set.of(new Waiting1.Guest("ann"), new Waiting1.Guest("bob")));
    var now =
        new Waiting2.Guests(Set.of(new Waiting2.Guest(0, "ann"), new Waiting2.Guest(0, "bob")));
    var first = check(null, cell(value -> before, value -> 0L), new Put(1));

    var second = check(forNext(first), cell(value -> now, value -> 0L), new Put(1));

    assertThat(names(second)).doesNotContain("Guests.order");
  }
}
