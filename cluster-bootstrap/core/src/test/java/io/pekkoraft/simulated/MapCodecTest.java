package io.pekkoraft.simulated;

import static io.pekkoraft.simulated.ThreeMembers.GROUP;
import static io.pekkoraft.simulated.ThreeMembers.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Codec;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.structures.RaftMap;
import io.pekkoraft.structures.RaftStructures;
import io.pekkoraft.structures.Structures;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests a map whose codec throws checked exceptions, as Pekko's serializers do. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(QuietLog.class)
final class MapCodecTest {
  private record Unbound() {}

  private final ThreeMembers group =
      new ThreeMembers(
          ApplicationTestKit.of(system -> PekkoRaft.get(system).start(GROUP, new Structures())));
  private final RaftStructures structures =
      group.cluster.on("a", system -> RaftStructures.of(system, group.member("a"), TIMEOUT));
  private final RaftMap<Object> map =
      structures.map("map", Codec.serialization(group.cluster.system("a"), Object.class));

  @AfterAll
  void close() {
    group.close();
  }

  private <T> TypedOutcome<T> ask(Supplier<CompletionStage<TypedOutcome<T>>> request) {
    return group.ask("a", member -> request.get());
  }

  private static void assertRejected(TypedOutcome<?> outcome, String reason) {
    assertThat(((TypedOutcome.Unanswered<?>) outcome).why())
        .isInstanceOfSatisfying(
            Outcome.Rejected.class, rejected -> assertThat(rejected.reason()).contains(reason));
  }

  @Test
  void a_write_is_rejected_as_a_whole_if_one_of_its_values_cannot_be_encoded() {
    Unbound value = new Unbound();
    String reason = Unbound.class.getName();
    assertRejected(ask(() -> map.withTimeout(TIMEOUT).put("key", value)), reason);
    assertRejected(ask(() -> map.register("key", value, TIMEOUT)), reason);
    assertRejected(ask(() -> map.update("key", before -> value, TIMEOUT)), reason);
    assertRejected(ask(() -> map.step().put("key", "").put("b", value).commit(TIMEOUT)), reason);
    assertRejected(
        ask(() -> map.step().ifValue("b", value).put("key", "").commit(TIMEOUT)), reason);
    assertThat(ask(() -> map.get("key", TIMEOUT)).answer().value()).isNull();
  }

  @Test
  void an_update_is_rejected_if_its_second_attempt_finds_an_unreadable_value() {
    RaftMap<String> other = structures.map("map", Codec.text());
    ask(() -> other.withTimeout(TIMEOUT).put("opens the session", ""));
    TypedOutcome<?> outcome =
        ask(() ->
            map.update(
                "contended",
                before -> {
                  var unused = other.withTimeout(TIMEOUT).put("contended", "of another codec");
                  return "mine";
                },
                TIMEOUT));
    assertRejected(outcome, "cannot be read");
  }
}
