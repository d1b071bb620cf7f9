package io.pekkoraft.journal.plugin;

import io.pekkoraft.callback.Completions;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.dispatch.Futures;
import scala.concurrent.Future;
import scala.concurrent.Promise;

/** Converts stages for the parts of Pekko that take Scala's futures. */
public final class ScalaFutures {
  private ScalaFutures() {}

  /** Converts a stage, and unwraps its failure so that entities see the real cause. */
  public static <T> Future<T> of(CompletionStage<T> stage) {
    Promise<T> promise = Futures.promise();
    var unused =
        stage.whenComplete((value, failure) -> {
          if (failure == null) {
            promise.success(value);
          } else {
            promise.failure(Completions.cause(failure));
          }
        });
    return promise.future();
  }
}
