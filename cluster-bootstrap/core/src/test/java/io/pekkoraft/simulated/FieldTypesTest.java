package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.api.Codec;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedInternals;
import io.pekkoraft.testkit.fullstack.QuietLog;
import io.pekkoraft.values.UnchangedValues;
import java.io.Serializable;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Currency;
import java.util.Date;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Sends a field of each ordinary type through each ordinary serializer. A value must be refused if
 * and only if its receiver would see something else than its sender, or nothing.
 */
@ExtendWith(QuietLog.class)
@SuppressWarnings({"ArrayRecordComponent", "JavaUtilDate", "JdkObsolete"}) // they are tested
final class FieldTypesTest {
  private static final List<String> SERIALIZERS =
      List.of("jackson-json", "jackson-cbor", "kryo", "java");
  private static final Map<String, ActorTestKit> SYSTEMS = new HashMap<>();
  private static final OffsetDateTime EVENING = OffsetDateTime.parse("2027-03-01T19:30-08:00");
  private static final List<String> WISHES = List.of("suite", "attic", "cellar");

  interface Sent extends Serializable {
    @Nullable Object field();
  }

  enum Color {
    RED,
    GREEN,
    BLUE
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes(@JsonSubTypes.Type(Circle.class))
  sealed interface Shape extends Serializable {}

  record Circle(long radius) implements Shape {}

  sealed interface Untagged extends Serializable {}

  record Square(long side) implements Untagged {}

  /** Has no {@code equals}. */
  static class Bean implements Serializable {
    private static final long serialVersionUID = 1;
    String name = "";
    OffsetDateTime at = EVENING.withOffsetSameInstant(ZoneOffset.UTC);

    Bean with(String name, OffsetDateTime at) {
      this.name = name;
      this.at = at;
      return this;
    }

    @Override
    public String toString() {
      return name + at;
    }
  }

  /** Equals any other with its name. */
  static final class Entity extends Bean {
    private static final long serialVersionUID = 1;

    @Override
    public boolean equals(Object other) {
      return other instanceof Entity entity && entity.name.equals(name);
    }

    @Override
    public int hashCode() {
      return name.hashCode();
    }
  }

  record OfLong(Long field) implements Sent {}

  record OfDouble(Double field) implements Sent {}

  record OfFloat(Float field) implements Sent {}

  record OfCharacter(Character field) implements Sent {}

  record OfString(@Nullable String field) implements Sent {}

  record OfDecimal(BigDecimal field) implements Sent {}

  record OfBigInteger(BigInteger field) implements Sent {}

  record OfUuid(UUID field) implements Sent {}

  record OfUri(URI field) implements Sent {}

  record OfCurrency(Currency field) implements Sent {}

  record OfLocale(Locale field) implements Sent {}

  record OfEnum(Color field) implements Sent {}

  record OfBytes(byte[] field) implements Sent {}

  record OfStrings(String[] field) implements Sent {}

  record OfInstant(Instant field) implements Sent {}

  record OfDuration(Duration field) implements Sent {}

  record OfPeriod(Period field) implements Sent {}

  record OfDay(LocalDate field) implements Sent {}

  record OfLocalTime(LocalDateTime field) implements Sent {}

  record OfZone(ZoneId field) implements Sent {}

  record OfDate(Date field) implements Sent {}

  record OfOffsetTime(OffsetDateTime field) implements Sent {}

  record OfKeptOffset(
      @JsonFormat(without = JsonFormat.Feature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
          OffsetDateTime field)
      implements Sent {}

  record OfZonedTime(ZonedDateTime field) implements Sent {}

  record OfOptional(Optional<Long> field) implements Sent {}

  record OfList(List<String> field) implements Sent {}

  record OfCollection(Collection<String> field) implements Sent {}

  record OfQueue(Queue<String> field) implements Sent {}

  record OfPriorities(PriorityQueue<String> field) implements Sent {}

  record OfSet(Set<String> field) implements Sent {}

  record OfLinkedSet(LinkedHashSet<String> field) implements Sent {}

  record OfSortedSet(SortedSet<String> field) implements Sent {}

  record OfColors(Set<Color> field) implements Sent {}

  record OfEnumSet(EnumSet<Color> field) implements Sent {}

  record OfMap(Map<String, Long> field) implements Sent {}

  record OfSortedMap(SortedMap<String, Long> field) implements Sent {}

  record OfMapByLong(Map<Long, List<Color>> field) implements Sent {}

  record OfShape(Shape field) implements Sent {}

  record OfUntagged(Untagged field) implements Sent {}

  record OfObject(Object field) implements Sent {}

  record OfBeans(Set<Bean> field) implements Sent {}

  record OfEntity(Entity field) implements Sent {}

  record OfActor(ActorRef<String> field) implements Sent {}

  /**
   * @param outcomes a letter for each of the {@link #SERIALIZERS}: the value <b>a</b>rrives, would
   *     be <b>c</b>hanged, or is <b>u</b>nwritable or unreadable
   * @param look returns what a receiver relies on
   */
  private record Row(
      String name,
      String outcomes,
      Function<ActorTestKit, Sent> value,
      Function<Object, Object> look) {
    Row seenAs(Function<Object, Object> other) {
      return new Row(name, outcomes, value, other);
    }

    Row inOrder() {
      return seenAs(
          it -> List.copyOf(it instanceof Map<?, ?> map ? map.entrySet() : (Collection<?>) it));
    }

    Optional<Object> seenIn(Object sent) {
      return Optional.ofNullable(((Sent) sent).field()).map(look);
    }

    @Override
    public String toString() {
      return name;
    }
  }

  private static Row row(String name, String outcomes, Sent value) {
    return new Row(name, outcomes, kit -> value, field -> field);
  }

  private static <C extends Collection<String>> C wishes(C empty) {
    empty.addAll(WISHES);
    return empty;
  }

  private static <M extends Map<String, Long>> M prices(M empty) {
    WISHES.forEach(wish -> empty.put(wish, (long) wish.length()));
    return empty;
  }

  private static Set<Bean> beans(OffsetDateTime at) {
    return new HashSet<>(WISHES.stream().map(wish -> new Bean().with(wish, at)).toList());
  }

  private static Object sortedTexts(Object all) {
    return ((Collection<?>) all).stream().map(Object::toString).sorted().toList();
  }

  private static List<Row> rows() {
    OffsetDateTime utc = EVENING.withOffsetSameInstant(ZoneOffset.UTC);
    Function<Object, Object> offsetTime = zoned -> ((ZonedDateTime) zoned).toOffsetDateTime();
    return List.of(
        row("Long", "aaaa", new OfLong(7L)),
        row("Double NaN", "aaaa", new OfDouble(Double.NaN)),
        row("Double -0.0", "aaaa", new OfDouble(-0.0)),
        row("Float", "aaaa", new OfFloat(0.1f)),
        row("Character", "aaaa", new OfCharacter('\u00e4')),
        row("String", "aaaa", new OfString("\uD83D\uDE00\0")),
        row("String with half a surrogate pair", "auaa", new OfString("a\uD83D")),
        row("null", "aaaa", new OfString(null)),
        row("BigDecimal 1.50", "aaaa", new OfDecimal(new BigDecimal("1.50"))),
        row("BigDecimal 1E+3", "aaaa", new OfDecimal(new BigDecimal("1E+3"))),
        row("BigInteger", "aaaa", new OfBigInteger(BigInteger.TWO.pow(80).negate())),
        row("UUID", "aaua", new OfUuid(new UUID(1, 2))),
        row("URI", "aaua", new OfUri(URI.create("urn:a:b"))),
        row("Currency", "aaaa", new OfCurrency(Currency.getInstance("EUR"))),
        row("Locale", "aaaa", new OfLocale(Locale.CANADA_FRENCH)),
        row("enum", "aaaa", new OfEnum(Color.GREEN)),
        row("byte[]", "aaaa", new OfBytes(new byte[] {1, -1}))
            .seenAs(it -> Arrays.toString((byte[]) it)),
        row("String[]", "aaaa", new OfStrings(new String[] {"a"}))
            .seenAs(it -> List.of((String[]) it)),
        row("Instant", "aaaa", new OfInstant(Instant.ofEpochSecond(1, 5))),
        row("Duration", "aaaa", new OfDuration(Duration.ofNanos(-1_500_000_001))),
        row("Period", "aaaa", new OfPeriod(Period.of(1, 14, 3))),
        row("LocalDate", "aaaa", new OfDay(EVENING.toLocalDate())),
        row("LocalDateTime", "aaaa", new OfLocalTime(EVENING.toLocalDateTime())),
        row("ZoneId", "aaaa", new OfZone(ZoneId.of("Europe/Paris"))),
        row("Date", "aaaa", new OfDate(new Date(1234))),
        row("OffsetDateTime in UTC", "aaaa", new OfOffsetTime(utc)),
        row("OffsetDateTime at -08:00", "ccaa", new OfOffsetTime(EVENING)),
        row("OffsetDateTime with @JsonFormat", "aaaa", new OfKeptOffset(EVENING)),
        row("ZonedDateTime in Z", "aaaa", new OfZonedTime(utc.toZonedDateTime()))
            .seenAs(offsetTime),
        row(
                "ZonedDateTime in UTC",
                "aaaa",
                new OfZonedTime(utc.atZoneSameInstant(ZoneId.of("UTC"))))
            .seenAs(offsetTime),
        row(
            "ZonedDateTime in London",
            "ccaa",
            new OfZonedTime(utc.atZoneSameInstant(ZoneId.of("Europe/London")))),
        row("Optional", "aaau", new OfOptional(Optional.of(7L))),
        row("empty Optional", "aaau", new OfOptional(Optional.empty())),
        row("List.of", "aaaa", new OfList(WISHES)),
        row("ArrayList", "aaaa", new OfList(new ArrayList<>(WISHES))),
        row("Arrays.asList", "aaaa", new OfList(Arrays.asList("b", "a"))),
        row(
            "unmodifiableList",
            "aaua",
            new OfList(Collections.unmodifiableList(wishes(new ArrayList<>())))),
        row("ArrayDeque as Queue", "aaaa", new OfQueue(wishes(new ArrayDeque<>()))).inOrder(),
        row("PriorityQueue", "aaaa", new OfPriorities(wishes(new PriorityQueue<>()))).inOrder(),
        row(
                "PriorityQueue in reverse",
                "ccua",
                new OfPriorities(wishes(new PriorityQueue<>(Comparator.reverseOrder()))))
            .inOrder(),
        row("Set.of", "aaaa", new OfSet(Set.of("a", "b", "c"))),
        row("HashSet", "aaaa", new OfSet(wishes(new HashSet<>()))),
        row("HashSet as Collection", "ccaa", new OfCollection(wishes(new HashSet<>()))),
        row(
            "keys of a Map that Jackson has read",
            "aauu",
            new OfSet(prices(new LinkedHashMap<>()).keySet())),
        row("LinkedHashSet", "aaaa", new OfLinkedSet(wishes(new LinkedHashSet<>()))).inOrder(),
        row("LinkedHashSet as Set", "ccaa", new OfSet(wishes(new LinkedHashSet<>()))).inOrder(),
        row("TreeSet as SortedSet", "aaaa", new OfSortedSet(wishes(new TreeSet<>()))).inOrder(),
        row("TreeSet as Set", "ccaa", new OfSet(wishes(new TreeSet<>()))).inOrder(),
        row(
                "TreeSet that ignores case",
                "ccua",
                new OfSortedSet(wishes(new TreeSet<>(String.CASE_INSENSITIVE_ORDER))))
            .seenAs(it -> ((Set<?>) it).contains("SUITE")),
        row("EnumSet", "aaaa", new OfEnumSet(EnumSet.allOf(Color.class))).inOrder(),
        row("EnumSet as Set", "ccaa", new OfColors(EnumSet.allOf(Color.class)))
            .seenAs(it -> it instanceof EnumSet),
        row("Map.of", "aaaa", new OfMap(Map.of("a", 1L, "b", 2L))),
        row("HashMap", "aaaa", new OfMap(prices(new HashMap<>()))),
        row("ConcurrentHashMap", "aaaa", new OfMap(prices(new ConcurrentHashMap<>()))),
        row("LinkedHashMap as Map", "aaaa", new OfMap(prices(new LinkedHashMap<>()))).inOrder(),
        row("TreeMap as Map", "aaaa", new OfMap(prices(new TreeMap<>()))).inOrder(),
        row("TreeMap as SortedMap", "aaaa", new OfSortedMap(prices(new TreeMap<>()))).inOrder(),
        row(
                "TreeMap in reverse as SortedMap",
                "ccua",
                new OfSortedMap(prices(new TreeMap<>(Comparator.reverseOrder()))))
            .inOrder(),
        row("Map with Long keys", "aaaa", new OfMapByLong(Map.of(1L, List.of(Color.RED)))),
        row("sealed interface with @JsonTypeInfo", "aaaa", new OfShape(new Circle(1))),
        row("sealed interface without it", "uuaa", new OfUntagged(new Square(1))),
        row("Integer as Object", "aaaa", new OfObject(7)),
        row("Double as Object", "aaaa", new OfObject(0.1)),
        row("small Long as Object", "ccaa", new OfObject(7L)),
        row("large Long as Object", "aaaa", new OfObject(1L << 40)),
        row("BigInteger as Object", "caaa", new OfObject(BigInteger.TEN)),
        row("BigDecimal as Object", "caaa", new OfObject(new BigDecimal("1.50"))),
        row("record as Object", "ccaa", new OfObject(new Square(1))),
        row("Set of beans without equals", "aaaa", new OfBeans(beans(utc)))
            .seenAs(FieldTypesTest::sortedTexts),
        row("Set of such beans with offsets", "ccaa", new OfBeans(beans(EVENING)))
            .seenAs(FieldTypesTest::sortedTexts),
        row(
                "entity whose equals ignores its offset",
                "ccaa",
                new OfEntity((Entity) new Entity().with("a", EVENING)))
            .seenAs(Object::toString),
        new Row(
            "ActorRef", "aaua", kit -> new OfActor(kit.<String>createTestProbe().ref()), it -> it));
  }

  static Stream<Arguments> cells() {
    return rows().stream()
        .flatMap(row ->
            IntStream.range(0, SERIALIZERS.size())
                .mapToObj(i -> Arguments.of(row, SERIALIZERS.get(i), row.outcomes().charAt(i))));
  }

  private static ActorTestKit kit(String serializer, String line) {
    String config =
        """
        pekko.actor { allow-java-serialization = on, warn-about-java-serializer-usage = off }
        pekko.actor.serializers.kryo = "%s"
        pekko.actor.serialization-bindings { "%s" = %s }
        %s
        """
            .formatted(
                SerializedStatesTest.KryoSerializer.class.getName(),
                Sent.class.getName(),
                serializer,
                line);
    return SYSTEMS.computeIfAbsent(
        config, any -> ActorTestKit.create(ConfigFactory.parseString(config)));
  }

  @AfterAll
  static void stop() {
    SYSTEMS.values().forEach(ActorTestKit::shutdownTestKit);
  }

  private static char outcomeWithoutCheck(Row row, Sent value, ActorSystem<?> system) {
    Codec<Object> codec = Codec.serialization(system, Object.class);
    Object copy;
    try {
      copy = codec.fromBytes(codec.toBytes(value));
    } catch (Exception failed) {
      return 'u';
    }
    return row.seenIn(copy).equals(row.seenIn(value)) ? 'a' : 'c';
  }

  private static @Nullable Throwable refusalOfCommand(Sent value, ActorSystem<?> system) {
    var definition = Replicated.of("sent", 0L, Sent.class, (count, command) -> count + 1);
    return catchThrowable(() -> ReplicatedInternals.commandWriter(definition, system).apply(value));
  }

  @ParameterizedTest(name = "{0}, {1}")
  @MethodSource("cells")
  void a_value_arrives_unchanged_or_is_refused(Row row, String serializer, char outcome) {
    ActorSystem<?> system = kit(serializer, "").system();
    Sent value = row.value().apply(kit(serializer, ""));
    assertThat(outcomeWithoutCheck(row, value, system)).isEqualTo(outcome);

    Codec<Sent> ofMap = Codec.serialization(system, Sent.class);
    Throwable ofValue = catchThrowable(() -> UnchangedValues.toBytes(ofMap, value));
    Throwable ofCommand = refusalOfCommand(value, system);
    Throwable ofState =
        catchThrowable(() ->
            Replicated.of("kept", value, Long.class, (state, any) -> state).stateMachine(system));
    if (outcome == 'a') {
      assertThat(Arrays.asList(ofValue, ofCommand)).containsOnlyNulls();
      // Handlers could add keys to an empty state in place.
      boolean stopsSorting =
          row.name().equals("TreeMap as Map") && serializer.startsWith("jackson");
      assertThat(ofState != null).as("%s", ofState).isEqualTo(stopsSorting);
    } else {
      String named = value.getClass().getSimpleName() + ".field";
      assertThat(Arrays.asList(ofValue, ofCommand, ofState))
          .doesNotContainNull()
          .allMatch(refusal -> outcome == 'u' || String.valueOf(refusal).contains(named));
    }
  }

  static Stream<Arguments> valuesThatOneLineKeeps() {
    Set<String> names =
        Set.of(
            "OffsetDateTime at -08:00",
            "ZonedDateTime in London",
            "small Long as Object",
            "BigInteger as Object",
            "BigDecimal as Object",
            "Set of such beans with offsets");
    return cells()
        .filter(cell -> names.contains(cell.get()[0].toString()) && cell.get()[2].equals('c'));
  }

  @ParameterizedTest(name = "{0}, {1}")
  @MethodSource("valuesThatOneLineKeeps")
  void the_line_that_a_refusal_gives_keeps_the_value(Row row, String serializer) {
    Sent value = row.value().apply(kit(serializer, ""));
    String refusal = String.valueOf(refusalOfCommand(value, kit(serializer, "").system()));
    Matcher line = Pattern.compile("`(.*?)`").matcher(refusal);
    assertThat(line.find()).as(refusal).isTrue();

    ActorSystem<?> configured = kit(serializer, line.group(1)).system();
    assertThat(outcomeWithoutCheck(row, value, configured)).isEqualTo('a');
    assertThat(refusalOfCommand(value, configured)).isNull();
  }
}
