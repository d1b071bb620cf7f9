package io.pekkoraft.replicated;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.CapturedState;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.HexFormat;
import java.util.Objects;
import org.apache.pekko.Done;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/**
 * Tests the format described under "Replicated state" in {@code docs/internals/format.md}. Logs and
 * snapshots store these bytes, so the expected values must never change.
 */
class ReplicatedFormatTest {
  private static final ActorTestKit PEKKO = ActorTestKit.create();

  /**
   * An encoded long: the id of Pekko's serializer for longs (18), an empty manifest, and the
   * number.
   */
  private static final String ZERO = "12000000 00 0000000000000000";

  private static final String FIVE = "12000000 00 0500000000000000";

  private static final ReplicatedValue<Long, Long> COUNTER =
      Replicated.of("counter", 0L, Long.class, (count, delta) -> count + delta);

  private final SerializedValues values = new SerializedValues(PEKKO.system());

  @AfterAll
  static void terminate() {
    PEKKO.shutdownTestKit();
  }

  private static byte[] hex(String digits) {
    return HexFormat.of().parseHex(digits.replace(" ", ""));
  }

  @Test
  void a_value_names_its_serializer_and_its_manifest() {
    assertThat(values.write("the value", 5L)).isEqualTo(hex(FIVE));
    assertThat(values.read("the value", hex(FIVE))).isEqualTo(5L);
    assertThat(values.write("the value", Done.done())).isEqualTo(hex("10000000 04 444f4e45"));
    assertThat(values.read("the value", hex("10000000 04 444f4e45"))).isEqualTo(Done.done());
  }

  @Test
  void commands_keep_their_bytes() {
    byte[] command = hex("c1 00000001" + FIVE);
    assertThat(new CommandWriter(COUNTER.handlers(), values).write(5L)).isEqualTo(command);
    assertThat(RequestLayout.versionOf(command)).isEqualTo(1);
    assertThat(RequestLayout.valueOfCommand(command)).isEqualTo(hex(FIVE));
    assertThat(RequestLayout.isProbe(hex("c0"))).isTrue();
  }

  @Test
  void queries_keep_their_bytes() {
    assertThat(RequestLayout.query(hex(FIVE))).isEqualTo(hex("c2" + FIVE));
    assertThat(RequestLayout.valueOfQuery(hex("c2" + FIVE))).isEqualTo(hex(FIVE));
    assertThat(RequestLayout.wholeState()).isEqualTo(hex("c3"));
    assertThat(RequestLayout.versionCheck(2)).isEqualTo(hex("c4 00000002"));
  }

  @Test
  void replies_keep_their_bytes() {
    assertThat(ReplyLayout.replied(hex(FIVE))).isEqualTo(hex("d0" + FIVE));
    assertThat(ReplyLayout.value(hex("d0" + FIVE))).isEqualTo(hex(FIVE));
    assertThat(ReplyLayout.refused("no")).isEqualTo(hex("d1 6e6f"));
    assertThat(ReplyLayout.noReply("no")).isEqualTo(hex("d2 6e6f"));
    assertThat(ReplyLayout.text(hex("d1 6e6f"))).isEqualTo("no");
    byte[] seen = ReplyLayout.refusedByHandler(true, "no", hex(FIVE));
    byte[] unseen = ReplyLayout.refusedByHandler(false, "no", hex(FIVE));
    assertThat(seen).isEqualTo(hex("d1 6e6f fe" + FIVE));
    assertThat(unseen).isEqualTo(hex("d2 6e6f fe" + FIVE));
    assertThat(ReplyLayout.text(unseen)).isEqualTo("no");
    assertThat(ReplyLayout.reason(unseen)).isEqualTo(hex(FIVE));
    assertThat(ReplyLayout.isNotDone(unseen)).isFalse();
    assertThat(ReplyLayout.notKept(unseen)).isEqualTo(ReplyLayout.notKept(hex("d1")));
    assertThat(ReplyLayout.refused("x".repeat(1025))).hasSize(1 + 1024);
  }

  /** Members of different releases compare the digest, and snapshots store it. */
  @Test
  void the_digest_of_a_reply_stays_the_same() {
    assertThat(ReplyLayout.notKept(hex("d0" + FIVE))).isEqualTo(hex("d3 a47cb7d6bd00e6e5"));
    assertThat(ReplyLayout.notKept(hex("d1 6e6f"))).isEqualTo(hex("d3 ffffffffffffffd1"));
  }

  @Test
  void snapshots_keep_their_bytes() throws IOException {
    ReplicatedMachine<Long> machine = new ReplicatedMachine<>(COUNTER, PEKKO.system());
    assertThat(snapshot(machine)).isEqualTo(hex("e1 00 0000000d" + ZERO));

    byte[] stored = hex("e1 01 0000000d" + FIVE);
    machine.restore(new ByteArrayInputStream(stored));
    assertThat(machine.query(hex("c3"))).isEqualTo(hex("d0" + FIVE));
    assertThat(snapshot(machine)).isEqualTo(stored);
  }

  @Test
  void with_many_idempotency_keys_the_state_is_captured_in_the_snapshot_format()
      throws IOException {
    ReplicatedMachine<Long> machine = new ReplicatedMachine<>(COUNTER, PEKKO.system());
    assertThat(machine.capture()).isNull();
    machine.sessionsUse(64 << 20, 64 << 20, key -> false);
    CapturedState captured = Objects.requireNonNull(machine.capture());
    machine.restore(new ByteArrayInputStream(hex("e1 01 0000000d" + FIVE)));

    ByteArrayOutputStream out = new ByteArrayOutputStream();
    captured.writeTo(out);

    assertThat(out.toByteArray()).isEqualTo(hex("e1 00 0000000d" + ZERO));
  }

  private static byte[] snapshot(ReplicatedMachine<?> machine) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    machine.writeSnapshot(out);
    return out.toByteArray();
  }
}
