package io.pekkoraft.observe;

import io.pekkoraft.callback.Guarded;
import io.pekkoraft.message.RequestTracer;
import java.util.function.BiFunction;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/** Holds an actor system's factory for {@link RequestTracer}s. */
public final class RequestTracers implements Extension {
  private static final ExtensionId<RequestTracers> ID =
      new ExtensionId<>() {
        @Override
        public RequestTracers createExtension(ActorSystem<?> system) {
          return new RequestTracers();
        }
      };

  private volatile BiFunction<String, String, RequestTracer> tracers =
      (group, member) -> RequestTracer.NONE;

  private RequestTracers() {}

  /**
   * Enables tracing for the members and clients that are started in {@code system} from now on.
   *
   * @param tracers creates a tracer from the group's name and the local member's id, which is empty
   *     for a remote client
   */
  public static void set(ActorSystem<?> system, BiFunction<String, String, RequestTracer> tracers) {
    ID.apply(system).tracers = tracers;
  }

  /**
   * @param member the local member's id, or empty for a remote client
   */
  public static RequestTracer of(ActorSystem<?> system, String group, String member) {
    return Guarded.of(
        RequestTracer.class,
        () -> ID.apply(system).tracers.apply(group, member),
        RequestTracer.NONE);
  }
}
