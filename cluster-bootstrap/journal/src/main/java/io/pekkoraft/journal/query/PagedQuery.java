package io.pekkoraft.journal.query;

import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.protocol.JournalPage;
import io.pekkoraft.journal.protocol.Topic;
import java.util.concurrent.CompletionStage;

/**
 * Describes a query that is read in pages. In a query by persistence id, positions are sequence
 * numbers. In all other queries they are stamps, which order all items of the journal.
 *
 * @param name a description of the query for messages
 * @param topic the writes that can add items to the result
 * @param start the position for the first page
 * @param end the last position of interest
 * @param reached the position that the journal must have reached when the stream starts. Otherwise
 *     the query's start offset is invalid
 */
record PagedQuery<T>(
    String name, Topic topic, Reader<T> reader, long start, long end, long reached) {

  /** Reads one page. */
  interface Reader<T> {
    CompletionStage<JournalPage<T>> read(
        JournalClient partition, long position, long end, int max, ReadConsistency consistency);
  }

  PagedQuery<T> withReader(Reader<T> other) {
    return new PagedQuery<>(name, topic, other, start, end, reached);
  }

  static <T> PagedQuery<T> byStamps(String name, Topic topic, QueryStart start, Reader<T> reader) {
    return new PagedQuery<>(name, topic, reader, start.after(), Long.MAX_VALUE, start.reached());
  }
}
