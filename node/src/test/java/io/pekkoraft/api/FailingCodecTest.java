package io.pekkoraft.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Codecs that throw errors or return null, between a typed client and its state machine. */
final class FailingCodecTest {
  private static final Codec<String> TEXT = Codec.text();

  /** Only its index is asked for. */
  private static final CommandContext CONTEXT =
      (CommandContext)
          Proxy.newProxyInstance(
              CommandContext.class.getClassLoader(),
              new Class<?>[] {CommandContext.class},
              (proxy, method, arguments) -> 1L);

  private final List<String> applied = new ArrayList<>();

  private static String raise(Error error) {
    throw error;
  }

  private static Codec<String> unreadable(Error error) {
    return Codec.of(TEXT::toBytes, bytes -> raise(error));
  }

  @SuppressWarnings("NullAway") // as an application's code may
  private static List<Codec<String>> unwritable() {
    return List.of(
        Codec.of(text -> TEXT.toBytes(raise(new StackOverflowError())), TEXT::fromBytes),
        Codec.of(text -> null, TEXT::fromBytes));
  }

  private Outcome why(Codec<String> commands, Codec<String> answers) {
    Codecs<String, String, String> codecs = new Codecs<>(commands, TEXT, answers);
    StateMachine machine =
        new TypedStateMachine<>(codecs) {
          @Override
          protected String onCommand(CommandContext context, String command) {
            applied.add(command);
            return command;
          }

          @Override
          public void writeSnapshot(OutputStream out) {}

          @Override
          public void restore(InputStream in) {}
        };
    RaftClient client =
        (command, timeout) ->
            CompletableFuture.completedFuture(
                new Outcome.Committed(1, machine.apply(CONTEXT, command)));
    TypedOutcome<String> outcome =
        TypedRaftClient.of(client, codecs)
            .propose("command", Duration.ofSeconds(1))
            .toCompletableFuture()
            .join();
    return ((TypedOutcome.Unanswered<String>) outcome).why();
  }

  @Test
  void a_command_that_cannot_be_written_or_read_is_rejected() {
    unwritable()
        .forEach(codec -> assertThat(why(codec, TEXT)).isInstanceOf(Outcome.Rejected.class));
    assertThat(why(unreadable(new AssertionError()), TEXT)).isInstanceOf(Outcome.Rejected.class);
    assertThat(applied).isEmpty();
  }

  @Test
  void a_command_that_other_members_may_be_able_to_read_is_not_passed_over() {
    for (Error error : List.of(new NoClassDefFoundError(), new StackOverflowError())) {
      assertThatThrownBy(() -> why(unreadable(error), TEXT)).isSameAs(error);
    }
  }

  @Test
  void a_command_whose_answer_cannot_be_written_or_read_is_said_to_be_done() {
    List<Codec<String>> failing = new ArrayList<>(unwritable());
    failing.add(unreadable(new NoClassDefFoundError()));
    for (Codec<String> codec : failing) {
      assertThat(((Outcome.Indeterminate) why(TEXT, codec)).reason()).contains("command is done");
    }
    assertThat(applied).hasSameSizeAs(failing);
  }
}
