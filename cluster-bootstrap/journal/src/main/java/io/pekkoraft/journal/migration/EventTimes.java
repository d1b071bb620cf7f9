package io.pekkoraft.journal.migration;

import com.typesafe.config.Config;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.query.javadsl.CurrentEventsByPersistenceIdQuery;
import org.apache.pekko.persistence.query.javadsl.ReadJournal;
import org.apache.pekko.stream.javadsl.Sink;
import org.jspecify.annotations.Nullable;

/**
 * Finds the timestamps of imported events. The journals for R2DBC and Cassandra replay events
 * without timestamps, but their queries return the timestamps.
 */
final class EventTimes {
  private final MigrationPlan plan;
  private final Consumer<String> notes;
  private final @Nullable String query;

  EventTimes(MigrationPlan plan, Consumer<String> notes) {
    this.plan = plan;
    this.notes = notes;
    this.query = plan.query() != null ? plan.query() : queryBesideJournal(plan);
  }

  /**
   * Guesses the read journal's plug-in id from the journal's plug-in id, following the naming
   * convention of R2DBC.
   */
  private static @Nullable String queryBesideJournal(MigrationPlan plan) {
    String id = plan.journal().replaceFirst("\\.journal$", ".query");
    Config all = plan.system().settings().config();
    return !id.equals(plan.journal()) && all.hasPath(id + ".class") ? id : null;
  }

  /** Fills in the missing timestamps of consecutive events of one id. */
  List<PersistentRepr> dated(List<PersistentRepr> events) {
    if (events.stream().allMatch(event -> event.timestamp() != 0)) {
      return events;
    }
    Map<Long, Long> times = timesBetween(events.get(0), events.get(events.size() - 1));
    List<PersistentRepr> dated =
        events.stream()
            .map(it -> it.withTimestamp(times.getOrDefault(it.sequenceNr(), it.timestamp())))
            .toList();
    if (dated.stream().anyMatch(event -> event.timestamp() == 0)) {
      notes.accept(
          "The source gave no time for some events, so they are dated 1970."
              + (query == null
                  ? " If its read journal has the times, import again into empty data directories,"
                      + " and pass the id of the read journal (--query)."
                  : ""));
    }
    return dated;
  }

  private Map<Long, Long> timesBetween(PersistentRepr first, PersistentRepr last) {
    Map<Long, Long> times = new HashMap<>();
    if (query != null
        && PersistenceQuery.get(plan.system()).getReadJournalFor(ReadJournal.class, query)
            instanceof CurrentEventsByPersistenceIdQuery journal) {
      String id = first.persistenceId();
      var envelopes =
          journal
              .currentEventsByPersistenceId(id, first.sequenceNr(), last.sequenceNr())
              .filter(it -> it.timestamp() != 0)
              .runWith(Sink.seq(), plan.system());
      Blocking.await("read the times of the events of '" + id + "'", envelopes)
          .forEach(it -> times.put(it.sequenceNr(), it.timestamp()));
    }
    return times;
  }
}
