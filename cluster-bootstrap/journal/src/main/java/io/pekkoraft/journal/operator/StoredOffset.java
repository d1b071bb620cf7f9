package io.pekkoraft.journal.operator;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.plugin.PausedOffsetSerializer;
import io.pekkoraft.journal.protocol.EntityState;
import io.pekkoraft.journal.protocol.PausedOffset;
import io.pekkoraft.journal.protocol.ProjectionName;
import io.pekkoraft.journal.protocol.SerializedValue;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import scala.jdk.javaapi.OptionConverters;

/**
 * The stored offset and pause flag of a projection.
 *
 * @param revision 0 if nothing is stored
 * @param offset null if the projection begins with its first envelope
 */
record StoredOffset(long revision, boolean isPaused, @Nullable SerializedValue offset) {
  static CompletionStage<StoredOffset> read(RequestScope scope, ProjectionName name) {
    String id = name.persistenceId();
    return scope
        .client(id)
        .getState(id)
        .thenApply(found -> found.map(StoredOffset::of).orElse(new StoredOffset(0, false, null)));
  }

  private static StoredOffset of(EntityState state) {
    SerializedValue value = state.value();
    return value != null && value.serializerId() == PausedOffsetSerializer.IDENTIFIER
        ? new StoredOffset(state.revision(), true, PausedOffset.decode(value.bytes()).offset())
        : new StoredOffset(state.revision(), false, value);
  }

  StoredOffset with(@Nullable SerializedValue other) {
    return new StoredOffset(revision, isPaused, other);
  }

  /**
   * Stores this value as the next revision. Fails if the stored offset has changed since it was
   * read.
   */
  CompletionStage<Void> write(RequestScope scope, ProjectionName name) {
    String id = name.persistenceId();
    JournalClient client = scope.client(id);
    if (isPaused) {
      return scope
          .payloads()
          .serialize(new PausedOffset(offset))
          .thenCompose(value -> client.upsertState(id, revision + 1, value, ""));
    }
    return offset == null
        ? client.deleteState(id, revision + 1)
        : client.upsertState(id, revision + 1, offset, "");
  }

  CompletionStage<Optional<Object>> deserialize(RequestScope scope) {
    return completedFuture(this)
        .thenComposeAsync(it -> scope.payloads().deserializeOptional(offset), scope.mayBlock())
        .thenApply(OptionConverters::toJava);
  }
}
