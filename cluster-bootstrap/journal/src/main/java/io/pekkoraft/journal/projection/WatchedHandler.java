package io.pekkoraft.journal.projection;

import io.pekkoraft.callback.UserCode;
import io.pekkoraft.journal.group.EnvelopePosition;
import io.pekkoraft.journal.group.ProjectionProgress;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.pekko.Done;
import org.apache.pekko.projection.javadsl.Handler;
import org.apache.pekko.projection.javadsl.SourceProvider;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a handler to report its progress, and to remember the envelope that it has not finished
 * processing.
 */
final class WatchedHandler<E> extends Handler<E> {
  private final Handler<E> handler;
  private final SourceProvider<?, E> source;
  private final ProjectionProgress progress;
  private final Executor executor;
  private volatile @Nullable E unfinished;

  WatchedHandler(
      Handler<E> handler,
      SourceProvider<?, E> source,
      ProjectionProgress progress,
      Executor executor) {
    this.source = source;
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
    progress.reached(() -> placeOf(envelope));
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

  /**
   * Describes the position of the unfinished envelope, in a text that begins with a space. Returns
   * an empty string if there is no such envelope.
   */
  String place() {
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

  private EnvelopePosition placeOf(E envelope) {
    Object number = field(envelope, "sequenceNr").or(() -> field(envelope, "revision")).orElse(0L);
    Optional<Object> offset =
        UserCode.call(
            () -> Optional.<Object>of(source.extractOffset(envelope)), thrown -> Optional.empty());
    return new EnvelopePosition(
        field(envelope, "persistenceId", "%s"),
        number instanceof Long known ? known : 0,
        offset.orElse(null),
        UserCode.call(() -> source.extractCreationTime(envelope), thrown -> 0L));
  }

  private static String field(Object envelope, String accessor, String format) {
    return field(envelope, accessor).map(format::formatted).orElse("");
  }

  /**
   * Reads a field by reflection, because Pekko's envelopes have no common type, and some are in
   * optional libraries.
   */
  private static Optional<Object> field(Object envelope, String accessor) {
    try {
      return Optional.ofNullable(envelope.getClass().getMethod(accessor).invoke(envelope));
    } catch (ReflectiveOperationException ofAnotherKind) {
      return Optional.empty();
    }
  }
}
