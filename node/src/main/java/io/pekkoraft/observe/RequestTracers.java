package io.pekkoraft.observe;

import io.pekkoraft.callback.Guarded;
import io.pekkoraft.message.RequestTracer;
import java.util.function.BiFunction;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/** Who traces the requests of an actor system. */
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
   * Has all members and clients traced that are started in {@code system} from now on.
   *
   * @param tracers makes one for a group and the member that runs here; the latter is empty for a
   *     client without one
   */
  public static void set(ActorSystem<?> system, BiFunction<String, String, RequestTracer> tracers) {
    ID.apply(system).tracers = tracers;
  }

  /**
   * @param member empty for a client without one
   */
  public static RequestTracer of(ActorSystem<?> system, String group, String member) {
    return Guarded.of(
        RequestTracer.class,
        () -> ID.apply(system).tracers.apply(group, member),
        RequestTracer.NONE);
  }
}
