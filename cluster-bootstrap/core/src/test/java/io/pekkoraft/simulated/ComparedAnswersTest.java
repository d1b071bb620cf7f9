package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Codec;
import io.pekkoraft.api.Codecs;
import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.api.TypedStateMachine;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Members compare the answers of a typed state machine by their content. */
@ExtendWith(QuietLog.class)
final class ComparedAnswersTest {
  record Stock(Map<String, Integer> counts) implements Ledger.Json {}

  /** Member c answers with its map in the other order, and miscounts the screws. */
  private static final class Store extends TypedStateMachine<String, String, Stock> {
    private final boolean isC;

    Store(ActorSystem<?> system) {
      super(new Codecs<>(Codec.text(), Codec.text(), Codec.serialization(system, Stock.class)));
      isC = system.settings().config().getString("pekko-raft.node.id").equals("c");
    }

    @Override
    protected Stock onCommand(CommandContext context, String item) {
      var counts = new TreeMap<>(Map.of("bolts", 1, item, isC && item.equals("screws") ? 21 : 12));
      return new Stock(isC ? counts.descendingMap() : counts);
    }

    @Override
    public void writeSnapshot(OutputStream out) {}

    @Override
    public void restore(InputStream in) {}
  }

  @Test
  void another_order_of_a_map_is_no_difference_but_another_order_of_digits_is() {
    ApplicationTestKit kit =
        ApplicationTestKit.of(
                system -> PekkoRaft.get(system).start(ThreeMembers.GROUP, new Store(system)))
            .config(Ledger.BINDING)
            .toleratingLossyStates();
    try (ThreeMembers group = new ThreeMembers(kit)) {
      group.cluster.expectError(IllegalStateException.class);
      assertThat(isReadyAfter(group, "nuts")).isTrue();
      assertThat(isReadyAfter(group, "screws")).isFalse();
    }
  }

  private static boolean isReadyAfter(ThreeMembers group, String item) {
    group.ask("a", member -> member.propose(Codec.text().toBytes(item), ThreeMembers.TIMEOUT));
    group.cluster.elapse(Duration.ofSeconds(1));
    return RaftHealth.of(group.status("c")).ready();
  }
}
