package io.pekkoraft.replicated;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.machine.ProtocolState;
import io.pekkoraft.machine.VaryingResults;
import io.pekkoraft.testkit.workload.StandaloneLog;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.Done;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Jackson calls a getter that fills the caches of other objects. A simulated application would hide
 * a difference, because it serializes the state on all members after each command.
 */
final class CacheInPartsTest {
  interface Json {}

  static final class Line {
    String item = "";
    private @Nullable Integer price;

    int price() {
      if (price == null) {
        price = item.length();
      }
      return price;
    }
  }

  static final class Order implements Json {
    final List<Line> lines = new ArrayList<>();

    public int getTotal() {
      return lines.stream().mapToInt(Line::price).sum();
    }

    Order add(String item) {
      lines.add(new Line());
      lines.getLast().item = item;
      return this;
    }
  }

  record Add(String item) implements Command<Done>, Json {}

  private static final class Orders extends Replicated<Order> {
    Orders() {
      super("orders");
    }

    @Override
    protected Order emptyState() {
      return new Order();
    }

    @Override
    protected Handlers<Order> handlers() {
      return newHandlers()
          .onCommand(Add.class, (order, add) -> Update.of(order.add(add.item()), Done.done()));
    }
  }

  private final ActorTestKit kit =
      ActorTestKit.create(
          ConfigFactory.parseString(
              "pekko.actor.serialization-bindings { \"%s\" = jackson-json }"
                  .formatted(Json.class.getName())));

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  private StateMachine withTea() {
    StateMachine machine = new Orders().stateMachine(kit.system());
    byte[] add =
        ReplicatedInternals.commandWriter(new Orders(), kit.system()).apply(new Add("tea"));
    var unused = StandaloneLog.apply(new ProtocolState(), machine, 0, add);
    return machine;
  }

  private static long digestOf(StateMachine machine) {
    return ((VaryingResults) machine).digests().stateDigest(Long.MAX_VALUE);
  }

  @Test
  void neither_writing_nor_restoring_a_snapshot_makes_a_member_differ() throws IOException {
    StateMachine writer = withTea();
    ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
    writer.writeSnapshot(snapshot);
    StateMachine restored = new Orders().stateMachine(kit.system());
    restored.restore(new ByteArrayInputStream(snapshot.toByteArray()));

    assertThat(List.of(digestOf(writer), digestOf(restored))).containsOnly(digestOf(withTea()));
  }

  @Test
  void a_read_of_the_whole_state_is_answered_and_does_not_make_its_member_differ() {
    StateMachine reader = withTea();
    assertThat(ReplyLayout.isReplied(reader.query(RequestLayout.wholeState()))).isTrue();
    assertThat(digestOf(reader)).isEqualTo(digestOf(withTea()));
  }
}
