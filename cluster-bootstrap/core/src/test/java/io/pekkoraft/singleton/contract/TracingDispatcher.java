package io.pekkoraft.singleton.contract;

import com.typesafe.config.Config;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.ActorCell;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.dispatch.Dispatcher;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.Envelope;
import org.apache.pekko.dispatch.MessageDispatcher;
import org.apache.pekko.dispatch.MessageDispatcherConfigurator;
import scala.concurrent.duration.Duration;

/**
 * A dispatcher that follows messages as OpenTelemetry's agent does. The agent attaches the sender's
 * trace to the {@link Envelope} that is dispatched, and looks for it on the envelope that the actor
 * handles. So the trace is cut unless both are the same object.
 */
public final class TracingDispatcher extends MessageDispatcherConfigurator {
  private final Tracing dispatcher = new Tracing(this);

  public TracingDispatcher(Config config, DispatcherPrerequisites prerequisites) {
    super(config, prerequisites);
  }

  /** Returns whether the actor handles its current message in the trace of the sender. */
  static boolean isTraced(ActorContext<?> context) {
    ActorCell cell = (ActorCell) Adapter.toClassic(context);
    return ((Tracing) cell.dispatcher()).traced.contains(cell.currentMessage());
  }

  @Override
  public MessageDispatcher dispatcher() {
    return dispatcher;
  }

  private static final class Tracing extends Dispatcher {
    private final Set<Envelope> traced =
        Collections.synchronizedSet(Collections.newSetFromMap(new IdentityHashMap<>()));

    Tracing(MessageDispatcherConfigurator of) {
      super(
          of,
          of.config().getString("id"),
          1,
          Duration.Zero(),
          of.configureExecutor(),
          Duration.create(1, TimeUnit.SECONDS));
    }

    @Override
    public void dispatch(ActorCell receiver, Envelope envelope) {
      traced.add(envelope);
      super.dispatch(receiver, envelope);
    }
  }
}
