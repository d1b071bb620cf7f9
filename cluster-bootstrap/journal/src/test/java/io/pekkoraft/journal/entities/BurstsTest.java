package io.pekkoraft.journal.entities;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Writes that are queued in the mailbox of the journal plug-in are sent to the group as a single
 * command.
 */
@Tag("slow")
class BurstsTest {
  private static final String PLUGIN = "pekko.persistence.dispatchers.default-plugin-dispatcher";

  /**
   * The simulation has no pinned dispatcher. This setting imitates one: it lets the plug-in handle
   * all messages in its mailbox in one go.
   */
  private static final String AS_IF_PINNED = PLUGIN + ".throughput = 1000";

  private final SimulatedEntities entities =
      SimulatedEntities.start(SimulatedEntities.KIT.config(AS_IF_PINNED));
  private final String leader = entities.leader();

  @AfterEach
  void stop() {
    entities.close();
  }

  @Test
  void the_writes_that_wait_in_the_mailbox_share_one_log_entry() {
    entities.awaitReady(leader);
    List<Diary> diaries =
        IntStream.range(0, 20).mapToObj(id -> entities.diary(leader, "diary" + id)).toList();
    diaries.forEach(diary -> entities.await(diary.append("a")));

    long before = commitIndex();
    entities.cluster().machine(leader).hangAny(PLUGIN::equals);
    var appended = diaries.stream().map(diary -> diary.append("b")).toList();
    entities.cluster().elapse(Duration.ofMillis(1));
    entities.cluster().machine(leader).hangNoMore();
    appended.forEach(entities::await);

    assertThat(commitIndex()).isEqualTo(before + 1);
    assertThat(diaries).allMatch(diary -> entities.await(diary.read()).equals("ab"));
  }

  private long commitIndex() {
    return entities.await(entities.member(leader).status()).commitIndex();
  }
}
