package io.pekkoraft.cluster;

import io.pekkoraft.api.StateMachine;
import java.util.Objects;
import java.util.function.Consumer;
import org.apache.pekko.annotation.DoNotInherit;

/**
 * The name, state machine and options for {@link PekkoRaft#start(RaftGroupSetup)}. The class is
 * immutable.
 *
 * <pre>{@code
 * RaftGroupSetup setup =
 *     RaftGroupSetup.of("counter", new Counter())
 *         .onFailure(failure -> System.err.println(failure.getMessage()));
 * RaftMember counter = PekkoRaft.get(system).start(setup);
 * }</pre>
 */
@DoNotInherit
public final class RaftGroupSetup {
  private final String name;
  private final StateMachine stateMachine;
  private final Consumer<OperatorException> failureListener;

  private RaftGroupSetup(
      String name, StateMachine stateMachine, Consumer<OperatorException> failureListener) {
    this.name = name;
    this.stateMachine = Objects.requireNonNull(stateMachine, "stateMachine");
    this.failureListener = Objects.requireNonNull(failureListener, "onFailure");
  }

  /**
   * Creates a setup without a failure listener.
   *
   * @param name the name of the group: 1 to 64 of the characters {@code A-Z a-z 0-9 . _ -}
   * @param stateMachine a new, empty state machine. The member owns it once it has started
   */
  public static RaftGroupSetup of(String name, StateMachine stateMachine) {
    return new RaftGroupSetup(name, stateMachine, failure -> {});
  }

  /**
   * Returns a copy with a failure listener.
   *
   * @param listener called at most once, on any thread, if the member later finds that it cannot
   *     take part. The member's status reports the problem too
   */
  public RaftGroupSetup onFailure(Consumer<OperatorException> listener) {
    return new RaftGroupSetup(name, stateMachine, listener);
  }

  public String name() {
    return name;
  }

  public StateMachine stateMachine() {
    return stateMachine;
  }

  /** Returns the listener that was given to {@link #onFailure}. */
  public Consumer<OperatorException> failureListener() {
    return failureListener;
  }
}
