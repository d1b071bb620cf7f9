package io.pekkoraft.journal.query;

import static org.apache.pekko.persistence.query.Offset.noOffset;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.journal.JournalQueryException;
import io.pekkoraft.journal.JournalVersions;
import io.pekkoraft.journal.protocol.Partitioning;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A reader stores its query offset outside the journal. After a restore, that offset may point to
 * an event that the journal has lost.
 */
@ExtendWith(QuietLog.class)
@ParameterizedClass(name = "{0} partitions, stored {1} offsets")
@CsvSource({"1, sequence", "4, sequence", "4, timestamp"})
@Tag("slow")
class LostOffsetsTest {
  private static final String TAG = "all";

  private final QueryCluster world;
  private final ApplicationCluster cluster;
  private final int partitions;
  private final boolean hasTimestamps;
  private final String id;

  @TempDir Path directory;

  LostOffsetsTest(int partitions, String offsets) {
    this.partitions = partitions;
    this.id = QueryCluster.idIn(new Partitioning("journal", partitions), "Order", 0);
    this.hasTimestamps = offsets.equals("timestamp");
    this.world = new QueryCluster(QueryCluster.partitioned(partitions, ""));
    this.cluster = world.cluster;
  }

  @BeforeEach
  void awaitVersion2() {
    JournalVersions.awaitNewest(cluster);
  }

  @AfterEach
  void close() {
    world.close();
  }

  private List<EventEnvelope> after(Offset offset) {
    return world.all("b", world.journal("b").currentEventsByTag(TAG, offset));
  }

  private Offset store(String id, String event) {
    world.store(id, TAG, event);
    List<EventEnvelope> all = after(noOffset());
    return hasTimestamps ? TimestampOffsets.after(all) : all.get(all.size() - 1).offset();
  }

  private JournalQueryException refusalOf(Offset offset) {
    var query = world.run("b", world.journal("b").eventsByTag(TAG, offset));
    var refusal = (JournalQueryException) world.failureOf(query.ended());
    assertThat(refusal.reason()).isEqualTo(JournalQueryException.Reason.UNKNOWN_OFFSET);
    assertThat(query.items()).isEmpty();
    return refusal;
  }

  private List<Path> backUpAll() {
    return IntStream.range(0, partitions).mapToObj(it -> world.backUp(it, directory)).toList();
  }

  @Test
  void offsets_of_lost_events_stay_refused_and_offsets_of_kept_events_stay_valid()
      throws IOException {
    Offset kept = store(id, "kept");
    List<Path> backups = backUpAll();
    cluster.machine("b").setTimeOfDayError(Duration.ofSeconds(30));
    Offset lost = store(id, "lost");
    cluster.machine("b").setTimeOfDayError(Duration.ZERO);
    world.restore(backups, directory);
    cluster.crash("b");
    cluster.start("b");

    Offset lastKept = refusalOf(lost).lastKeptOffset().orElseThrow();
    store(id, "new");
    assertThat(refusalOf(lost)).hasMessageContaining("lost in a restore", lastKept.toString());
    cluster.crash("a");
    cluster.start("a");
    cluster.elapse(Duration.ofSeconds(130));
    Offset newest = store(id, "newer");

    assertThat(refusalOf(lost).lastKeptOffset()).contains(lastKept);
    assertThat(after(kept)).map(EventEnvelope::event).containsExactly("new", "newer");
    assertThat(after(lastKept)).map(EventEnvelope::event).containsExactly("new", "newer");
    assertThat(after(newest)).isEmpty();
  }
}
