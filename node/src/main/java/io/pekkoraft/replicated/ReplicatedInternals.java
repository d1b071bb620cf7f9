package io.pekkoraft.replicated;

import com.typesafe.config.Config;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.client.ClientScheduler;
import io.pekkoraft.client.PatientClient;
import io.pekkoraft.time.RequestTimeout;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.annotation.InternalApi;

/** Creates the handles and state machines of this package, for production and for the test kit. */
@InternalApi
public final class ReplicatedInternals {

  private ReplicatedInternals() {}

  static <S> ReplicatedRef<S> ref(
      Replicated<S> definition, ActorSystem<?> system, RaftClient client) {
    return ref(definition, system, client, ClientScheduler.of(system));
  }

  /** A handle that takes only its serializers and its settings from the actor system. */
  public static <S> ReplicatedRef<S> ref(
      Replicated<S> definition,
      ActorSystem<?> system,
      RaftClient client,
      ClientScheduler scheduler) {
    Config config = system.settings().config();
    SerializedValues values = new SerializedValues(system);
    PatientClient patient =
        new PatientClient(client, scheduler, config.getInt("pekko-raft.max-requests"));
    return new ReplicatedHandle<>(
        definition.name(),
        new CommandWriter(definition.handlers(), values),
        values,
        patient,
        new VersionWait(patient, scheduler::monotonicNanos),
        RequestTimeout.of(config));
  }

  /** The same handle, for a definition that is a {@link ReplicatedValue} with these commands. */
  @SuppressWarnings("unchecked") // every handle implements both interfaces
  public static <C, S> ReplicatedValueRef<C, S> valueRef(ReplicatedRef<S> ref) {
    return (ReplicatedValueRef<C, S>) ref;
  }

  /**
   * A state machine for tests. It serializes the state before each command, to find a handler that
   * changes the state in place and then throws. It throws at a command that leaves a state which
   * does not survive its serializer.
   */
  public static StateMachine checkedStateMachine(Replicated<?> definition, ActorSystem<?> system) {
    return new ReplicatedMachine<>(definition, system).checkingRefusals().throwingAtFindings();
  }

  /**
   * As {@link #checkedStateMachine}, but it accepts a state that does not survive its serializer.
   */
  public static StateMachine tolerantStateMachine(Replicated<?> definition, ActorSystem<?> system) {
    return new ReplicatedMachine<>(definition, system).checkingRefusals();
  }

  /** A copy of the state of a state machine that a definition has created. */
  public static Object copyOfState(StateMachine machine) {
    return ((ReplicatedMachine<?>) machine).copyOfState();
  }

  /** Turns commands into the bytes that a handle would propose. */
  public static Function<Object, byte[]> commandWriter(
      Replicated<?> definition, ActorSystem<?> system) {
    return new CommandWriter(definition.handlers(), new SerializedValues(system))::write;
  }
}
