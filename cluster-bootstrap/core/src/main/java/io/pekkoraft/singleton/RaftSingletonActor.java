package io.pekkoraft.singleton;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.callback.UserCode;
import java.util.Optional;
import java.util.function.Function;
import org.apache.pekko.actor.ActorPaths;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Describes a singleton for {@link RaftSingleton#init}: its behaviour, and a name that is the same
 * on all nodes. The class is immutable.
 */
@StableApi
public final class RaftSingletonActor<M> {
  /**
   * The maximum length of a name. It is limited because the name is part of actor paths and is sent
   * with every heartbeat.
   */
  static final int LONGEST_NAME = 200;

  private final Function<FencingToken, Behavior<M>> factory;
  private final String name;
  private final Optional<M> stopMessage;
  private final Props props;
  private final Optional<RaftSingletonSettings> settings;

  private record WithoutToken<M>(Behavior<M> behavior)
      implements Function<FencingToken, Behavior<M>> {
    @Override
    public Behavior<M> apply(FencingToken token) {
      return behavior;
    }
  }

  private RaftSingletonActor(
      Function<FencingToken, Behavior<M>> factory,
      String name,
      Optional<M> stopMessage,
      Props props,
      Optional<RaftSingletonSettings> settings) {
    this.factory = factory;
    this.name = name;
    this.stopMessage = stopMessage;
    this.props = props;
    this.settings = settings;
  }

  /**
   * Describes a singleton that does not need a fencing token.
   *
   * @param behavior the behaviour, which is started each time the singleton is assigned to this
   *     process
   * @param name a valid actor name of at most 200 characters
   * @throws IllegalArgumentException if the name is not valid
   */
  public static <M> RaftSingletonActor<M> of(Behavior<M> behavior, String name) {
    return of(new WithoutToken<>(behavior), name);
  }

  /**
   * Describes a singleton whose instances receive their fencing token.
   *
   * @param factory creates the behaviour of an instance from its token. It runs inside the
   *     instance's actor
   * @param name a valid actor name of at most 200 characters
   * @throws IllegalArgumentException if the name is not valid
   */
  public static <M> RaftSingletonActor<M> of(
      Function<FencingToken, Behavior<M>> factory, String name) {
    if (name.length() > LONGEST_NAME || !ActorPaths.isValidPathElement(name)) {
      throw new IllegalArgumentException(
          "'"
              + name
              + "' cannot be the name of a singleton: use 1 to "
              + LONGEST_NAME
              + " characters that are valid in an actor name, such as letters, digits, '-' and"
              + " '_'");
    }
    return new RaftSingletonActor<>(
        factory, name, Optional.empty(), Props.empty(), Optional.empty());
  }

  /**
   * Returns a copy with a stop message. Without one, the instance is stopped when it has handled
   * its earlier messages, including those that a persistent behavior has stashed.
   *
   * @param newStopMessage the message that the instance gets when the singleton moves to another
   *     node, after all messages that were sent earlier. The instance must then stop, and the next
   *     instance does not start until this one has stopped. If it has not stopped after {@code
   *     pekko.coordinated-shutdown.phases.cluster-exiting.timeout}, it is stopped by force
   */
  public RaftSingletonActor<M> withStopMessage(M newStopMessage) {
    return new RaftSingletonActor<>(factory, name, Optional.of(newStopMessage), props, settings);
  }

  /** Returns a copy with props for the instance, such as its dispatcher or mailbox. */
  public RaftSingletonActor<M> withProps(Props newProps) {
    return new RaftSingletonActor<>(factory, name, stopMessage, newProps, settings);
  }

  /** Returns a copy that uses these settings instead of the configured ones. */
  public RaftSingletonActor<M> withSettings(RaftSingletonSettings newSettings) {
    return new RaftSingletonActor<>(factory, name, stopMessage, props, Optional.of(newSettings));
  }

  public String name() {
    return name;
  }

  public Optional<M> stopMessage() {
    return stopMessage;
  }

  public Props props() {
    return props;
  }

  public Optional<RaftSingletonSettings> settings() {
    return settings;
  }

  boolean usesToken() {
    return !(factory instanceof WithoutToken);
  }

  /**
   * Returns a behavior that calls the application's factory when the instance starts. An {@link
   * Error} from the factory is wrapped, because Pekko treats some errors, such as a missing class,
   * as fatal for the process.
   */
  Behavior<M> behavior(FencingToken token) {
    return Behaviors.setup(context ->
        UserCode.call(
            () -> factory.apply(token),
            thrown -> {
              throw thrown instanceof RuntimeException unchecked
                  ? unchecked
                  : new IllegalStateException(
                      "the factory of the singleton '" + name + "' threw", thrown);
            }));
  }
}
