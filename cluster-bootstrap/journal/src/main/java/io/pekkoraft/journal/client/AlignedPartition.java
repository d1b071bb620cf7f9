package io.pekkoraft.journal.client;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.journal.protocol.FieldInput;
import io.pekkoraft.journal.protocol.JournalBatch;
import io.pekkoraft.journal.protocol.JournalOperation;
import io.pekkoraft.journal.protocol.JournalPage;
import io.pekkoraft.journal.protocol.MigrationOperation.ChangeLock;
import io.pekkoraft.journal.protocol.PageQuery;
import io.pekkoraft.journal.protocol.Stamps;
import io.pekkoraft.time.TimeAndChance;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A partition's group, whose first command in each epoch moves its clock to the latest clock of the
 * other partitions. A restore or a recovery can set one partition back behind offsets that come
 * from the others, or are stored there. Readers would skip its new events if it went on from that
 * time.
 *
 * <p>Every client holds its commands back until the partition has had a command that names the
 * present epoch. So only the first client needs the other partitions. A change of the lock stores
 * no item, and is sent at once. Thread-safe.
 */
final class AlignedPartition implements RaftClient {
  private static final byte[] LAST_EPOCH = new PageQuery.LastEpoch().encode();
  private static final byte[] LAST_STAMP = new PageQuery.LastStamp().encode();

  private final RaftClient own;
  private final Map<String, RaftClient> all;
  private final TimeAndChance time;
  private volatile boolean isAligned;

  /**
   * Send commands only through the results of {@link #inEpoch}.
   *
   * @param all the groups of all partitions, by their names
   */
  AlignedPartition(RaftClient own, Map<String, RaftClient> all, TimeAndChance time) {
    this.own = own;
    this.all = all;
    this.time = time;
  }

  @Override
  public long epoch() {
    return own.epoch();
  }

  @Override
  public RaftClient inEpoch(long epoch) {
    return new AlignedPartition(own.inEpoch(epoch), all, time);
  }

  @Override
  public CompletionStage<ReadOutcome> read(
      byte[] query, ReadConsistency consistency, Duration timeout) {
    return own.read(query, consistency, timeout);
  }

  @Override
  public CompletionStage<Outcome> propose(byte[] command, Duration timeout) {
    if (isAligned) {
      return own.propose(command, timeout);
    }
    JournalBatch batch = JournalBatch.decode(command);
    if (batch.operations().stream().allMatch(ChangeLock.class::isInstance)) {
      // No clock may move until an import has all locks, or queries would pass its old stamps.
      return own.propose(batch.withoutTime().encode(), timeout);
    }
    Attempt attempt = new Attempt(command, time.monotonicNanos() + timeout.toNanos());
    return own.read(LAST_EPOCH, ReadConsistency.linearizable(), timeout)
        .thenCompose(attempt::onLastEpoch);
  }

  /** A command that waits for the alignment. If that fails, the command is certainly not done. */
  private final class Attempt {
    private final byte[] command;
    private final long deadline;

    Attempt(byte[] command, long deadline) {
      this.command = command;
      this.deadline = deadline;
    }

    CompletionStage<Outcome> onLastEpoch(ReadOutcome outcome) {
      if (outcome instanceof ReadOutcome.Refused refused) {
        return CompletableFuture.completedFuture(refused.why());
      } else if (own.epoch() == 0) {
        return notYet("its epoch is not known");
      } else if (last(outcome) == own.epoch()) {
        return send();
      }
      CompletionStage<Map<String, ReadOutcome>> clocks =
          CompletableFuture.completedFuture(new LinkedHashMap<>());
      for (var group : all.entrySet()) {
        clocks =
            clocks.thenCombine(
                group.getValue().read(LAST_STAMP, ReadConsistency.linearizable(), timeLeft()),
                (known, clock) -> {
                  known.put(group.getKey(), clock);
                  return known;
                });
      }
      return clocks.thenCompose(this::onClocks);
    }

    private CompletionStage<Outcome> onClocks(Map<String, ReadOutcome> clocks) {
      long latest = 0;
      for (var clock : clocks.entrySet()) {
        ReadOutcome outcome = clock.getValue();
        if (outcome instanceof ReadOutcome.Refused) {
          return notYet("the group '" + clock.getKey() + "' does not answer");
        }
        latest = Math.max(latest, last(outcome));
      }
      List<JournalOperation> close = List.of(new JournalOperation.Close(Stamps.micros(latest)));
      JournalBatch first = new JournalBatch(1, time.timeOfDayMicros(), own.epoch(), 0, close);
      return own.propose(first.encode(), timeLeft())
          .thenCompose(
              outcome -> outcome.isAnswered() ? send() : notYet("the outcome was " + outcome));
    }

    private CompletionStage<Outcome> send() {
      isAligned = true;
      return own.propose(command, timeLeft());
    }

    private Duration timeLeft() {
      return Duration.ofNanos(Math.max(1, deadline - time.monotonicNanos()));
    }
  }

  private static long last(ReadOutcome answered) {
    return JournalPage.decode(((ReadOutcome.Answered) answered).answer(), FieldInput::getByte, 0, 0)
        .last();
  }

  private static CompletionStage<Outcome> notYet(String reason) {
    return CompletableFuture.completedFuture(
        new Outcome.NoLeader(
            "a new or restored partition first takes over the time of all others, but " + reason));
  }
}
