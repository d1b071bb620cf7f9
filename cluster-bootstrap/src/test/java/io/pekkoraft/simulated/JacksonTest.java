package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.pekkoraft.api.Codec;
import io.pekkoraft.api.Codecs;
import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.api.TypedRaftClient;
import io.pekkoraft.api.TypedStateMachine;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** Mistakes with Pekko's Jackson serializer, which throws checked exceptions undeclared. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(QuietLog.class)
final class JacksonTest {
  private static final Duration TIMEOUT = ThreeMembers.TIMEOUT;

  interface Message {}

  record Add(@JsonProperty("amount") long amount, @JsonProperty("bound") boolean bound)
      implements Message {}

  record Sum(@JsonProperty("sum") long sum) implements Message {}

  record Notify(@JsonProperty("to") ActorRef<Object> to) implements Message {}

  /** Jackson writes it, but has no creator to read it with. */
  static final class Unreadable implements Message {
    public final long amount;

    Unreadable(String amount, int radix) {
      this.amount = Long.parseLong(amount, radix);
    }

    Unreadable(int one, int other) {
      amount = (long) one + other;
    }
  }

  record Unbound(long sum) {}

  private static final class Adder extends TypedStateMachine<Object, Object, Object> {
    private long sum;

    Adder(ActorSystem<?> system) {
      super(codecs(system));
    }

    @Override
    protected Object onCommand(CommandContext context, Object command) {
      if (command instanceof Add add) {
        sum += add.amount();
      }
      return onQuery(command);
    }

    @Override
    protected Object onQuery(Object query) {
      if (query instanceof Add add) {
        return add.bound() ? new Sum(sum) : new Unbound(sum);
      }
      return query;
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
      new DataOutputStream(out).writeLong(sum);
    }

    @Override
    public void restore(InputStream in) throws IOException {
      sum = new DataInputStream(in).readLong();
    }
  }

  private final ThreeMembers group =
      new ThreeMembers(
          ApplicationTestKit.of(
                  system -> PekkoRaft.get(system).start(ThreeMembers.GROUP, new Adder(system)))
              .config(
                  "pekko.actor.serialization-bindings { \"%s\" = jackson-json }"
                      .formatted(Message.class.getName())));

  @AfterAll
  void close() {
    group.close();
  }

  private static Codecs<Object, Object, Object> codecs(ActorSystem<?> system) {
    return Codecs.serialization(system, Object.class, Object.class, Object.class);
  }

  private TypedOutcome<Object> propose(Object command) {
    Codecs<Object, Object, Object> codecs = codecs(group.cluster.system("a"));
    return group.ask("a", member -> TypedRaftClient.of(member, codecs).propose(command, TIMEOUT));
  }

  private TypedOutcome<Object> read(String at, Object query) {
    Codecs<Object, Object, Object> codecs = codecs(group.cluster.system(at));
    return group.ask(
        at,
        member ->
            TypedRaftClient.of(member, codecs)
                .read(query, ReadConsistency.linearizable(), TIMEOUT));
  }

  /** As all members have it. */
  private long sum() {
    Sum sum = (Sum) read("a", new Add(0, true)).answer();
    assertThat(read("b", new Add(0, true)).answer()).isEqualTo(sum);
    assertThat(read("c", new Add(0, true)).answer()).isEqualTo(sum);
    return sum.sum();
  }

  private static Outcome why(TypedOutcome<?> outcome) {
    return ((TypedOutcome.Unanswered<?>) outcome).why();
  }

  @Test
  void an_unreadable_command_is_rejected_and_a_log_that_holds_it_is_replayed() {
    long before = sum();
    assertThat(why(propose(new Unreadable(1, 2)))).isInstanceOf(Outcome.Rejected.class);
    assertThat(propose(new Add(5, true)).answer()).isEqualTo(new Sum(before + 5));
    group.restartAll();
    assertThat(sum()).isEqualTo(before + 5);
  }

  @Test
  void a_command_whose_answer_has_no_binding_is_done_and_its_caller_is_told_so() {
    long before = sum();
    assertThat(why(propose(new Add(7, false))))
        .isInstanceOfSatisfying(
            Outcome.Indeterminate.class,
            unknown -> assertThat(unknown.reason()).contains("the command is done"));
    assertThat(sum()).isEqualTo(before + 7);
  }

  @Test
  void a_read_whose_query_or_answer_cannot_be_serialized_is_rejected() {
    long before = sum();
    assertThat(why(read("a", new Add(0, false)))).isInstanceOf(Outcome.Rejected.class);
    assertThat(why(read("a", new Unreadable("3", 10)))).isInstanceOf(Outcome.Rejected.class);
    assertThat(why(read("a", new Unbound(1)))).isInstanceOf(Outcome.Rejected.class);
    assertThat(sum()).isEqualTo(before);
  }

  @Test
  void a_command_without_a_binding_is_rejected_at_once() {
    assertThat(why(propose(new Unbound(1)))).isInstanceOf(Outcome.Rejected.class);
  }

  @Test
  void a_command_and_its_answer_may_hold_an_actor_ref() {
    Notify notify = new Notify(group.cluster.system("a").deadLetters());
    assertThat(propose(notify).answer()).isEqualTo(notify);
  }

  @Test
  void a_codec_for_a_concrete_class_without_a_binding_is_refused() {
    ActorSystem<?> system = group.cluster.system("a");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Codec.serialization(system, Unbound.class))
        .withMessageContainingAll(Unbound.class.getName(), "serialization-bindings");
    assertThatIllegalArgumentException() // only Java serialization would take it, which is off
        .isThrownBy(() -> Codec.serialization(system, ChronoUnit.class));
    for (Class<?> type : new Class<?>[] {Add.class, Runnable.class, Void.class, byte[].class}) {
      assertThatCode(() -> Codec.serialization(system, type)).doesNotThrowAnyException();
    }
  }
}
