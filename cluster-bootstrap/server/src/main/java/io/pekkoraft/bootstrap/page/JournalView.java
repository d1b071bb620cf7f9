package io.pekkoraft.bootstrap.page;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.pekkoraft.journal.admin.JournalAdmin;
import io.pekkoraft.journal.admin.JournalValue;
import io.pekkoraft.journal.admin.ProjectionStatus;
import io.pekkoraft.journal.admin.TypeSize;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.Query;
import org.jspecify.annotations.Nullable;

/**
 * Serves the status page's requests about the replicated journal. This is the only class of the
 * page that needs the journal's jar.
 */
final class JournalView {
  private static final int PAGE_ITEMS = 50;
  private static final Duration SIZES_TIMEOUT = Duration.ofHours(1);

  /** Shorter than Pekko HTTP's request timeout of 20 seconds. */
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(15);

  private final JournalAdmin admin;
  private final boolean showsData;

  /**
   * The latest measurement of the journal's size by entity type. All viewers of the page share it,
   * and it may outlast the request that started it.
   */
  private @Nullable CompletableFuture<List<TypeSize>> sizes;

  JournalView(ActorSystem<?> system, boolean showsData) {
    this.admin = JournalAdmin.get(system).withTimeout(REQUEST_TIMEOUT);
    this.showsData = showsData;
  }

  /**
   * Returns the data for one of the page's views of the journal, such as "storage" or "events". A
   * failure is reported in the field {@code error}.
   */
  CompletionStage<Map<String, Object>> look(String view, Query query) {
    return completedFuture(view)
        .thenCompose(it -> answer(it, query))
        .exceptionally(failure ->
            error(
                String.valueOf(
                    Objects.requireNonNullElse(failure.getCause(), failure).getMessage())));
  }

  private CompletionStage<Map<String, Object>> answer(String view, Query query) {
    return switch (view) {
      case "storage" -> admin.storage().thenApply(JournalValue::fields);
      case "projections" ->
          admin
              .projections()
              .thenApply(all -> Map.of("projections", all.stream().map(this::shown).toList()));
      default ->
          showsData
              ? data(view, query)
              : completedFuture(error("This page does not show stored data."));
    };
  }

  /**
   * Returns the fields of a projection that the page may show. Unless the page shows stored data,
   * this hides fields that can contain personal data: ids, exception messages, and any offset that
   * is not a number or a time.
   */
  private Map<String, Object> shown(ProjectionStatus projection) {
    Map<String, Object> fields = new HashMap<>(projection.fields());
    if (!showsData) {
      fields.keySet().retainAll(Set.of("name", "key", "paused", "stuck", "node", "lagMillis"));
      projection
          .offset()
          .ifPresent(
              offset -> fields.put("offset", offset.matches("[-0-9:.TZ]+") ? offset : "hidden"));
    }
    return fields;
  }

  private CompletionStage<Map<String, Object>> data(String view, Query query) {
    String id = query.getOrElse("id", "");
    Optional<String> from = query.get("from");
    return switch (view) {
      case "ids" -> admin.ids(id, from.orElse(""), PAGE_ITEMS).thenApply(JournalValue::fields);
      case "events" ->
          admin
              .events(id, from.map(Long::parseLong).orElse(1L), PAGE_ITEMS)
              .thenApply(JournalValue::fields);
      case "snapshots" ->
          admin
              .snapshots(id, from.map(Long::parseLong).orElse(Long.MAX_VALUE), 1)
              .thenApply(JournalValue::fields);
      case "state" ->
          admin
              .state(id)
              .thenApply(
                  state -> Map.of("items", state.stream().map(JournalValue::fields).toList()));
      case "sizes" -> sizes(query.get("again").isPresent());
      default -> completedFuture(error("There is no such view."));
    };
  }

  /** Returns the sizes by entity type, or an empty map while they are being measured. */
  private synchronized CompletionStage<Map<String, Object>> sizes(boolean again) {
    if (sizes == null || (again && sizes.isDone())) {
      sizes = admin.withTimeout(SIZES_TIMEOUT).sizes().toCompletableFuture();
    }
    return sizes.isDone()
        ? sizes.thenApply(all -> Map.of("types", all.stream().map(JournalValue::fields).toList()))
        : completedFuture(Map.of());
  }

  private static Map<String, Object> error(String message) {
    return Map.of("error", message);
  }
}
