package io.pekkoraft.journal.migration;

import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/** The options of a {@link io.pekkoraft.journal.JournalMigration}, whose methods document them. */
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
