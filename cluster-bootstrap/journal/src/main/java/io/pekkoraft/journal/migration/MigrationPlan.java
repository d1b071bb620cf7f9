package io.pekkoraft.journal.migration;

import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link io.pekkoraft.journal.JournalMigration} was told. Its methods explain the fields.
 */
public record MigrationPlan(
    ActorSystem<?> system,
    String journal,
    String snapshots,
    String states,
    @Nullable String query,
    @Nullable ListedIds ids,
    boolean allowsMissingIds,
    boolean skipsUnreadable,
    @Nullable BiFunction<String, Object, Set<String>> tagger,
    BiConsumer<String, Long> progress) {
  String plugins() {
    return String.join(", ", journal, snapshots, states);
  }
}
