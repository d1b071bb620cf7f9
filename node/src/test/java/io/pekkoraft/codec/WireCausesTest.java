package io.pekkoraft.codec;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.esotericsoftware.kryo.kryo5.io.Input;
import com.esotericsoftware.kryo.kryo5.io.Output;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.Outcome.Cause;
import io.pekkoraft.message.Refusals;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class WireCausesTest {
  private static byte[] bytes(Outcome outcome) {
    Output output = new Output(1024);
    WireTypes.newKryo().writeClassAndObject(output, outcome);
    return output.toBytes();
  }

  private static Outcome received(Outcome sent) {
    return WireTypes.read(WireTypes.newKryo(), new Input(bytes(sent)), Outcome.class);
  }

  /** The released outcome has no cause of its own, so it is written as 0.6.0 writes it. */
  private static void assertSentAs(Outcome refusal, Outcome released) {
    assertThat(bytes(refusal)).isEqualTo(asReleased(released));
    assertThat(received(refusal)).isEqualTo(refusal);
  }

  /** This release would quote the reason of an invalid request if it looks like a mark. */
  private static byte[] asReleased(Outcome outcome) {
    if (!(outcome instanceof Outcome.Rejected(String reason, _))) {
      return bytes(outcome);
    }
    String blank = "x".repeat(reason.length());
    return new String(bytes(new Outcome.Rejected(blank)), ISO_8859_1)
        .replace(blank, reason)
        .getBytes(ISO_8859_1);
  }

  @Test
  void each_refusal_is_sent_and_received_in_the_form_of_release_0_6_0() {
    assertSentAs(Refusals.MEMBER_IS_STOPPING, new Outcome.NoLeader("this member is stopping"));
    assertSentAs(Refusals.MEMBER_HAS_STOPPED, new Outcome.NoLeader("this member has stopped"));
    assertSentAs(
        Refusals.MEMBER_WAS_REMOVED,
        new Outcome.NoLeader(
            "this member was removed from the group. To add it again, start it with"
                + " pekko-raft.node.join = true and an empty data directory"));
    assertSentAs(Refusals.CLIENT_ENDED, new Outcome.NoLeader("this client has ended"));
    assertSentAs(Refusals.CLIENT_OF_SESSION_CLOSED, new Outcome.NoLeader("this client was closed"));
    assertSentAs(Refusals.CLIENT_CLOSED, new Outcome.Rejected("this client was closed"));
    assertSentAs(Refusals.HANDLE_CLOSED, new Outcome.Rejected("this handle was closed"));
    assertSentAs(
        Refusals.SESSION_CLOSED, new Outcome.Rejected("this session was closed; open another"));
    assertSentAs(
        Refusals.otherEpoch(255),
        new Outcome.Rejected(
            "this request belongs to another epoch than ff: the group was recovered, restored or"
                + " formed again. Discard its sessions, indexes and revisions, and read the state"
                + " again"));
    assertSentAs(Refusals.KEYS_ARE_FULL, new Outcome.Overloaded(Duration.ofNanos(100_000_001)));
  }

  @Test
  void a_cause_arrives_whatever_the_words_of_its_reason_are() {
    List<Outcome> sent =
        List.of(
            new Outcome.NoLeader("other words", Cause.NO_LEADER),
            new Outcome.NoLeader("other words", Cause.MEMBER_STOPPED),
            new Outcome.NoLeader("other words", Cause.MEMBER_REMOVED),
            new Outcome.NoLeader("other words", Cause.CLOSED),
            new Outcome.Rejected("other words", Cause.INVALID),
            new Outcome.Rejected("the cart is locked; open another", Cause.INVALID),
            new Outcome.Rejected("this client was closed", Cause.INVALID),
            new Outcome.Rejected("other words", Cause.SESSION_ENDED),
            new Outcome.Rejected("other words", Cause.OTHER_EPOCH),
            new Outcome.Rejected("other words", Cause.CLOSED),
            new Outcome.Overloaded(Duration.ofMillis(100), Cause.OVERLOADED),
            new Outcome.Overloaded(Duration.ofSeconds(1), Cause.KEYS_FULL));

    assertThat(sent).allSatisfy(one -> assertThat(received(one).cause()).isEqualTo(one.cause()));
  }

  @Test
  void an_indeterminate_outcome_counts_as_unanswered_even_if_its_text_quotes_another_cause() {
    String quoted = Refusals.describe(Refusals.SESSION_CLOSED);

    assertThat(received(new Outcome.Indeterminate("lost; asked again: " + quoted)).cause())
        .isEqualTo(Cause.UNANSWERED);
  }
}
