package io.pekkoraft.testkit;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.testkit.client.ReplicatedClients;
import io.pekkoraft.testkit.compatibility.BuildVerdict;
import io.pekkoraft.testkit.compatibility.RecordingFile;
import io.pekkoraft.testkit.purity.HandlerPurity;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Checks that a change of your code is safe for a group that runs the earlier code, both in a
 * rolling upgrade and when the members apply their logs again.
 *
 * <pre>{@code
 * Compatibility.check(
 *     new Bank(),
 *     List.of(new Deposit("ann", 100), new Withdraw("ann", 30), new Withdraw("ann", 500)),
 *     Path.of("src/test/resources/bank.txt"));
 * }</pre>
 *
 * <p>The first run writes the file, which you keep in version control. For each version it has the
 * serialized examples, their replies, timers and effects, and the states that they lead to, and it
 * has the shapes of the types that Jackson serializes. Every later run checks both directions: the
 * recorded commands and states must load and give the same results, and the recorded code must be
 * able to read what this code writes before its version is in force.
 *
 * <p>The check also fails if the file lacks a version, an example or a field that is safe to add.
 * Run the test once with {@code -Draft.compatibility=write} to add them. A change that is safe only
 * by your own discipline has a name, which the failure gives, and {@code -Draft.compatibility=NAME}
 * accepts it. A run that writes the file always fails, so that a build server never passes by
 * writing its own.
 *
 * <p>The check cannot see an edit that no recorded example reaches. A type whose shape it cannot
 * see, such as one that Jackson does not write, fails until you accept its name. {@code
 * docs/replicated-state.md} has the details.
 */
@StableApi
public final class Compatibility {

  private Compatibility() {}

  /**
   * Checks a replicated state, with the serializers of the test's {@code application.conf}.
   *
   * @param examples commands that reach every branch of every handler. They are applied in this
   *     order to the empty state, and must be the same in every run
   * @param file the file for this definition. Maven and Gradle resolve a relative path against the
   *     module's directory
   * @throws AssertionError if a change is not safe, a handler is not deterministic, a new example
   *     fails, a class of commands has no example, or the file is missing or incomplete
   * @throws IllegalArgumentException if there are no examples, or an example cannot be sent
   */
  public static void check(Replicated<?> definition, List<?> examples, Path file) {
    check(definition, examples, file, ReplicatedClients.of(definition).system());
  }

  /** Like {@link #check(Replicated, List, Path)}, with the serializers of an actor system. */
  public static void check(
      Replicated<?> definition, List<?> examples, Path file, ActorSystem<?> system) {
    HandlerPurity.check(
        definition,
        (what, found) -> {
          throw new AssertionError(what + ": " + found.getMessage());
        });
    RecordingFile.check(file, text -> BuildVerdict.of(definition, examples, text, system));
  }

  /**
   * Checks a state machine of the byte API. It compares results and snapshots byte by byte, and
   * knows no types. So it cannot tell whether the recorded code understands a new command. The
   * commands get the same times as in {@link Determinism}.
   *
   * @param newStateMachine must return a new, empty state machine on each call
   * @param examples an earlier version leaves out those at which it throws
   */
  public static void check(
      Supplier<? extends StateMachine> newStateMachine, List<byte[]> examples, Path file) {
    RecordingFile.check(file, text -> BuildVerdict.of(newStateMachine, examples, text));
  }
}
