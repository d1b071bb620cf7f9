package io.pekkoraft.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests a typed client and its state machine with codecs that throw errors or return null. */
final class FailingCodecTest {
  private static final Codec<String> TEXT = Codec.text();

  /**
   * A stub of an entry from release 0.6.0, which supports only what a typed state machine calls.
   */
  private static final CommandContext CONTEXT =
      (CommandContext)
          Proxy.newProxyInstance(
              CommandContext.class.getClassLoader(),
              new Class<?>[] {CommandContext.class},
              (proxy, method, arguments) -> method.getName().equals("index") ? (Object) 1L : true);

  private final List<String> applied = new ArrayList<>();
  private final List<byte[]> log = new ArrayList<>();

  private static String raise(Error error) {
    throw error;
  }

  private static Codec<String> unreadable(Error error) {
    return Codec.of(TEXT::toBytes, bytes -> raise(error));
  }

  @SuppressWarnings("NullAway") // an application's codec may return null
  private static List<Codec<String>> unwritable() {
    return List.of(
        Codec.of(text -> TEXT.toBytes(raise(new StackOverflowError())), TEXT::fromBytes),
        Codec.of(text -> null, TEXT::fromBytes));
  }

  private StateMachine machine(Codec<String> commands, Codec<String> answers) {
    return new TypedStateMachine<>(new Codecs<>(commands, TEXT, answers)) {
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
  }

  private TypedOutcome<String> propose(
      Codec<String> commands, Codec<String> answers, StateMachine machine) {
    InvocationHandler onlyProposes =
        (self, method, arguments) -> {
          assertThat(method.getName()).isEqualTo("propose");
          byte[] command = (byte[]) arguments[0];
          log.add(command);
          return CompletableFuture.completedFuture(
              new Outcome.Committed(1, machine.apply(CONTEXT, command)));
        };
    RaftClient client =
        (RaftClient)
            Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {RaftClient.class}, onlyProposes);
    return TypedRaftClient.of(client, new Codecs<>(commands, TEXT, answers))
        .propose("command", Duration.ofSeconds(1))
        .toCompletableFuture()
        .join();
  }

  private Outcome why(Codec<String> commands, Codec<String> answers) {
    return why(propose(commands, answers, machine(commands, answers)));
  }

  private static Outcome why(TypedOutcome<String> outcome) {
    return ((TypedOutcome.Unanswered<String>) outcome).why();
  }

  private void replayWithNewerCodec() {
    StateMachine upgraded = machine(TEXT, TEXT);
    log.forEach(command -> upgraded.apply(CONTEXT, command));
  }

  @Test
  void a_command_is_rejected_and_never_applied_if_the_client_cannot_encode_or_decode_it() {
    unwritable()
        .forEach(codec -> assertThat(why(codec, TEXT)).isInstanceOf(Outcome.Rejected.class));
    assertThat(why(unreadable(new AssertionError()), TEXT)).isInstanceOf(Outcome.Rejected.class);
    replayWithNewerCodec();
    assertThat(applied).isEmpty();
  }

  @Test
  void a_command_that_the_member_cannot_decode_is_indeterminate_because_an_upgrade_may_apply_it() {
    Outcome why = why(propose(TEXT, TEXT, machine(unreadable(new AssertionError()), TEXT)));
    assertThat(applied).isEmpty();
    replayWithNewerCodec();
    assertThat(applied).containsExactly("command");
    assertThat(why).isInstanceOf(Outcome.Indeterminate.class);
  }

  /**
   * The result must not change, because members compare their results, and some members may still
   * run an earlier release.
   */
  @Test
  void an_unreadable_command_has_the_same_result_as_in_earlier_releases() {
    StateMachine machine = machine(unreadable(new AssertionError()), TEXT);
    assertThat(machine.apply(CONTEXT, new byte[0])).containsExactly(1);
  }

  @Test
  void the_rejection_explains_how_to_declare_an_encode_only_codec() {
    assertThat(why(unreadable(new AssertionError("not used here")), TEXT).toString())
        .contains("not used here", "UnsupportedOperationException");
  }

  @Test
  void a_client_whose_codec_only_writes_commands_can_send_them() {
    Codec<String> writesOnly =
        Codec.of(
            TEXT::toBytes,
            bytes -> {
              throw new UnsupportedOperationException();
            });
    assertThat(propose(writesOnly, TEXT, machine(TEXT, TEXT)).answer()).isEqualTo("command");
  }

  @Test
  void a_process_specific_decoding_error_is_rethrown() {
    for (Error error : List.of(new NoClassDefFoundError(), new StackOverflowError())) {
      assertThatThrownBy(() -> propose(TEXT, TEXT, machine(unreadable(error), TEXT)))
          .isSameAs(error);
    }
  }

  /**
   * If such a command were committed, it would stop all members, because they decode it with the
   * same codec as the client.
   */
  @Test
  void a_command_that_is_nested_too_deeply_to_be_read_back_is_rejected() {
    assertThat(why(unreadable(new StackOverflowError()), TEXT))
        .isInstanceOf(Outcome.Rejected.class);
    assertThat(log).isEmpty();
  }

  @Test
  void a_command_whose_answer_cannot_be_written_or_read_is_reported_as_applied() {
    List<Codec<String>> failing = new ArrayList<>(unwritable());
    failing.add(unreadable(new NoClassDefFoundError()));
    for (Codec<String> codec : failing) {
      assertThat(((Outcome.Indeterminate) why(TEXT, codec)).reason()).contains("command is done");
    }
    assertThat(applied).hasSameSizeAs(failing);
  }
}
