package io.pekkoraft.cluster.member;

import io.pekkoraft.api.Explanation;
import io.pekkoraft.cluster.RaftMember;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.annotation.InternalApi;

/**
 * Lets the program that hosts the members, such as the server, report its own limits and problems
 * in {@link RaftMember#why}. From there they reach the metrics, the status page and other
 * processes. They do not reach {@link RaftMember#status}, so they never affect readiness.
 */
@InternalApi
public final class HostReport implements Extension {
  private static final ExtensionId<HostReport> ID =
      new ExtensionId<>() {
        @Override
        public HostReport createExtension(ActorSystem<?> system) {
          return new HostReport();
        }
      };

  private volatile UnaryOperator<Explanation> addition = UnaryOperator.identity();

  private HostReport() {}

  /**
   * Sets the function that extends the explanations of all members in an actor system.
   *
   * @param addition called on any thread; must not block
   */
  public static void set(ActorSystem<?> system, UnaryOperator<Explanation> addition) {
    ID.apply(system).addition = addition;
  }

  static Explanation addTo(Explanation why, ActorSystem<?> system) {
    return ID.apply(system).addition.apply(why);
  }
}
