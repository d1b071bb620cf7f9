package io.pekkoraft.testkit.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonValue;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.testkit.client.ReplicatedClients;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiFunction;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the check sees of Jackson's types. An earlier release is made by editing the recording. */
@Tag("pekko-internals")
class RecordedShapesTest {
  interface Json {}

  interface Cbor {}

  enum Way {
    CASH,
    @JsonProperty("card: debit\n")
    CARD
  }

  record Sku(@JsonValue String code) {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
  @JsonSubTypes({
    @JsonSubTypes.Type(value = Box.class, name = "box"),
    @JsonSubTypes.Type(value = Item.class, name = "item")
  })
  interface Part {}

  record Box(List<Part> parts) implements Part {}

  record Item(Sku sku, Set<String> tags, int weight) implements Part {
    public boolean isHeavy() {
      return weight > 10;
    }
  }

  record Order(
      Map<Way, BigDecimal> paid, Optional<Part> content, UUID id, Instant time, double rate) {}

  record InJson(Order order) implements Json {}

  record InCbor(Order order) implements Cbor {}

  private static final ActorSystem<?> SYSTEM =
      ReplicatedClients.newSystem(
          ConfigFactory.load(
              ConfigFactory.parseString(
                  "pekko.actor.serialization-bindings { \"%s\" = jackson-json, \"%s\" = jackson-cbor }"
                      .formatted(Json.class.getName(), Cbor.class.getName()))));

  @AfterAll
  static void terminate() {
    SYSTEM.terminate();
  }

  /** The tags have one hash code, so a hash set keeps them in the order of their addition. */
  private static Order order(String... tags) {
    Item item = new Item(new Sku("tea\n\u2028é"), new HashSet<>(List.of(tags)), 11);
    return new Order(
        Map.of(Way.CASH, new BigDecimal("1.50"), Way.CARD, new BigDecimal("1E+30")),
        Optional.of(new Box(List.of(item, new Box(List.of(item))))),
        new UUID(1, 2),
        Instant.ofEpochSecond(1, 2),
        0.1);
  }

  private static BuildVerdict check(
      Record example, @Nullable String recorded, BiFunction<Long, Record, Long> handler) {
    var definition = Replicated.of("orders", 0L, example.getClass(), handler::apply);
    return BuildVerdict.of(definition, List.of(example), recorded, SYSTEM);
  }

  private static BuildVerdict check(Record example, @Nullable String recorded) {
    return check(example, recorded, (count, command) -> count + 1);
  }

  @Test
  void a_shape_has_the_serialized_names_and_leaves_out_what_nothing_reads() {
    assertThat(check(new InCbor(order()), null).text())
        .contains(
            """
            $InCbor since version 1: object
              order: see Order
            """,
            """
            type Box: object
              parts: list
                each: see Part

            type Item: object
              sku: String
              tags: set
                each: String
              weight: int

            type Order: object
              content: see Part
              id: java.util.UUID
              paid: map
                each: java.math.BigDecimal
                key: see Way
              rate: double
              time: java.time.Instant

            type Part: one of by kind
              box: see Box
              item: see Item

            type Way: enum
              CASH: constant
              card: debit\\u000a: constant
            """);
  }

  @Test
  void the_file_does_not_depend_on_the_order_of_a_set_and_keeps_every_value() {
    Order one = order("Aa", "BB");
    Order other = order("BB", "Aa");
    assertThat(other).isEqualTo(one).doesNotHaveToString(one.toString());
    for (List<Record> pair :
        List.of(
            List.<Record>of(new InJson(one), new InJson(other)),
            List.<Record>of(new InCbor(one), new InCbor(other)))) {
      BiFunction<Long, Record, Long> isIntact = (count, it) -> it.equals(pair.get(0)) ? 42L : 0L;
      String text = check(pair.get(0), null, isIntact).text();

      assertThat(text).contains("reply 42");
      assertThat(check(pair.get(1), text, isIntact))
          .isEqualTo(new BuildVerdict(List.of(), text, List.of()));
    }
  }

  @Test
  void an_added_field_deep_in_a_command_may_be_used_only_by_a_new_version() {
    InCbor example = new InCbor(order("a"));
    BiFunction<Long, Record, Long> weigh =
        (sum, it) -> weight(((InCbor) it).order().content().orElseThrow());
    String weighed = check(example, null, weigh).text().replaceAll(" +weight: int\n", "");
    String counted = check(example, null).text().replaceAll(" +weight: int\n", "");

    assertThat(check(example, weighed, weigh).findings())
        .singleElement()
        .asString()
        .contains("Version 1 uses the new field Item.weight");
    assertThat(check(example, counted).findings()).isEmpty();
    assertThat(check(example, counted).additions()).containsExactly("the present types");
  }

  private static long weight(Part part) {
    return part instanceof Item item
        ? item.weight()
        : ((Box) part).parts().stream().mapToLong(RecordedShapesTest::weight).sum();
  }
}
