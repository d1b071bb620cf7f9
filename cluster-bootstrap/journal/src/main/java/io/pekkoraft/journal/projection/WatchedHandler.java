package io.pekkoraft.journal.projection;

import io.pekkoraft.callback.UserCode;
import io.pekkoraft.journal.group.ProjectionProgress;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.pekko.Done;
import org.apache.pekko.projection.javadsl.Handler;
import org.apache.pekko.projection.javadsl.SourceProvider;
import org.jspecify.annotations.Nullable;

/** Reports the progress of a handler, and knows the envelope that it has not finished. */
final class WatchedHandler<E> extends Handler<E> {
  private final Handler<E> handler;
  private final ProjectionProgress progress;
  private final Executor executor;
  private volatile @Nullable E unfinished;

  WatchedHandler(Handler<E> handler, ProjectionProgress progress, Executor executor) {
    this.handler = handler;
    this.progress = progress;
    this.executor = executor;
  }

  @Override
  public CompletionStage<Done> start() {
    progress.started();
    return handler.start();
  }

  @Override
  public CompletionStage<Done> process(E envelope) throws Exception {
    unfinished = envelope;
    progress.busy();
    return Objects.requireNonNull(
            handler.process(envelope), "the handler returned null instead of a stage")
        .thenApplyAsync(
            done -> {
              unfinished = null;
              progress.clear();
              return done;
            },
            executor);
  }

  @Override
  public CompletionStage<Done> stop() {
    return handler.stop();
  }

  /** Names the unfinished envelope without its content, after a space; empty if there is none. */
  String place(SourceProvider<?, E> source) {
    E envelope = unfinished;
    if (envelope == null) {
      return "";
    }
    return " at"
        + field(envelope, "persistenceId", " the persistence id %s,")
        + field(envelope, "sequenceNr", " the sequence number %s,")
        + field(envelope, "revision", " the revision %s,")
        + " the offset "
        + UserCode.call(() -> String.valueOf(source.extractOffset(envelope)), thrown -> "unknown");
  }

  /** Pekko's kinds of envelope have no common type, and some are in optional libraries. */
  private static String field(Object envelope, String accessor, String format) {
    try {
      return format.formatted(envelope.getClass().getMethod(accessor).invoke(envelope));
    } catch (ReflectiveOperationException ofAnotherKind) {
      return "";
    }
  }
}
