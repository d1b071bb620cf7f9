package io.pekkoraft.journal.migration;

import io.pekkoraft.cluster.OperatorException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Blocks on the asynchronous results of a migration's source and target. */
final class Blocking {
  /** A last-resort timeout for a plug-in that never answers. */
  static final Duration LIMIT = Duration.ofMinutes(10);

  private Blocking() {}

  /**
   * @param action completes the sentence "could not ..."
   */
  static <T> T await(String action, CompletionStage<T> stage) {
    try {
      return stage.toCompletableFuture().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException failed) {
      throw failure(action, Objects.requireNonNullElse(failed.getCause(), failed));
    } catch (TimeoutException late) {
      throw failure(action, late);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw failure(action, interrupted);
    }
  }

  static OperatorException failure(String action, Throwable cause) {
    OperatorException failure = OperatorException.failed("could not " + action + ": " + cause);
    failure.addSuppressed(cause);
    return failure;
  }
}
