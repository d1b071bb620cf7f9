package io.pekkoraft.replicated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.serialization.JSerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import scala.Product;

/**
 * Tests commands that are cases of a Scala 3 enum, using Java classes of the same shape. {@code
 * bin/release} tests a real Scala enum.
 */
class ScalaEnumCommandTest {
  private static final Switch ON = new Switch() {};
  private static final Switch OFF = new Switch() {};

  private static final ActorTestKit PEKKO =
      ActorTestKit.create(
          ConfigFactory.parseString(
              """
              pekko.actor.serializers.switch = "%s"
              pekko.actor.serialization-bindings { "%s" = switch }
              """
                  .formatted(AlwaysOnSerializer.class.getName(), Switch.class.getName())));

  private final CommandWriter writer =
      new CommandWriter(
          Replicated.of("switches", 0L, Switch.class, (count, command) -> count + 1).handlers(),
          new SerializedValues(PEKKO.system()));

  @AfterAll
  static void terminate() {
    PEKKO.shutdownTestKit();
  }

  @Test
  void an_enum_case_is_refused_if_it_is_deserialized_as_another_instance() {
    assertThatThrownBy(() -> writer.write(OFF))
        .hasMessageContainingAll("another instance", "case class or case object");
  }

  @Test
  void an_enum_case_is_accepted_if_it_is_deserialized_as_the_same_instance() {
    assertThat(writer.write(ON)).isNotEmpty();
  }

  @Test
  void a_named_class_without_fields_need_not_equal_its_copy() {
    assertThat(writer.write(new Switch())).isNotEmpty();
  }

  static class Switch implements Product {
    @Override
    public int productArity() {
      return 0;
    }

    @Override
    public Object productElement(int index) {
      throw new IndexOutOfBoundsException(index);
    }

    @Override
    public boolean canEqual(Object other) {
      return other instanceof Switch;
    }
  }

  public static final class AlwaysOnSerializer extends JSerializer {
    @Override
    public int identifier() {
      return 7301;
    }

    @Override
    public boolean includeManifest() {
      return false;
    }

    @Override
    public byte[] toBinary(Object value) {
      return new byte[value.getClass().isAnonymousClass() ? 0 : 1];
    }

    @Override
    public Object fromBinaryJava(byte[] bytes, @Nullable Class<?> manifest) {
      return bytes.length == 0 ? ON : new Switch();
    }
  }
}
