package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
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
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.NotSerializableException;
import java.io.OutputStream;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.slf4j.LoggerFactory;

/** Tests failures of Pekko's Jackson serializer, which throws undeclared checked exceptions. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(QuietLog.class)
final class JacksonTest {
  private static final Duration TIMEOUT = ThreeMembers.TIMEOUT;

  interface Message {}

  record Add(@JsonProperty("amount") long amount, @JsonProperty("bound") boolean bound)
      implements Message {}

  record Sum(@JsonProperty("sum") long sum) implements Message {}

  record Notify(@JsonProperty("to") ActorRef<Object> to) implements Message {}

  /** Jackson can serialize this class, but has no creator to deserialize it. */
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

  /**
   * A command whose constructor throws an {@code Error} while {@code IS_MISSING} is set. Jackson
   * wraps that error like any exception.
   */
  record NeedsLibrary(@JsonProperty("amount") long amount) implements Message {
    static final AtomicBoolean IS_MISSING = new AtomicBoolean();

    NeedsLibrary {
      if (IS_MISSING.get()) {
        throw new NoClassDefFoundError("com/example/Validation");
      }
    }
  }

  static class Base {}

  static final class Derived extends Base implements Message {}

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

  /** Proposes a command without the client's check that it can be deserialized. */
  private Outcome proposeUnchecked(Object command) {
    byte[] bytes = codecs(group.cluster.system("a")).commands().toBytes(command);
    return group.ask("a", member -> member.propose(bytes, TIMEOUT));
  }

  private TypedOutcome<Object> read(String at, Object query) {
    Codecs<Object, Object, Object> codecs = codecs(group.cluster.system(at));
    return group.ask(
        at,
        member ->
            TypedRaftClient.of(member, codecs)
                .read(query, ReadConsistency.linearizable(), TIMEOUT));
  }

  /** Returns the sum, and asserts that all members agree on it. */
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
  void an_unreadable_command_is_rejected_by_the_client_and_does_not_break_replay() {
    group.cluster.expectError(IOException.class);
    long before = sum();
    assertThat(why(propose(new Unreadable(1, 2)))).isInstanceOf(Outcome.Rejected.class);
    assertThat(propose(new Add(5, true)).answer()).isEqualTo(new Sum(before + 5));
    group.restartAll();
    assertThat(sum()).isEqualTo(before + 5);
  }

  @Test
  void the_caller_learns_that_a_command_was_applied_even_if_its_answer_has_no_binding() {
    group.cluster.expectError(NotSerializableException.class);
    long before = sum();
    assertThat(why(propose(new Add(7, false))))
        .isInstanceOfSatisfying(
            Outcome.Indeterminate.class,
            unknown -> assertThat(unknown.reason()).contains("the command is done"));
    assertThat(sum()).isEqualTo(before + 7);
  }

  @Test
  void a_read_whose_query_or_answer_cannot_be_serialized_is_rejected() {
    group.cluster.expectError(IOException.class);
    long before = sum();
    assertThat(why(read("a", new Add(0, false)))).isInstanceOf(Outcome.Rejected.class);
    assertThat(why(read("a", new Unreadable("3", 10)))).isInstanceOf(Outcome.Rejected.class);
    assertThat(why(read("a", new Unbound(1)))).isInstanceOf(Outcome.Rejected.class);
    assertThat(sum()).isEqualTo(before);
  }

  @Test
  void a_command_without_a_binding_is_rejected_at_once() {
    group.cluster.expectError(NotSerializableException.class);
    assertThat(why(propose(new Unbound(1)))).isInstanceOf(Outcome.Rejected.class);
  }

  @Test
  void a_command_and_its_answer_may_hold_an_actor_ref() {
    Notify notify = new Notify(group.cluster.system("a").deadLetters());
    assertThat(propose(notify).answer()).isEqualTo(notify);
  }

  @Test
  void a_member_stops_applying_if_a_missing_library_makes_a_command_unreadable() {
    group.cluster.expectError(NoClassDefFoundError.class);
    NeedsLibrary command = new NeedsLibrary(5);
    NeedsLibrary.IS_MISSING.set(true);
    try {
      assertThat(proposeUnchecked(command)).isInstanceOf(Outcome.Indeterminate.class);
      group.cluster.elapse(Duration.ofMillis(200));
      assertThat(String.valueOf(group.status("a").stopped())).contains("NoClassDefFoundError");
    } finally {
      NeedsLibrary.IS_MISSING.set(false);
      group.restartAll();
    }
    assertThat(propose(command).answer()).isEqualTo(command);
  }

  @Test
  void a_codec_needs_no_serializer_binding_for_a_base_class_or_for_a_type_that_is_never_written() {
    Codecs<Base, Unbound, Object> codecs =
        Codecs.serialization(group.cluster.system("a"), Base.class, Unbound.class, Object.class);
    Codec<Base> commands = codecs.commands();
    assertThat(commands.fromBytes(commands.toBytes(new Derived()))).isInstanceOf(Derived.class);
  }

  @Test
  void only_a_codec_for_a_concrete_class_without_a_binding_causes_a_warning() {
    assertThat(warnings(Unbound.class))
        .singleElement()
        .asString()
        .contains(Unbound.class.getName(), "serialization-bindings");
    assertThat(warnings(ChronoUnit.class)).hasSize(1); // Java serialization is off
    for (Class<?> type : new Class<?>[] {Add.class, Runnable.class, Void.class, byte[].class}) {
      assertThat(warnings(type)).isEmpty();
    }
  }

  private List<String> warnings(Class<?> type) {
    Logger log = (Logger) LoggerFactory.getLogger(Codec.class);
    ListAppender<ILoggingEvent> events = new ListAppender<>();
    events.start();
    log.addAppender(events);
    log.setLevel(Level.WARN);
    try {
      var unused = Codec.serialization(group.cluster.system("a"), type);
    } finally {
      log.setLevel(null);
      log.detachAppender(events);
    }
    return events.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
  }
}
