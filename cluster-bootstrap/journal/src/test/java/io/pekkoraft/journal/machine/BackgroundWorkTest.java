package io.pekkoraft.journal.machine;

import static io.pekkoraft.journal.machine.MachineUnderTest.A;
import static io.pekkoraft.journal.machine.MachineUnderTest.event;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.DurableState;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.journal.protocol.JournalBatch;
import io.pekkoraft.journal.protocol.JournalOperation;
import io.pekkoraft.journal.protocol.JournalPage;
import io.pekkoraft.journal.protocol.PageQuery;
import io.pekkoraft.journal.protocol.StampSelection;
import io.pekkoraft.journal.protocol.StampedEvent;
import io.pekkoraft.log.ChainHash;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.machine.Applier;
import io.pekkoraft.machine.BackgroundReads;
import io.pekkoraft.machine.Witness;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.ReadRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/**
 * Runs the journal's state machine in an {@link Applier}. The tests decide when its background
 * tasks run. These tasks are reads, and commits that make the store durable.
 */
class BackgroundWorkTest {
  private final MachineUnderTest journal = new MachineUnderTest(4);
  private final Witness adapter =
      new Witness() {
        @Override
        public byte[] apply(CommandContext context, LogEntry command) {
          return journal.machine.apply(command.index(), command.payload());
        }

        @Override
        public DurableState store() {
          return journal.machine;
        }
      };
  private final Applier applier = new Applier(adapter, adapter, new GroupIdentity("c", "g", 1));
  private final List<Runnable> readTasks = new ArrayList<>();
  private final List<Supplier<NodeCommand>> commits = new ArrayList<>();
  private final BackgroundReads reads = new BackgroundReads(applier, readTasks::add);

  @Test
  void a_commit_is_reported_only_when_it_is_durable_and_excludes_later_commands()
      throws IOException {
    append(1);
    assertThat(applier.takeSnapshot(commits::add)).isNull();
    assertThat(applier.storedIndex())
        .as("the commit has begun to store the command, so it is too late to skip the command")
        .isEqualTo(1);
    append(2);
    assertThat(commits.get(0).get()).isEqualTo(new NodeCommand.SnapshotTaken(1, "", 0, ""));
    journal.machine.rollback();
    assertThat(journal.numbersOf("id")).containsExactly(1L);
  }

  @Test
  void a_store_commit_that_fails_in_the_background_does_not_shorten_the_log() {
    append(1);
    applier.takeSnapshot(commits::add);
    journal.store.close();
    assertThat(commits.get(0).get()).isInstanceOf(NodeCommand.SnapshotNotTaken.class);
  }

  @Test
  void a_commit_is_completed_before_the_next_begins() throws IOException {
    append(1);
    applier.takeSnapshot(commits::add);
    append(2);
    applier.takeSnapshot(commits::add);
    journal.machine.rollback(); // as after a crash
    assertThat(journal.numbersOf("id")).containsExactly(1L);
    assertThat(commits.get(0).get()).isEqualTo(new NodeCommand.SnapshotTaken(1, "", 0, ""));
  }

  @Test
  void a_replay_does_not_see_commands_applied_after_it_began() {
    append(1);
    Read read = replay();
    append(2);
    apply(new JournalOperation.DeleteEvents("id", false, 2));
    assertThat(read.isDone()).isFalse();
    readTasks.get(0).run();
    read.assertSaw(1);
  }

  @Test
  void the_number_of_open_store_views_is_limited_and_all_reads_end_before_the_state_is_replaced()
      throws IOException {
    append(1);
    List<Read> all = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      all.add(replay());
    }
    assertThat(readTasks).hasSize(32);
    append(2);
    readTasks.get(0).run();
    reads.proceed();
    assertThat(readTasks).hasSize(33);

    reads.finish();
    journal.machine.rollback();
    readTasks.forEach(Runnable::run);
    all.subList(0, 32).forEach(read -> read.assertSaw(1));
    all.subList(32, 100).forEach(read -> read.assertSaw(2));
  }

  @Test
  void a_query_needs_no_store_view_if_it_has_no_new_events_or_is_malformed() {
    append(1);
    long stamp = journal.eventsOf("id", 1).get(0).stamp();
    append(2);
    assertThat(reads.take(new Read(after(stamp)))).isFalse();
    assertThat(reads.take(new Read(new PageQuery.EventsOf("id", 3, 9, 9).encode()))).isFalse();
    assertThat(reads.take(new Read(new byte[] {99}))).isFalse();
    assertThat(reads.take(new Read(after(0)))).isTrue();
  }

  private static byte[] after(long stamp) {
    return new PageQuery.EventsAfter(
            StampSelection.tag("t"), new PageQuery.Window(stamp, Long.MAX_VALUE, 9))
        .encode();
  }

  private Read replay() {
    Read read = new Read(new PageQuery.EventsOf("id", 1, 9, 9).encode());
    assertThat(reads.take(read)).isTrue();
    return read;
  }

  private void append(long number) {
    apply(new JournalOperation.Append("id", number, false, number - 1, List.of(event(number))));
  }

  private void apply(JournalOperation operation) {
    byte[] command = new JournalBatch(A, 1L << 50, 1, 0, List.of(operation)).encode();
    LogEntry entry =
        LogEntry.following(
            ChainHash.EMPTY, applier.appliedIndex() + 1, 1, LogEntry.Kind.COMMAND, command);
    assertThat(applier.apply(List.of(entry), Collections.singletonList(null)))
        .isInstanceOf(NodeCommand.Applied.class);
  }

  private static final class Read implements ReadRequest {
    private final byte[] query;
    private final List<Object> outcomes = new ArrayList<>();

    Read(byte[] query) {
      this.query = query;
    }

    /** Asserts that the read was answered at this index, with one event per log entry. */
    void assertSaw(int index) {
      assertThat(outcomes).hasSize(1);
      var answered = (ReadOutcome.Answered) outcomes.get(0);
      assertThat(answered.index()).isEqualTo(index);
      assertThat(JournalPage.decode(answered.answer(), StampedEvent::read, 0, 0).items())
          .hasSize(index);
    }

    @Override
    public byte[] command() {
      return query;
    }

    @Override
    public ReadConsistency consistency() {
      return ReadConsistency.linearizable();
    }

    @Override
    public boolean isBarrier() {
      return false;
    }

    @Override
    public boolean mayTakeEffect() {
      return true;
    }

    @Override
    public boolean isDone() {
      return !outcomes.isEmpty();
    }

    @Override
    public void complete(Outcome outcome) {
      outcomes.add(outcome);
    }

    @Override
    public void complete(ReadOutcome outcome) {
      outcomes.add(outcome);
    }
  }
}
