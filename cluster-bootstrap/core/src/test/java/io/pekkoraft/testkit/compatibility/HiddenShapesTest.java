package io.pekkoraft.testkit.compatibility;

import static io.pekkoraft.testkit.compatibility.Releases.names;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.ObjectIdGenerators;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import com.fasterxml.jackson.module.scala.JsonScalaEnumeration;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.testkit.compatibility.Releases.Cbor;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import scala.Enumeration;

/** Values that Jackson stores although no plain field shows their types. */
@Tag("pekko-internals")
@SuppressWarnings("SameNameButDifferent") // the releases have the same classes
class HiddenShapesTest {
  private static final Releases RELEASES = new Releases("");

  @AfterAll
  static void terminate() {
    RELEASES.close();
  }

  private static BuildVerdict check(@Nullable String recorded, Object example) {
    return RELEASES.check(
        recorded, Replicated.of("count", 0L, example.getClass(), (count, _) -> count + 1), example);
  }

  private static List<String> changes(Object before, Object now) {
    BuildVerdict first = check(null, before);
    assertThat(first.findings()).isEmpty();
    return names(check(RELEASES.forNext(first), now));
  }

  /** Has no field that Jackson could set, like the classes that AutoValue and Immutables extend. */
  @JsonDeserialize(builder = Built.Builder.class)
  abstract static class Built {
    public abstract Shop1.Way getWay();

    static final class Builder {
      private Shop1.Way chosen = Shop1.Way.CASH;

      public Builder withWay(Shop1.Way way) {
        chosen = way;
        return this;
      }

      public Built build() {
        return new Built() {
          @Override
          public Shop1.Way getWay() {
            return chosen;
          }
        };
      }
    }
  }

  static class Extras<T> {
    private final Map<String, T> all = new TreeMap<>();

    @JsonAnyGetter
    Map<String, T> all() {
      return all;
    }

    @JsonAnySetter
    void put(String name, T value) {
      all.put(name, value);
    }
  }

  interface Shop1 {
    enum Way {
      CASH,
      CARD
    }

    /** What Scala makes of {@code object Size extends Enumeration}. */
    final class Size extends Enumeration {
      private static final long serialVersionUID = 1;
      public static final Size MODULE$ = new Size();
      final Enumeration.Value small = Value("Small");
    }

    final class SizeType extends TypeReference<Size> {}

    record WithExtras(@Nullable Extras<Way> extras) implements Cbor {}

    record WithEntry(Map.@Nullable Entry<String, Way> entry) implements Cbor {}

    record WithOrdinals(@JsonFormat(shape = JsonFormat.Shape.NUMBER) List<Way> ways)
        implements Cbor {}

    record WithContent(@JsonDeserialize(contentAs = Way.class) List<Object> ways) implements Cbor {}

    record WithSize(@JsonScalaEnumeration(SizeType.class) Enumeration.Value size) implements Cbor {}
  }

  interface Shop2 {
    enum Way {
      CARD,
      CASH,
      VOUCHER
    }

    final class Size extends Enumeration {
      private static final long serialVersionUID = 1;
      public static final Size MODULE$ = new Size();
      final Enumeration.Value small = Value("Small");
      final Enumeration.Value large = Value("Large");
    }

    final class SizeType extends TypeReference<Size> {}

    record WithExtras(@Nullable Extras<Way> extras) implements Cbor {}

    record WithEntry(Map.@Nullable Entry<String, Way> entry) implements Cbor {}

    record WithOrdinals(@JsonFormat(shape = JsonFormat.Shape.NUMBER) List<Way> ways)
        implements Cbor {}

    record WithContent(@JsonDeserialize(contentAs = Way.class) List<Object> ways) implements Cbor {}

    record WithSize(@JsonScalaEnumeration(SizeType.class) Enumeration.Value size) implements Cbor {}
  }

  record WithBuilder(@Nullable Built built) implements Cbor {}

  @Test
  void a_new_constant_is_found_behind_a_builder() {
    String text = check(null, new WithBuilder(null)).text().replace("  CARD: constant\n", "");

    assertThat(names(check(text, new WithBuilder(null)))).containsExactly("Way.CARD");
  }

  @Test
  void a_new_constant_is_found_in_an_any_getter_an_entry_and_a_field_that_names_its_content() {
    assertThat(changes(new Shop1.WithExtras(null), new Shop2.WithExtras(null)))
        .containsExactly("Way.VOUCHER");
    assertThat(changes(new Shop1.WithEntry(null), new Shop2.WithEntry(null)))
        .containsExactly("Way.VOUCHER");
    assertThat(changes(new Shop1.WithContent(List.of()), new Shop2.WithContent(List.of())))
        .containsExactly("Way.VOUCHER");
  }

  @Test
  void constants_must_keep_their_order_if_a_field_stores_their_ordinals() {
    assertThat(changes(new Shop1.WithOrdinals(List.of()), new Shop2.WithOrdinals(List.of())))
        .contains("Way.CASH_0", "Way.CARD_1");
  }

  @Test
  void a_new_value_of_a_scala_enumeration_is_found() {
    assertThat(
            changes(
                new Shop1.WithSize(Shop1.Size.MODULE$.small),
                new Shop2.WithSize(Shop2.Size.MODULE$.small)))
        .containsExactly("Size.Large");
  }

  @JsonIdentityInfo(generator = ObjectIdGenerators.IntSequenceGenerator.class)
  static final class Person {
    public String name = "ann";
  }

  /** Sorting the fields would put the reference before the object. */
  record Transfer(Person sender, Person receiver) implements Cbor {}

  @Test
  void an_object_that_occurs_twice_keeps_its_content_in_the_first_place() {
    Person ann = new Person();
    var definition =
        Replicated.of("last", new Transfer(ann, ann), Transfer.class, (_, next) -> next);

    String text = RELEASES.check(null, definition, new Transfer(ann, ann)).text();

    assertThat(text).contains("{\"sender\":{\"@id\":1,\"name\":\"ann\"},\"receiver\":1}");
    assertThat(RELEASES.check(text, definition, new Transfer(ann, ann)))
        .isEqualTo(new BuildVerdict(List.of(), text, List.of()));
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.CLASS)
  interface Plugin {}

  interface Bare {}

  @JsonSerialize(using = ToStringSerializer.class)
  record Code(String text) {}

  record Vague(
      List<Object> payload,
      List<Plugin> plugins,
      List<Bare> bare,
      List<Code> codes,
      List<Enumeration.Value> values)
      implements Cbor {}

  private static final Vague VAGUE =
      new Vague(List.of(), List.of(), List.of(), List.of(), List.of());

  @Test
  void a_shape_that_cannot_be_seen_fails_until_the_file_has_its_name() {
    BuildVerdict first = check(null, VAGUE);
    String lacking = first.text().replace("unchecked Plugin\n", "");

    assertThat(names(first))
        .containsExactly("Bare", "Code", "Plugin", "Vague.payload", "Vague.values");
    assertThat(check(first.text(), VAGUE))
        .isEqualTo(new BuildVerdict(List.of(), first.text(), List.of()));
    assertThat(names(check(lacking, VAGUE))).containsExactly("Plugin");
    assertThat(check(lacking, VAGUE).additions())
        .as("so accepting it writes the file")
        .isNotEmpty();
  }

  record Common(Instant time, ZoneId zone, ActorRef<String> listener) implements Cbor {}

  @Test
  void the_values_of_libraries_need_no_name_but_an_open_interface_with_a_handler_does() {
    Common example = new Common(Instant.EPOCH, ZoneId.of("UTC"), RELEASES.system().deadLetters());
    var open = Replicated.of("count", 0L, Cbor.class, (count, _) -> count + 1);

    assertThat(names(check(null, example))).isEmpty();
    assertThat(names(RELEASES.check(null, open, example))).containsExactly("Cbor");
  }

  record Chain(Shop1.Way way, List<Chain> next) {}

  record Everything(
      @Nullable WithBuilder built,
      Shop1.@Nullable WithExtras extras,
      Shop1.@Nullable WithEntry entry,
      Shop1.@Nullable WithOrdinals ordinals,
      Shop1.@Nullable WithContent content,
      Shop1.@Nullable WithSize size,
      Vague vague,
      Chain chain)
      implements Cbor {}

  static final Everything EVERYTHING =
      new Everything(
          null, null, null, null, null, null, VAGUE, new Chain(Shop1.Way.CASH, List.of()));
}
