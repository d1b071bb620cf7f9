package io.pekkoraft.testkit.fullstack.process;

import com.typesafe.config.Config;
import org.apache.pekko.actor.ActorCell;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.dispatch.Dispatcher;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.Envelope;
import org.apache.pekko.dispatch.MessageDispatcher;
import org.apache.pekko.dispatch.MessageDispatcherConfigurator;
import org.apache.pekko.dispatch.TaskInvocation;
import org.apache.pekko.dispatch.sysmsg.SystemMessage;
import org.apache.pekko.event.Logging;
import scala.concurrent.duration.Duration;

/**
 * Creates the dispatchers of a simulated process. They work like Pekko's own, and show messages and
 * failures to the process's {@link ProcessErrors} and to the network. Pekko instantiates this class
 * from a dispatcher's {@code type} setting.
 */
@InternalApi
public final class WatchedDispatchers extends MessageDispatcherConfigurator {
  private final MessageDispatcher dispatcher;

  /** Called by Pekko. */
  public WatchedDispatchers(Config config, DispatcherPrerequisites prerequisites) {
    super(config, prerequisites);
    dispatcher = new Watched(this, MachineBoot.current());
  }

  @Override
  public MessageDispatcher dispatcher() {
    return dispatcher;
  }

  private static final class Watched extends Dispatcher {
    private final MachineBoot boot;

    Watched(WatchedDispatchers of, MachineBoot boot) {
      super(
          of,
          of.config().getString("id"),
          of.config().getInt("throughput"),
          Duration.fromNanos(of.config().getDuration("throughput-deadline-time").toNanos()),
          of.configureExecutor(),
          Duration.fromNanos(of.config().getDuration("shutdown-timeout").toNanos()));
      this.boot = boot;
    }

    @Override
    public void dispatch(ActorCell receiver, Envelope envelope) {
      if (boot.time().isSimulationThread()) {
        boot.errors().checkSender(receiver.self(), envelope.message());
        boot.machine().world().network().missed().enters(boot.machine(), receiver.self(), envelope);
        boot.machine()
            .world()
            .requests()
            .asks(boot.machine().name(), envelope.message(), envelope.sender());
      } else if (!boot.isOver() && !(envelope.message() instanceof Logging.LogEvent)) {
        // A message for an actor that is already scheduled starts no task, so it shows only here.
        boot.time().realThreads().intruded();
      }
      super.dispatch(receiver, envelope);
    }

    @Override
    public void systemDispatch(ActorCell receiver, SystemMessage message) {
      if (boot.time().isSimulationThread()) {
        boot.errors().supervises(receiver, message);
      }
      super.systemDispatch(receiver, message);
    }

    @Override
    public void executeTask(TaskInvocation task) {
      super.executeTask(
          new TaskInvocation(
              task.eventStream(), () -> runWatched(task.runnable()), task.cleanup()));
    }

    private void runWatched(Runnable task) {
      try {
        task.run();
      } catch (Exception | AssertionError thrown) {
        boot.errors().error("a task threw", thrown);
        throw thrown;
      }
    }

    @Override
    public void reportFailure(Throwable thrown) {
      boot.errors().error("the callback of a future threw", thrown);
      super.reportFailure(thrown);
    }
  }
}
