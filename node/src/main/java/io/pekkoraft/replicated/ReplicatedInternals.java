package io.pekkoraft.replicated;

import com.typesafe.config.Config;
import io.pekkoraft.api.Codec;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.callback.ApplicationErrors;
import io.pekkoraft.client.ClientScheduler;
import io.pekkoraft.client.PatientClient;
import io.pekkoraft.machine.AgendaChange;
import io.pekkoraft.observe.RequestTracers;
import io.pekkoraft.time.RequestTimeout;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/** Creates the handles and state machines of this package, for production and for the test kit. */
@InternalApi
public final class ReplicatedInternals {

  private ReplicatedInternals() {}

  static <S> ReplicatedRef<S> ref(
      Replicated<S> definition, ActorSystem<?> system, RaftClient client) {
    return ref(
        definition, system, client, ClientScheduler.of(system), ApplicationErrors.listener());
  }

  /**
   * Creates a handle that uses the given scheduler. The actor system provides only the serializers
   * and the settings.
   */
  public static <S> ReplicatedRef<S> ref(
      Replicated<S> definition,
      ActorSystem<?> system,
      RaftClient client,
      ClientScheduler scheduler,
      ApplicationErrors.Listener errors) {
    Config config = system.settings().config();
    SerializedValues values = new SerializedValues(system);
    PatientClient patient =
        new PatientClient(client, scheduler, config.getInt("pekko-raft.max-requests"));
    return new ReplicatedHandle<>(
        definition.name(),
        new CommandWriter(definition.handlers(), values),
        values,
        patient,
        new CommandSender(patient, scheduler, RequestTracers.of(system, definition.name(), "")),
        new Watches(patient, scheduler),
        scheduler,
        new AtomicInteger(1),
        1,
        RequestTimeout.of(config),
        errors);
  }

  /** Casts the handle of a {@link ReplicatedValue} to its specific interface. */
  @SuppressWarnings("unchecked") // every handle implements both interfaces
  public static <C, S> ReplicatedValueRef<C, S> valueRef(ReplicatedRef<S> ref) {
    return (ReplicatedValueRef<C, S>) ref;
  }

  /**
   * Creates a state machine for tests. It watches every refusal and every query, whatever that
   * costs. It also throws if the state after a command does not survive a serialization round trip.
   */
  public static StateMachine checkedStateMachine(Replicated<?> definition, ActorSystem<?> system) {
    return new ReplicatedMachine<>(definition, system)
        .checkingRefusals()
        .throwingAtFindings()
        .withoutThreads();
  }

  /** Returns a copy of the state of a machine that was created from a {@link Replicated}. */
  public static Object copyOfState(StateMachine machine) {
    return ((ReplicatedMachine<?>) machine).copyOfState();
  }

  /** Returns the serializers of a machine, or null if it runs no replicated state. */
  public static @Nullable Codec<Object> codecOf(StateMachine machine) {
    return machine instanceof ReplicatedMachine<?> replicated ? replicated.values().codec() : null;
  }

  /** Returns the state of a machine as its {@link #codecOf codec} writes it. */
  public static byte[] serializedState(StateMachine machine) {
    return ((ReplicatedMachine<?>) machine).serializedState();
  }

  /** Returns why a command's result has no {@link #replyIn reply}. */
  public static String whyNoReplyIn(byte[] result) {
    return ReplyLayout.text(result);
  }

  /**
   * The call that has given a handler to a {@link ReplicatedValue}. The test kit needs it to find
   * the handler's code, which a lambda does not tell.
   *
   * @param method the name of the called method
   */
  public record Origin(StackWalker.StackFrame caller, String method, Object handler) {}

  /** Returns the origins of the handlers, or none if the definition is a subclass. */
  public static List<Origin> originsOf(Replicated<?> definition) {
    return definition instanceof ReplicatedValue<?, ?> value ? value.origins : List.of();
  }

  /** Returns the types of the commands that have a handler. */
  public static List<Class<?>> commandTypes(Replicated<?> definition) {
    return definition.handlers().commandTypes();
  }

  /** Returns the first version that has a handler for the class, or 0 if there is none. */
  public static int versionNeededBy(Replicated<?> definition, Class<?> command) {
    return definition.handlers().versionNeededBy(command);
  }

  /** Returns the types of the effects that have a handler. */
  public static List<Class<?>> effectTypes(Replicated<?> definition) {
    return definition.handlers().effectTypes();
  }

  /** Like {@link #versionNeededBy}, for an effect. */
  public static int versionOfEffect(Replicated<?> definition, Class<?> effect) {
    return definition.handlers().versionOfEffect(effect);
  }

  /** Has a machine report the timers and effects of each command that it applies, if any. */
  public static void reportChanges(StateMachine machine, Consumer<List<AgendaChange>> listener) {
    ((ReplicatedMachine<?>) machine).reportChangesTo(listener);
  }

  /** Returns the application's own definition, from which {@code upToVersion} made this one. */
  public static Replicated<?> declared(Replicated<?> definition) {
    return definition instanceof EarlierVersion<?> earlier ? earlier.whole : definition;
  }

  /** Turns a serialized value into a command that no version refuses as too early. */
  public static byte[] commandWith(byte[] value) {
    return RequestLayout.command(1, value);
  }

  /** Returns the serialized reply in a result, or null if the handler has refused or failed. */
  public static byte @Nullable [] replyIn(byte[] result) {
    return ReplyLayout.isReplied(result) ? ReplyLayout.value(result) : null;
  }

  public static boolean isRefusal(byte[] result) {
    return ReplyLayout.isRefused(result);
  }

  /** Returns whether a result has no reply because its serializer would have changed it. */
  public static boolean isWithheld(byte[] result) {
    return ReplyLayout.isWithheld(result);
  }

  /** Returns the types of the queries that have a handler. */
  public static List<Class<?>> queryTypes(Replicated<?> definition) {
    return definition.handlers().queryTypes();
  }

  /** Returns the result of each command in an entry's result, which are several if it is shared. */
  public static List<byte[]> resultsIn(byte[] result) {
    List<byte[]> shared = SharedLayout.repliesIn(result);
    return shared.isEmpty() ? List.of(result) : shared;
  }

  /**
   * Returns a function that deserializes what a handle sends as a command. It makes a list of
   * commands that share an entry.
   */
  public static Function<byte[], Object> commandReader(ActorSystem<?> system) {
    SerializedValues values = new SerializedValues(system);
    Function<byte[], Object> one =
        bytes -> values.read("the command", RequestLayout.valueOfCommand(bytes));
    return bytes -> {
      List<byte[]> shared = SharedLayout.commandsIn(bytes);
      return shared.isEmpty() ? one.apply(bytes) : shared.stream().map(one).toList();
    };
  }

  /** Returns a function that serializes commands as a handle does. */
  public static Function<Object, byte[]> commandWriter(
      Replicated<?> definition, ActorSystem<?> system) {
    return new CommandWriter(definition.handlers(), new SerializedValues(system))::write;
  }
}
