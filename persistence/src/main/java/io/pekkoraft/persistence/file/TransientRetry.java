package io.pekkoraft.persistence.file;

import java.util.concurrent.Callable;
import org.apache.pekko.actor.Scheduler;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.dispatch.ExecutionContexts;
import org.apache.pekko.dispatch.Futures;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import scala.concurrent.ExecutionContext;
import scala.concurrent.Future;
import scala.concurrent.Promise;

/** Repeats a blocking task until it ends without a {@link TransientIoException}. */
@InternalApi
public final class TransientRetry {
  private static final Logger LOG = LoggerFactory.getLogger(TransientRetry.class);

  private final Scheduler scheduler;
  private final ExecutionContext executor;

  public TransientRetry(Scheduler scheduler, ExecutionContext executor) {
    this.scheduler = scheduler;
    this.executor = executor;
  }

  public <T extends @Nullable Object> Future<T> run(Callable<T> task) {
    Promise<T> result = Futures.promise();
    attempt(task, result, Level.WARN);
    return result.future();
  }

  private <T extends @Nullable Object> void attempt(
      Callable<T> task, Promise<T> result, Level level) {
    Futures.future(task, executor)
        .onComplete(
            outcome -> {
              Throwable failure = outcome.isFailure() ? outcome.failed().get() : null;
              if (!TransientIoException.isCauseOf(failure)) {
                return result.complete(outcome);
              }
              LOG.atLevel(level)
                  .log("A read waits until this error has passed: {}", String.valueOf(failure));
              Runnable again = () -> attempt(task, result, Level.DEBUG);
              return scheduler.scheduleOnce(TransientIoException.PAUSE, again, executor);
            },
            ExecutionContexts.fromExecutor(Runnable::run));
  }
}
